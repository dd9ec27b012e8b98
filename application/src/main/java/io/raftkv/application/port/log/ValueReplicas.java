package io.raftkv.application.port.log;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.io.IOException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The other replicas of a group, as a source of values that this one has lost. Thread-safe. */
@FunctionalInterface
public interface ValueReplicas {
  /** The replicas of a standalone server. */
  ValueReplicas NONE = (_, _, _) -> null;

  /**
   * Returns the value that a revision wrote to the key, from the first replica whose copy fits.
   * Blocks.
   *
   * @return null if all replicas have answered, and none has such a copy
   * @throws IOException if there is no copy, but a replica that may have one did not answer
   */
  @Nullable Value fetch(Key key, long modRevision, Predicate<Value> fits) throws IOException;
}
