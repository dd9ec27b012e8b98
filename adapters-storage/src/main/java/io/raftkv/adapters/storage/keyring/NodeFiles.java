package io.raftkv.adapters.storage.keyring;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.hash.AppliedState;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The access to a node's files that {@link FolderEncryption} needs. Tests replace it. */
interface NodeFiles {
  /** Returns the data folder, for messages. */
  String describe();

  /** Returns whether the node is in a cluster, whose other members may repair its files. */
  default boolean isMember() {
    return false;
  }

  /** Returns whether the folder of the keyring exists. */
  boolean hasKeyring();

  /** Returns the folder of the keyring, and creates it if it is missing. */
  Folder keyring() throws IOException;

  /** Keeps other processes out of the data folder. Returns null if one is using the folder. */
  @Nullable Closeable lock() throws IOException;

  /**
   * Returns why the node would refuse to start with its files; null if it would start. Changes
   * nothing.
   *
   * @throws UnreadableBytesException if any group needs a key that is missing
   */
  @Nullable String startRejectionReason(DataKeys keys) throws IOException, UnreadableBytesException;

  /** Returns the state in the first group's newest sound snapshot, if the node is in a cluster. */
  default @Nullable AppliedState snapshot(DataKeys keys)
      throws IOException, UnreadableBytesException {
    return null;
  }

  /**
   * Writes all files again that lack the current key.
   *
   * @return a line for each file that had to stay as it is
   */
  List<String> rewrite(DataKeys keys) throws IOException, UnreadableBytesException;
}
