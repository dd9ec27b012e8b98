package io.raftkv.domain.shard;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A write of a transaction over several shards. All its conditions were evaluated before. */
public sealed interface Mutation {
  /** Returns the keys that the mutation can change. */
  KeyRange range();

  /**
   * Writes a key.
   *
   * @param value null keeps the value
   * @param deadlineMillis the time at which the key expires, or 0
   * @param lease the lease to which the key is attached, or 0
   */
  record Put(Key key, @Nullable Value value, long deadlineMillis, long lease) implements Mutation {
    @Override
    public KeyRange range() {
      return KeyRange.of(key);
    }
  }

  /** Deletes the keys of a range. */
  record Delete(KeyRange range) implements Mutation {}

  /** Returns the approximate size of the mutations in memory and in the log, in bytes. */
  static int approximateBytes(List<Mutation> mutations) {
    int sum = 16;
    for (Mutation mutation : mutations) {
      sum +=
          32
              + switch (mutation) {
                case Put(Key key, Value value, long _, long _) ->
                    key.size() + (value == null ? 0 : value.size());
                case Delete(KeyRange range) -> range.boundBytes();
              };
    }
    return sum;
  }
}
