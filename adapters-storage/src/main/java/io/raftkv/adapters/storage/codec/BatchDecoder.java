package io.raftkv.adapters.storage.codec;

import io.raftkv.application.port.NewerFormatException;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes batches of commands from untrusted bytes. The package description specifies the format.
 */
public final class BatchDecoder {
  private final ByteBuffer in;

  private BatchDecoder(ByteBuffer in) {
    this.in = in.slice();
  }

  /**
   * Returns the batch that fills the buffer from its position to its limit.
   *
   * @throws NewerFormatException if a later version wrote the batch
   * @throws MalformedBatchException if the bytes are not a batch
   */
  public static CommandBatch decode(ByteBuffer in)
      throws MalformedBatchException, NewerFormatException {
    BatchDecoder decoder = new BatchDecoder(in);
    try {
      CommandBatch batch = decoder.batch();
      if (decoder.in.hasRemaining()) {
        throw decoder.malformed("trailing bytes");
      }
      return batch;
    } catch (BufferUnderflowException e) {
      throw decoder.malformed("an early end");
    } catch (IllegalArgumentException e) {
      throw decoder.malformed(String.valueOf(e.getMessage()));
    }
  }

  private CommandBatch batch() throws MalformedBatchException, NewerFormatException {
    int format = in.get() & 0xFF;
    if (format > BatchFormat.NEWEST) {
      throw new NewerFormatException("the batch", format, BatchFormat.NEWEST);
    }
    if (format == 0) {
      throw malformed("unknown format " + format);
    }
    long proposedAt = in.getLong();
    int count = count(1);
    if (count == 0) {
      throw malformed("no commands");
    }
    List<Command> commands = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      byte tag = in.get();
      commands.add(tag == BatchEncoder.LABELED ? labeled() : command(tag));
    }
    return new CommandBatch(proposedAt, commands);
  }

  private Command labeled() throws MalformedBatchException {
    return new Command.Labeled(
        LabelCodec.decode(in), in.get() == 0 ? null : AuthStateCodec.id(in), command(in.get()));
  }

  private Command command(byte tag) throws MalformedBatchException {
    return switch (tag) {
      case BatchEncoder.PUT, BatchEncoder.PUT_LEASED, BatchEncoder.DELETE -> change(tag);
      case BatchEncoder.BATCH -> new Command.Batch(changes());
      case BatchEncoder.TXN -> new Command.Txn(ComparisonCodec.decode(in), changes(), changes());
      case BatchEncoder.SET_DEADLINE -> new Command.SetDeadline(KeyCodec.decode(in), in.getLong());
      case BatchEncoder.IDEMPOTENT, BatchEncoder.FENCED_IDEMPOTENT, BatchEncoder.FINGERPRINTED ->
          idempotent(tag);
      case BatchEncoder.AUTHENTICATED -> authenticated();
      case BatchEncoder.SPARING_LOCKS -> sparingLocks();
      case BatchEncoder.CHANGE_ACCESS -> new Command.ChangeAccess(AccessCodec.change(in));
      case BatchEncoder.EXPIRE -> {
        int count = count(3 + 8);
        List<Command.ExpiredKey> expired = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
          expired.add(new Command.ExpiredKey(KeyCodec.decode(in), in.getLong()));
        }
        yield new Command.Expire(expired);
      }
      case BatchEncoder.SET_STORE_ID -> new Command.SetStoreId(in.getLong());
      case BatchEncoder.SHARD_OP -> new Command.ShardOp(ShardCodec.step(in));
      case BatchEncoder.TWO_PHASE_OP -> new Command.TwoPhaseOp(IntentCodec.step(in));
      case BatchEncoder.STANDBY_OP -> new Command.StandbyOp(StandbyCodec.command(in));
      case BatchEncoder.GRANT_LEASE -> new Command.GrantLease(in.getLong(), in.getLong());
      case BatchEncoder.GRANT_OWNED_LEASE ->
          new Command.GrantLease(in.getLong(), in.getLong(), LeaseOwnerCodec.decode(in));
      case BatchEncoder.REVOKE_LEASE -> new Command.RevokeLease(in.getLong());
      case BatchEncoder.END_LEASES -> {
        long term = in.getLong();
        int count = count(8 + 8);
        List<Command.OverdueLease> leases = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
          leases.add(new Command.OverdueLease(in.getLong(), in.getLong()));
        }
        yield new Command.EndLeases(term, leases);
      }
      case BatchEncoder.CHECKPOINT_LEASES ->
          new Command.CheckpointLeases(in.getLong(), in.getLong(), leaseTimes());
      case BatchEncoder.DELETE_RANGE ->
          new Command.DeleteRange(
              RangeCodec.decodeAll(in), in.getInt(), in.getLong(), in.get() != 0, in.getLong());
      case BatchEncoder.ORDERED_TXN -> {
        int keysAtMost = in.getInt();
        yield new Command.OrderedTxn(TxnTreeCodec.decode(in, this::put), keysAtMost);
      }
      case BatchEncoder.COMPACT -> new Command.Compact(in.getLong());
      case BatchEncoder.BUMP_REVISION -> new Command.BumpRevision(in.getLong());
      default -> throw malformed("unknown command " + tag);
    };
  }

  private List<Command.LeaseTime> leaseTimes() throws MalformedBatchException {
    int count = count(8 + 8 + 8);
    List<Command.LeaseTime> times = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      times.add(new Command.LeaseTime(in.getLong(), in.getLong(), in.getLong()));
    }
    return times;
  }

  private Command sparingLocks() throws MalformedBatchException {
    byte inner = in.get();
    return switch (inner) {
      case BatchEncoder.PUT,
          BatchEncoder.PUT_LEASED,
          BatchEncoder.BATCH,
          BatchEncoder.TXN,
          BatchEncoder.ORDERED_TXN ->
          new Command.SparingLocks((Command.KeyCommand) command(inner));
      default -> throw malformed("a command that writes no key, but spares locks");
    };
  }

  private Command authenticated() throws MalformedBatchException {
    AuthContext authContext = AccessCodec.authContext(in);
    byte inner = in.get();
    // The tag is checked first, since nested wrappers could overflow the stack.
    Command sent = inner == BatchEncoder.AUTHENTICATED ? null : command(inner);
    if (sent == null || sent instanceof Command.Internal) {
      throw malformed("a command that no user can send, in a user's name");
    }
    return new Command.Authenticated(authContext, sent);
  }

  private Command idempotent(byte first) throws MalformedBatchException {
    boolean hasFingerprint = first == BatchEncoder.FINGERPRINTED;
    long fingerprint = hasFingerprint ? in.getLong() : RequestId.NO_FINGERPRINT;
    byte tag = hasFingerprint ? in.get() : first;
    if (tag != BatchEncoder.IDEMPOTENT && tag != BatchEncoder.FENCED_IDEMPOTENT) {
      throw malformed("a fingerprint without a request id");
    }
    RequestId id = requestId().withFingerprint(fingerprint);
    Fence fence =
        tag == BatchEncoder.IDEMPOTENT
            ? null
            : new Fence(in.getLong(), in.get() == 0 ? null : requestId());
    byte inner = in.get();
    if (inner == BatchEncoder.IDEMPOTENT
        || inner == BatchEncoder.FENCED_IDEMPOTENT
        || inner == BatchEncoder.FINGERPRINTED
        || inner == BatchEncoder.AUTHENTICATED
        || !(command(inner) instanceof Command.KeyCommand retried)) {
      throw malformed("a command that cannot have a request id");
    }
    return new Command.Idempotent(id, retried, fence);
  }

  private RequestId requestId() throws MalformedBatchException {
    String client = new String(bytes(in.get() & 0xFF), StandardCharsets.US_ASCII);
    long sequence = in.getLong();
    if (sequence < 1 || !RequestId.isClient(client)) {
      throw malformed("an invalid request id");
    }
    return new RequestId(client, sequence);
  }

  private Command.Put put() throws MalformedBatchException {
    if (change(in.get()) instanceof Command.Put put) {
      return put;
    }
    throw malformed("another change in place of a put");
  }

  private List<Command.Change> changes() throws MalformedBatchException {
    int count = count(1);
    List<Command.Change> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      changes.add(change(in.get()));
    }
    return changes;
  }

  private Command.Change change(byte tag) throws MalformedBatchException {
    return switch (tag) {
      case BatchEncoder.PUT ->
          new Command.Put(
              KeyCodec.decode(in), Value.wrap(bytes(in.getInt())), in.getLong(), precondition());
      case BatchEncoder.PUT_LEASED -> {
        Key key = KeyCodec.decode(in);
        Value value = Value.wrap(bytes(in.getInt()));
        long deadline = in.getLong();
        Precondition condition = precondition();
        long lease = in.getLong();
        if (lease == Command.NO_LEASE) {
          throw malformed("a put with an impossible lease");
        }
        yield new Command.Put(key, value, deadline, condition, lease);
      }
      case BatchEncoder.DELETE -> new Command.Delete(KeyCodec.decode(in), precondition());
      default -> throw malformed("unknown change " + tag);
    };
  }

  private Precondition precondition() throws MalformedBatchException {
    byte tag = in.get();
    return switch (tag) {
      case BatchEncoder.NONE -> Precondition.NONE;
      case BatchEncoder.EXISTS -> new Precondition.Exists();
      case BatchEncoder.ABSENT -> new Precondition.Absent();
      case BatchEncoder.VERSION_IS -> new Precondition.VersionIs(in.getLong());
      case BatchEncoder.REVISION_IN -> {
        int count = in.get() & 0xFF;
        List<Long> revisions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
          revisions.add(in.getLong());
        }
        yield new Precondition.RevisionIn(revisions);
      }
      default -> throw malformed("unknown precondition " + tag);
    };
  }

  private byte[] bytes(int length) throws MalformedBatchException {
    if (length < 0 || length > in.remaining()) {
      throw malformed("length " + length + " with " + in.remaining() + " bytes left");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /** Reads a count of elements, each of which takes at least this many bytes. */
  private int count(int minBytes) throws MalformedBatchException {
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / minBytes) {
      throw malformed("count " + count + " with " + in.remaining() + " bytes left");
    }
    return count;
  }

  private MalformedBatchException malformed(String what) {
    return new MalformedBatchException(what, in.position());
  }
}
