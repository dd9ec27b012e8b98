package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.value.IncomingValues;
import io.raftkv.adapters.storage.value.ReadAhead;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks a snapshot from elsewhere, and stores it in a folder of snapshots. For one thread. */
public final class SnapshotAdoption {
  private static final String ADOPTED = SnapshotFolder.temporaryName("adopted");
  private static final String BLOCKS = SnapshotFolder.temporaryName("blocks");

  private final SnapshotFolder snapshots;
  private final Folder folder;

  public SnapshotAdoption(SnapshotFolder snapshots) {
    this.snapshots = snapshots;
    this.folder = snapshots.files();
  }

  /**
   * A snapshot that came from elsewhere and is now stored here.
   *
   * @param authState the users, API keys and revoked tokens in the snapshot
   */
  public record Adopted(
      SnapshotFolder.Stored stored, SnapshotHeader header, long bytes, AuthState authState) {}

  /**
   * Stores another node's snapshot. The bytes are checked while they are written, and the file gets
   * its final name only if all are sound. The name is durable on return. With values on disk, the
   * large ones go to value files. After any failure, the unfinished file is removed.
   *
   * @throws MalformedBytesException if it is not a whole snapshot, a key is missing, or a later
   *     version wrote it
   * @throws IOException if the stream or the disk fails, or the disk is full
   */
  public Adopted ofPeer(InputStream from) throws IOException, MalformedBytesException {
    SnapshotReader reader = new SnapshotReader(from).open(SnapshotReader.WITHOUT_FILES);
    Adopted adopted =
        snapshots.values().writesFiles()
            ? storeWithValueFiles(reader)
            : store(reader, reader.beginning(), false);
    folder.sync();
    return adopted;
  }

  /**
   * Works as {@link #ofPeer}, but stores a backup as a seed, the snapshot that a new log starts
   * from. A seed has neither the term of the old log nor the identity of the old store.
   *
   * @param restored whether a new store continues from the state, so that its revisions are bumped;
   *     false if the state is only inspected
   */
  public Adopted ofSeed(InputStream from, boolean restored)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    SnapshotReader reader = new SnapshotReader(from).open(SnapshotReader.OF_BACKUP);
    Adopted adopted =
        store(reader, reader.contents().beginning(reader.header().asSeed(restored)), true);
    folder.sync();
    return adopted;
  }

  /** Opens a backup, or a node's snapshot that holds all its values. Leaves out the history. */
  public static InputStream asBackup(Path file) throws IOException, MalformedBytesException {
    BufferedInputStream in = new BufferedInputStream(Files.newInputStream(file));
    try {
      if (!SnapshotReader.isIndex(in)) {
        return in;
      }
      SnapshotReader reader = new SnapshotReader(in).open(SnapshotReader.WITHOUT_FILES);
      return new WholeSnapshot(reader, /* withHistory= */ false, ReadAhead.NONE, in);
    } catch (IOException | MalformedBytesException e) {
      in.close();
      throw e;
    }
  }

  /**
   * The result begins with the list of its files, which is known only in the end. So a temporary
   * snapshot without that list is written first.
   */
  private Adopted storeWithValueFiles(SnapshotReader arriving)
      throws IOException, MalformedBytesException {
    new SnapshotValues(snapshots).removeUnused(); // those of a transfer that a crash has ended
    folder.delete(BLOCKS);
    try (IncomingValues files = snapshots.values().incoming();
        Closeable _ = () -> folder.delete(BLOCKS)) {
      try (DiskFile file = folder.create(BLOCKS);
          OutputStream out = snapshots.writing(file)) {
        new BlockTransformer(arriving.beginning(), new ValueExtraction(arriving, files))
            .writeTo(out);
      }
      try (InputStream blocks = snapshots.read(BLOCKS)) {
        Contents whole = arriving.contents();
        Contents contents =
            new Contents(
                whole.wholeVersion(), whole.historyFloor(), whole.hasBlocks(), files.sync());

        SnapshotReader reader =
            new SnapshotReader(blocks).with(snapshots.valuesIn(contents.files()));
        Adopted adopted = store(reader, contents.beginning(reader.header()), false);
        files.keep(adopted.stored().index()); // at once, since the snapshot has its name now
        return adopted;
      }
    }
  }

  /** Checks the blocks while it writes them, and names the file. The name is not durable yet. */
  private Adopted store(SnapshotReader reader, ByteBuffer beginning, boolean readsBack)
      throws IOException, MalformedSnapshotException {
    folder.delete(ADOPTED);
    StateCheck state = new StateCheck();
    BlockTransformer.Blocks checked =
        () -> {
          Block block = reader.loadBlock(state);
          return block == null ? null : block.encoded();
        };
    long bytes;
    try (DiskFile file = folder.create(ADOPTED)) {
      try (OutputStream out = snapshots.writing(file)) {
        new BlockTransformer(beginning, checked).writeTo(out);
      }
      bytes = file.size();
      file.sync();
      if (readsBack) {
        snapshots.readBack(ADOPTED, reader.header());
      }
    } catch (IOException | MalformedSnapshotException e) {
      folder.discard(ADOPTED, e);
      throw e;
    }
    SnapshotFolder.Stored stored = SnapshotFolder.storedAs(reader.header());
    folder.rename(ADOPTED, stored.name());
    return new Adopted(stored, reader.header(), bytes, state.authState());
  }
}
