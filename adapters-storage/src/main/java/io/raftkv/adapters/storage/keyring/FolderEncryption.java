package io.raftkv.adapters.storage.keyring;

import io.raftkv.adapters.storage.cipher.DataKey;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.domain.hash.AppliedState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Manages the encryption at rest of a server's files. Before the logs are opened, it brings all
 * files to the wanted state: encrypted with the current data key, or plain. While the server runs,
 * it follows the master key. Thread-safe; the methods block.
 */
public final class FolderEncryption {
  private static final Logger LOG = LogManager.getLogger(FolderEncryption.class);

  private final NodeFiles files;
  private final @Nullable MasterKeys masters;
  private final boolean enabled;
  private final DataKeys keys;

  private @Nullable Keyring keyring; // guarded by this
  private volatile boolean isRewritten; // written under this lock
  private volatile @Nullable Status status;

  /** The Raft logs of a node, which another adapter keeps. */
  @FunctionalInterface
  public interface RaftLogs {
    /**
     * Returns the node's files in one group.
     *
     * @param group the folder of the group, relative to the data folder
     */
    OfflineMember of(Path group, BatchCipher cipher);
  }

  /** The reasons against a start that the files alone do not show. */
  @FunctionalInterface
  public interface StartCondition {
    /**
     * Returns why the server cannot start, in one line, or null. May block; changes no file.
     *
     * @param snapshot the state in the newest sound snapshot of a cluster's node; else null
     */
    @Nullable String rejectionReason(@Nullable AppliedState snapshot) throws IOException;
  }

  /**
   * The state of a keyring.
   *
   * @param masterKey the name of the key that wraps the data keys
   * @param complete whether all files are known to have the current data key
   */
  public record Status(String masterKey, boolean complete) {}

  /**
   * Touches nothing before {@link #prepare}.
   *
   * @param nodeId the name of the node in its cluster; null for a standalone server
   * @param masters null if no master key was given
   * @param enabled whether files are to be encrypted; then {@code masters} must not be null
   */
  public FolderEncryption(
      Path dataFolder,
      @Nullable String nodeId,
      RaftLogs raftLogs,
      @Nullable MasterKeys masters,
      boolean enabled) {
    this(new LocalFiles(dataFolder, nodeId, raftLogs), masters, enabled);
  }

  FolderEncryption(NodeFiles files, @Nullable MasterKeys masters, boolean enabled) {
    this.files = files;
    this.masters = enabled ? Objects.requireNonNull(masters) : masters;
    this.enabled = enabled;
    this.keys = new DataKeys(masters);
  }

  /** Returns the keys for all logs and snapshots. They are usable after {@link #prepare}. */
  public DataKeys keys() {
    return keys;
  }

  /** Returns the state of the keyring, or null if there is none. Does not block. */
  public @Nullable Status status() {
    return status;
  }

  /** Returns whether all files were rewritten, and {@link #started} is due. Does not block. */
  public boolean isRewritten() {
    return isRewritten;
  }

  /**
   * Opens the keyring, and rewrites the files that lack the current key. Call this before any log
   * is opened. A crash does no harm: the next call continues the work. Changes nothing if the files
   * allow no start.
   *
   * @param condition is checked if a file would have to change
   * @return why the server cannot start, in one line; null if it can
   */
  public synchronized @Nullable String prepare(StartCondition condition) throws IOException {
    try {
      if (!enabled && !files.hasKeyring()) {
        return null;
      }
      try (Closeable lock = files.lock()) {
        return lock == null
            ? files.describe() + " is in use by another process; stop that one first"
            : prepareLocked(condition);
      }
    } catch (UnreadableBytesException e) {
      return e.getMessage();
    }
  }

  private @Nullable String prepareLocked(StartCondition condition)
      throws IOException, UnreadableBytesException {
    KeyringFiles.Found found = files.hasKeyring() ? new KeyringFiles(files.keyring()).read() : null;
    Keyring opened;
    if (found != null) {
      opened =
          Keyring.open(
              new KeyringFiles(files.keyring()), found.content(), masters, files.describe());
      opened.fill(keys, false);
      boolean isRotated = enabled && isRotated(opened);
      if (!enabled || isRotated || !opened.isComplete() || !found.defects().isEmpty()) {
        String refusal = files.startRejectionReason(keys);
        if (refusal != null && enabled && files.isMember()) {
          use(opened); // the start itself repairs the files, or refuses them
          LOG.warn("damaged files keep this start from encrypting all files with the newest key");
          return null;
        }
        refusal = refusal == null ? condition.rejectionReason(files.snapshot(keys)) : refusal;
        if (refusal != null) {
          return refusal;
        }
        resume(opened, found.defects(), isRotated);
      }
    } else if (enabled) {
      // This also finds encrypted files whose keyring is lost.
      DataKeys none = DataKeys.none();
      String refusal = files.startRejectionReason(none);
      refusal = refusal == null ? condition.rejectionReason(files.snapshot(none)) : refusal;
      if (refusal != null) {
        return refusal;
      }
      try {
        opened = Keyring.create(new KeyringFiles(files.keyring()), Objects.requireNonNull(masters));
      } catch (IOException e) {
        return "encryption cannot be switched on: "
            + e.getMessage()
            + "; repair that, or name another source in encryption.key";
      }
    } else {
      return null;
    }
    use(opened);
    if (!opened.isComplete()) {
      rewrite();
    }
    return null;
  }

  private void use(Keyring opened) {
    opened.fill(keys, enabled);
    keyring = opened;
    publish(opened);
  }

  private boolean isRotated(Keyring opened) {
    try {
      return !opened.isWrappedLike(DataKey.random().wrap(Objects.requireNonNull(masters)));
    } catch (IOException e) {
      LOG.warn("the master key cannot be checked for a rotation: {}", e.getMessage());
      return false;
    }
  }

  private void resume(Keyring opened, List<String> defects, boolean isRotated) throws IOException {
    if (!defects.isEmpty()) {
      LOG.warn("{}; writing the keyring again from its other file", String.join(", and ", defects));
      opened.repair();
    }
    if (!enabled) {
      opened.markMixed();
      return;
    }
    try {
      if (isRotated) {
        var _ = follow(opened);
      }
    } catch (IOException e) {
      LOG.warn("the rotation of the master key cannot be followed now: {}", e.getMessage());
    }
  }

  /** Rewrites the files. The server can run without that, since it reads files of every kind. */
  private void rewrite() throws UnreadableBytesException {
    LOG.info("{} the files in {}", enabled ? "encrypting" : "decrypting", files.describe());
    List<String> left;
    try {
      left = files.rewrite(keys);
    } catch (IOException e) {
      left = List.of(String.valueOf(e.getMessage()));
    }
    isRewritten = left.isEmpty();
    if (!isRewritten) {
      LOG.warn(
          "some files were not {}, and the next start tries again: {}",
          enabled ? "encrypted with the current data key" : "decrypted, so the key is still needed",
          String.join("; ", left));
    }
  }

  /**
   * Forgets the data keys that no file needs any more. Call this once all groups of the node have
   * started, which proves that {@link #prepare} has seen the node's true files.
   */
  public synchronized void started() {
    Keyring opened = keyring;
    if (opened == null || !isRewritten) {
      return;
    }
    isRewritten = false;
    try {
      if (enabled) {
        opened.markComplete();
        publish(opened);
        LOG.info("all files are encrypted; the master key is {}", opened.masterKey());
      } else {
        opened.delete();
        keyring = null;
        status = null;
        LOG.info("all files are decrypted; this node no longer needs encryption.key");
      }
    } catch (IOException e) {
      LOG.warn("the keyring keeps its old keys until the next start: {}", e.getMessage());
    }
  }

  /**
   * Proves that the master key decrypts the stored data keys, and wraps them again if it has
   * changed. After a rotation, new entries and snapshots get a new data key. Call this only while
   * the logs are open.
   *
   * @throws IOException if the master key or the disk fails, and once after another key has taken
   *     the master key's name; the old data keys stay in use
   */
  public synchronized void followMasterKey() throws IOException {
    Keyring opened = keyring;
    if (enabled && opened != null && follow(opened)) {
      isRewritten = false;
      opened.fill(keys, true);
      publish(opened);
    }
  }

  private boolean follow(Keyring opened) throws IOException {
    String before = opened.masterKey();
    return switch (opened.follow(Objects.requireNonNull(masters))) {
      case NONE -> false;
      case ROTATED -> {
        LOG.info(
            "the master key is {} now; this node's files no longer need {}",
            opened.masterKey(),
            before);
        yield true;
      }
      // This node's files are safe again, but an operator must learn of the backups.
      case REPLACED ->
          throw new IOException(
              "another key has taken the name "
                  + before
                  + "; this node's files use the new key now, but earlier backups and stopped"
                  + " nodes need the former one: take a new backup");
    };
  }

  private void publish(Keyring opened) {
    status = new Status(opened.masterKey(), opened.isComplete());
  }
}
