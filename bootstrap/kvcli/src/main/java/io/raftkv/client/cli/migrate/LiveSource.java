package io.raftkv.client.cli.migrate;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;

/** A running store that is copied, and whose changes are followed. */
public interface LiveSource extends CopySource {
  /** Returns the current revision. */
  long revision(String prefix);

  /** Returns whether a key exists now. */
  boolean has(ByteString key);

  /**
   * Follows the changes of the keys with a prefix.
   *
   * @param revision the first revision to report
   * @param events gets each {@link ChangeStream.Message}
   */
  ChangeStream follow(String prefix, long revision, Consumer<Object> events);
}
