package io.raftkv.adapters.grpc.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.protocol.etcd.KeyValue;

/** Converts keys, ranges and values to and from etcd's messages. */
public final class EtcdMessages {
  /** The end of a range that has no upper bound. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

  private EtcdMessages() {}

  /** Returns the key, or throws the error that clients expect for an empty one. */
  public static Key key(ByteString bytes) {
    if (bytes.isEmpty()) {
      throw new EtcdException(EtcdErrors.NO_KEY);
    }
    if (bytes.size() > Key.MAX_BYTES) {
      throw new EtcdException(EtcdErrors.TOO_LARGE);
    }
    return Key.wrap(bytes.toByteArray());
  }

  public static Value value(ByteString bytes) {
    return Value.wrap(bytes.toByteArray());
  }

  /** Returns the range of a request. It is empty if the end is before the start. */
  public static KeyRange range(ByteString start, ByteString end) {
    if (start.equals(ZERO) && end.equals(ZERO)) {
      return KeyRange.ALL;
    }
    Key from = key(start);
    if (end.isEmpty()) {
      return KeyRange.of(from);
    }
    return new KeyRange(from, true, end.equals(ZERO) ? null : key(end), false);
  }

  public static ByteString bytes(Key key) {
    return UnsafeByteOperations.unsafeWrap(key.asReadOnlyBuffer());
  }

  public static KeyValue keyValue(KeyEntry entry, boolean withValue) {
    return keyValue(entry.key(), entry.versioned(), withValue);
  }

  public static KeyValue keyValue(Key key, VersionedValue versioned, boolean withValue) {
    KeyValue.Builder message =
        KeyValue.newBuilder()
            .setKey(bytes(key))
            .setCreateRevision(ResponseHeaders.toEtcd(versioned.createRevision()))
            .setModRevision(ResponseHeaders.toEtcd(versioned.modRevision()))
            .setVersion(versioned.version())
            .setLease(versioned.lease());
    if (withValue && versioned.value().size() > 0) {
      message.setValue(UnsafeByteOperations.unsafeWrap(versioned.value().unsafeArray()));
    }
    return message.build();
  }
}
