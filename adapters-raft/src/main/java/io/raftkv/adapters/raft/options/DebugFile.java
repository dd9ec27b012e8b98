package io.raftkv.adapters.raft.options;

import java.nio.ByteBuffer;

/**
 * A file that a node contributes to a bug report.
 *
 * @param name a name without a folder, which is safe to unpack
 * @param gzip the compressed content
 * @param problem why the file is left out; empty if it has content
 */
public record DebugFile(String name, ByteBuffer gzip, String problem) {
  public DebugFile {
    if (!name.matches("[a-z][a-z0-9.-]{0,63}")) {
      throw new IllegalArgumentException("a file of a bug report has an invalid name");
    }
    gzip = gzip.asReadOnlyBuffer();
  }

  /** Returns a file that is left out for this reason. */
  public static DebugFile missing(String name, String problem) {
    return new DebugFile(name, ByteBuffer.allocate(0), problem);
  }

  @Override
  public ByteBuffer gzip() {
    return gzip.duplicate();
  }
}
