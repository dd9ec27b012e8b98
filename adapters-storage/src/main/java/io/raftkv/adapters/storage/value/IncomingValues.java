package io.raftkv.adapters.storage.value;

import io.raftkv.domain.key.StoredValue;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * The files for the values in another node's snapshot. They are removed on closing, unless the
 * group has {@linkplain #keep taken them over}. For one thread.
 */
public final class IncomingValues implements Closeable {
  private final GroupValues group;
  private final ValueFiles files;

  IncomingValues(GroupValues group, ValueFiles files) {
    this.group = group;
    this.files = files;
  }

  /** Returns whether a value of this size belongs into a file. */
  public boolean takes(int size) {
    return size >= group.thresholdBytes();
  }

  /** Writes a value, and returns its place. */
  public ValuePlace append(byte[] bytes) throws IOException {
    ValuePlace place = files.append(StoredValue.unwritten(bytes, 0), bytes);
    files.syncIfDue();
    return place;
  }

  /** Makes all values durable, and returns their extents. */
  public List<FileExtent> sync() throws IOException {
    return files.flush();
  }

  /** Passes the synced files to the group, for the snapshot of this entry. */
  public void keep(long index) {
    group.takeOver(files, index);
  }

  @Override
  public void close() throws IOException {
    files.close(true);
  }
}
