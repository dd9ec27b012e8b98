package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes and decodes the steps of shards. The package description specifies the format. */
final class ShardCodec {

  private static final byte ADD = 1;
  private static final byte SET_STAGE = 2;
  private static final byte REMOVE = 3;
  private static final byte RELEASE = 4;
  private static final byte INGEST = 5;
  private static final byte ACQUIRE = 6;
  private static final byte DISCARD = 7;
  private static final byte INSTALL_AUTH_STATE = 8;
  private static final byte COPY_LEASE = 9;
  private static final byte END_COPIES = 10;
  private static final byte SET_REPLICAS = 11;
  private static final byte ADD_AUTOMATIC = 12;
  private static final byte MERGE = 13;
  private static final byte KEEP_TOGETHER = 14;
  private static final byte ALLOW_SPLIT = 15;
  private static final byte REGISTER_LEASES = 16;
  private static final byte APPEND = 17;
  private static final byte AMEND_AUTH_STATE = 18;
  private static final byte RENUMBER = 19;
  private static final byte CANCEL = 20;
  private static final byte KEEP_EXPIRED = 37;
  private static final byte REQUIRE_FENCES = 38;

  private static final int CONTENT_BYTES = 4 + 5 * Long.BYTES;

  private ShardCodec() {}

  static int size(ShardCommand step) {
    return 1
        + switch (step) {
          case ShardCommand.Add(KeyRange range, var replicas, _) ->
              RangeCodec.size(range) + ShardEntryCodec.size(replicas);
          case ShardCommand.SetStage _ -> 10;
          case ShardCommand.SetReplicas(_, var replicas) -> 8 + ShardEntryCodec.size(replicas);
          case ShardCommand.Remove _ -> 8;
          case ShardCommand.Merge _, ShardCommand.Renumber _, ShardCommand.Cancel _ -> 16;
          case ShardCommand.KeepTogether(var keys) -> 8 + RangeCodec.size(keys.range());
          case ShardCommand.AllowSplit(KeyRange range) -> RangeCodec.size(range);
          case ShardCommand.Release release -> 17 + RangeCodec.size(release.range());
          case ShardCommand.Acquire acquire -> 25 + RangeCodec.size(acquire.range());
          case ShardCommand.Discard discard -> 12 + RangeCodec.size(discard.range());
          case ShardCommand.Ingest ingest -> {
            int size = 24 + 16 * ingest.leases().size();
            for (TransferredKey transferredKey : ingest.transferredKeys()) {
              size = Math.addExact(size, size(transferredKey));
            }
            yield size;
          }
          case ShardCommand.Append append ->
              16 + KeyCodec.size(append.key()) + append.part().size();
          case ShardCommand.InstallAuthState(List<AuthEntry> entries) -> size(entries);
          case ShardCommand.AmendAuthState amend -> 8 + size(amend.removed()) + size(amend.added());
          case ShardCommand.RegisterLeases register -> 12 + 8 * register.leases().size();
          case ShardCommand.CopyLease _ -> 16;
          case ShardCommand.KeepExpired _, ShardCommand.RequireFences _ -> 0;
          case ShardCommand.EndCopies end -> 4 + 16 * end.leases().size();
        };
  }

  private static int size(List<AuthEntry> entries) {
    return SequenceCodec.size(entries, AuthStateCodec::size);
  }

  static int size(TransferredKey transferredKey) {
    TransferredKey.Content content = transferredKey.content();
    return KeyCodec.size(transferredKey.key())
        + 1
        + (content == null ? 0 : CONTENT_BYTES + content.value().size());
  }

  static void encode(ShardCommand step, ByteBuffer out) {
    switch (step) {
      case ShardCommand.Add(KeyRange range, var replicas, boolean automatic) -> {
        RangeCodec.encode(range, out.put(automatic ? ADD_AUTOMATIC : ADD));
        ShardEntryCodec.encode(replicas, out);
      }
      case ShardCommand.SetStage(long id, Shard.Stage stage, boolean next) ->
          out.put(SET_STAGE).putLong(id).put((byte) stage.code()).put((byte) (next ? 1 : 0));
      case ShardCommand.SetReplicas(long id, var replicas) ->
          ShardEntryCodec.encode(replicas, out.put(SET_REPLICAS).putLong(id));
      case ShardCommand.Merge(long id, long into) -> out.put(MERGE).putLong(id).putLong(into);
      case ShardCommand.KeepTogether(var keys) ->
          ShardEntryCodec.noSplitRange(keys, out.put(KEEP_TOGETHER));
      case ShardCommand.AllowSplit(KeyRange range) ->
          RangeCodec.encode(range, out.put(ALLOW_SPLIT));
      case ShardCommand.Remove(long id) -> out.put(REMOVE).putLong(id);
      case ShardCommand.Release(long epoch, RangeTransfer transfer, KeyRange range) -> {
        encode(transfer, out.put(RELEASE).putLong(epoch));
        RangeCodec.encode(range, out);
      }
      case ShardCommand.Ingest(long epoch, var leases, var transferredKeys, long revision) -> {
        out.put(INGEST).putLong(epoch).putLong(revision);
        SequenceCodec.put(leases, ShardCodec::encode, out);
        SequenceCodec.put(transferredKeys, ShardCodec::encode, out);
      }
      case ShardCommand.Acquire(
              long epoch,
              RangeTransfer transfer,
              KeyRange range,
              long revision) -> {
        encode(transfer, out.put(ACQUIRE).putLong(epoch).putLong(revision));
        RangeCodec.encode(range, out);
      }
      case ShardCommand.Discard(long epoch, KeyRange range, int keysAtMost) ->
          RangeCodec.encode(range, out.put(DISCARD).putLong(epoch).putInt(keysAtMost));
      case ShardCommand.Append(long epoch, Key key, int offset, Value part) -> {
        KeyCodec.encode(key, out.put(APPEND).putLong(epoch));
        part.writeTo(out.putInt(offset).putInt(part.size()));
      }
      case ShardCommand.InstallAuthState(var entries) ->
          encode(entries, out.put(INSTALL_AUTH_STATE));
      case ShardCommand.AmendAuthState(long base, var removed, var added) -> {
        encode(removed, out.put(AMEND_AUTH_STATE).putLong(base));
        encode(added, out);
      }
      case ShardCommand.Renumber(long id, long from) -> out.put(RENUMBER).putLong(id).putLong(from);
      case ShardCommand.Cancel(long id, long epoch) -> out.put(CANCEL).putLong(id).putLong(epoch);
      case ShardCommand.RegisterLeases(long shard, var leases) -> {
        out.put(REGISTER_LEASES).putLong(shard).putInt(leases.size());
        leases.forEach(out::putLong);
      }
      case ShardCommand.KeepExpired _ -> out.put(KEEP_EXPIRED);
      case ShardCommand.RequireFences _ -> out.put(REQUIRE_FENCES);
      case ShardCommand.CopyLease(var lease) -> encode(lease, out.put(COPY_LEASE));
      case ShardCommand.EndCopies(var leases) ->
          SequenceCodec.put(leases, ShardCodec::encode, out.put(END_COPIES));
    }
  }

  private static void encode(List<AuthEntry> entries, ByteBuffer out) {
    SequenceCodec.put(entries, AuthStateCodec::encode, out);
  }

  static void encode(RangeTransfer transfer, ByteBuffer out) {
    out.putLong(transfer.shard()).put((byte) (transfer.back() ? 1 : 0));
  }

  static RangeTransfer transfer(ByteBuffer in) {
    return new RangeTransfer(in.getLong(), in.get() != 0);
  }

  private static void encode(TransferredKey.LeaseCopy lease, ByteBuffer out) {
    out.putLong(lease.id()).putLong(lease.timeToLiveMillis());
  }

  private static TransferredKey.LeaseCopy lease(ByteBuffer in) {
    return new TransferredKey.LeaseCopy(in.getLong(), in.getLong());
  }

  static void encode(TransferredKey transferredKey, ByteBuffer out) {
    KeyCodec.encode(transferredKey.key(), out);
    TransferredKey.Content content = transferredKey.content();
    out.put((byte) (content == null ? 0 : 1));
    if (content != null) {
      content.value().writeTo(out.putInt(content.value().size()));
      out.putLong(content.version())
          .putLong(content.createRevision())
          .putLong(content.modRevision())
          .putLong(content.deadlineMillis())
          .putLong(content.lease());
    }
  }

  /** Works as {@link ShardEntryCodec#entry}, for a step. */
  static ShardCommand step(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case ADD, ADD_AUTOMATIC ->
          new ShardCommand.Add(
              RangeCodec.decode(in), ShardEntryCodec.replicas(in), tag == ADD_AUTOMATIC);
      case MERGE -> new ShardCommand.Merge(in.getLong(), in.getLong());
      case KEEP_TOGETHER -> new ShardCommand.KeepTogether(ShardEntryCodec.noSplitRange(in));
      case ALLOW_SPLIT -> new ShardCommand.AllowSplit(RangeCodec.decode(in));
      case SET_STAGE ->
          new ShardCommand.SetStage(in.getLong(), ShardEntryCodec.stage(in), in.get() != 0);
      case SET_REPLICAS -> new ShardCommand.SetReplicas(in.getLong(), ShardEntryCodec.replicas(in));
      case REMOVE -> new ShardCommand.Remove(in.getLong());
      case RELEASE -> new ShardCommand.Release(in.getLong(), transfer(in), RangeCodec.decode(in));
      case INGEST -> {
        long epoch = in.getLong();
        long revision = in.getLong();
        List<TransferredKey.LeaseCopy> leases = SequenceCodec.list(in, ShardCodec::lease);
        yield new ShardCommand.Ingest(
            epoch, leases, SequenceCodec.list(in, ShardCodec::transferredKey), revision);
      }
      case ACQUIRE -> {
        long epoch = in.getLong();
        long revision = in.getLong();
        RangeTransfer transfer = transfer(in);
        yield new ShardCommand.Acquire(epoch, transfer, RangeCodec.decode(in), revision);
      }
      case DISCARD -> {
        long epoch = in.getLong();
        int keysAtMost = in.getInt();
        yield new ShardCommand.Discard(epoch, RangeCodec.decode(in), keysAtMost);
      }
      case INSTALL_AUTH_STATE ->
          new ShardCommand.InstallAuthState(SequenceCodec.list(in, AuthStateCodec::decode));
      case AMEND_AUTH_STATE ->
          new ShardCommand.AmendAuthState(
              in.getLong(),
              SequenceCodec.list(in, AuthStateCodec::decode),
              SequenceCodec.list(in, AuthStateCodec::decode));
      case APPEND ->
          new ShardCommand.Append(
              in.getLong(), KeyCodec.decode(in), in.getInt(), SequenceCodec.value(in));
      case RENUMBER -> new ShardCommand.Renumber(in.getLong(), in.getLong());
      case CANCEL -> new ShardCommand.Cancel(in.getLong(), in.getLong());
      case REGISTER_LEASES ->
          new ShardCommand.RegisterLeases(
              in.getLong(), SequenceCodec.list(in, ByteBuffer::getLong));
      case KEEP_EXPIRED -> new ShardCommand.KeepExpired();
      case REQUIRE_FENCES -> new ShardCommand.RequireFences();
      case COPY_LEASE -> new ShardCommand.CopyLease(lease(in));
      case END_COPIES -> new ShardCommand.EndCopies(SequenceCodec.list(in, ShardCodec::lease));
      default -> throw new IllegalArgumentException("unknown step of a shard " + tag);
    };
  }

  static TransferredKey transferredKey(ByteBuffer in) {
    Key key = KeyCodec.decode(in);
    if (in.get() == 0) {
      return new TransferredKey(key, null);
    }
    return new TransferredKey(
        key,
        new TransferredKey.Content(
            SequenceCodec.value(in),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong()));
  }
}
