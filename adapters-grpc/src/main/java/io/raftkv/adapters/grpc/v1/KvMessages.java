package io.raftkv.adapters.grpc.v1;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.protocol.v1.Consistency;
import io.raftkv.protocol.v1.KeyValue;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Conversion between messages of {@code raftkv.v1} and the store's types. Methods that read
 * messages throw {@link CallException}.
 */
record KvMessages(int maxKeyBytes, Deadlines deadlines) {
  private static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 10_000;

  Key key(ByteString bytes) {
    return Fields.key(bytes, maxKeyBytes);
  }

  KeyRange range(io.raftkv.protocol.v1.KeyRange range) {
    return switch (range.getKeysCase()) {
      case KEY -> {
        Key key = key(range.getKey());
        yield KeyRange.ALL.from(key, true).to(key, true);
      }
      case PREFIX -> KeyRange.prefix(Fields.bound(range.getPrefix(), "a prefix", maxKeyBytes));
      case INTERVAL -> {
        byte[] start = Fields.bound(range.getInterval().getStart(), "start", maxKeyBytes);
        byte[] end = Fields.bound(range.getInterval().getEnd(), "end", maxKeyBytes);
        KeyRange from = start.length == 0 ? KeyRange.ALL : KeyRange.ALL.from(Key.wrap(start), true);
        yield end.length == 0 ? from : from.to(Key.wrap(end), false);
      }
      case KEYS_NOT_SET ->
          throw CallException.invalid(
              "invalid_request", "a range is a key, a prefix (empty for all keys) or an interval");
    };
  }

  /**
   * Works as {@link #range}. The next page of a list may begin after any key that etcd's API has
   * written.
   */
  KeyRange page(io.raftkv.protocol.v1.KeyRange range) {
    return (range.hasInterval() ? new KvMessages(Key.MAX_BYTES, deadlines) : this).range(range);
  }

  static ReadConsistency consistency(Consistency consistency) {
    return switch (consistency) {
      case CONSISTENCY_UNSPECIFIED, CONSISTENCY_LINEARIZABLE -> ReadConsistency.LINEARIZABLE;
      case CONSISTENCY_STALE -> ReadConsistency.STALE;
      case UNRECOGNIZED ->
          throw CallException.invalid(
              "invalid_consistency", "this server knows no such consistency");
    };
  }

  static @Nullable Duration timeToLive(long millis) {
    return Fields.timeToLive(Duration.ofMillis(millis));
  }

  /** Returns the largest number of keys that a read of a range returns. */
  static int limit(int requested) {
    if (requested < 0 || requested > LIMIT_MAX) {
      throw CallException.invalid("invalid_limit", "limit is at most " + LIMIT_MAX);
    }
    return requested == 0 ? LIMIT_DEFAULT : requested;
  }

  static @Nullable RequestId id(io.raftkv.protocol.v1.RequestId id, Message request) {
    return Fields.id(id.getClient(), id.getSequence(), request);
  }

  static Precondition precondition(io.raftkv.protocol.v1.Precondition precondition) {
    return switch (precondition.getConditionCase()) {
      case EXISTS ->
          precondition.getExists() ? new Precondition.Exists() : new Precondition.Absent();
      case VERSION -> {
        long version = positive(precondition.getVersion(), "version");
        yield new Precondition.VersionIs(version);
      }
      case MOD_REVISION -> {
        long revision = positive(precondition.getModRevision(), "mod_revision");
        yield new Precondition.RevisionIn(List.of(revision));
      }
      case CONDITION_NOT_SET -> Precondition.NONE;
    };
  }

  private static long positive(long number, String name) {
    if (number < 1) {
      throw CallException.invalid(
          "invalid_request",
          name + " is positive; that a key must not exist is the precondition exists=false");
    }
    return number;
  }

  static long revision(long number) {
    if (number < 0) {
      throw CallException.invalid("invalid_revision", "a revision has at most 63 bits");
    }
    return number;
  }

  KeyValue message(KeyEntry entry) {
    return message(entry.key(), entry.versioned()).build();
  }

  KeyValue.Builder message(Key key, VersionedValue versioned) {
    return withoutValue(key, versioned).setValue(Fields.bytes(versioned.value()));
  }

  KeyValue.Builder withoutValue(Key key, VersionedValue versioned) {
    KeyValue.Builder message =
        KeyValue.newBuilder()
            .setKey(Fields.bytes(key))
            .setVersion(versioned.version())
            .setCreateRevision(versioned.createRevision())
            .setModRevision(versioned.modRevision())
            .setLease(versioned.lease());
    return versioned.hasDeadline()
        ? message.setTtlMillis(deadlines.remaining(versioned.deadlineMillis()).toMillis())
        : message;
  }
}
