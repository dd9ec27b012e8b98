package io.raftkv.application.api.admin;

import java.io.IOException;
import java.io.InputStream;

/**
 * A complete, checksummed copy of the state on disk.
 *
 * @param name the name by which operators know the snapshot
 * @param index the last log entry in the snapshot
 * @param revision the revision of the store in the snapshot
 * @param keys the number of keys in the snapshot
 * @param bytes the size of the contents, which are never encrypted
 * @param contents opens the file
 */
public record Snapshot(
    String name, long index, long revision, long keys, long bytes, Contents contents) {
  /** Opens the file of a snapshot. */
  @FunctionalInterface
  public interface Contents {
    /**
     * Opens the file. The caller closes the stream. The stream stays readable when newer snapshots
     * replace this one.
     *
     * @throws java.io.FileNotFoundException if a newer snapshot had replaced this one before the
     *     call
     */
    InputStream open() throws IOException;
  }
}
