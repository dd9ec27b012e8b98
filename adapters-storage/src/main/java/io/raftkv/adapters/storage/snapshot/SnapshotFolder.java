package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.cipher.DamagedFileException;
import io.raftkv.adapters.storage.cipher.FileHeader;
import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.DiskInputStream;
import io.raftkv.adapters.storage.disk.DiskOutputStream;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.IncrementalDelete;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MissingKeyException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateSink;
import io.raftkv.domain.snapshot.StateSource;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** The folder of a node's snapshots. For one thread at a time. */
public final class SnapshotFolder {
  /**
   * The number of snapshots that a node keeps. If the newest is damaged, the log reaches back to
   * the older one.
   */
  public static final int KEPT = 2;

  private static final String PREFIX = "snapshot-";
  private static final String SUFFIX = ".rkv";
  private static final String TEMPORARY = ".tmp";
  private static final String BAD = ".bad";
  private static final String INDEX_MAX = String.format("%020d", Long.MAX_VALUE);

  private final Folder folder;
  private final SnapshotRefCounts refCounts;

  public SnapshotFolder(Folder folder) {
    this.folder = folder;
    this.refCounts = new SnapshotRefCounts(folder);
  }

  /**
   * A stored snapshot.
   *
   * @param index the index of the last log entry in the snapshot
   */
  public record Stored(String name, long index) {}

  /** Returns the finished snapshots, newest first. */
  public List<Stored> newestFirst() throws IOException {
    List<Stored> stored = new ArrayList<>();
    for (String name : folder.list()) {
      if (isSnapshot(name)) {
        stored.add(new Stored(name, Long.parseLong(digits(name))));
      }
    }
    return stored.reversed();
  }

  /** Returns whether the name belongs to a finished snapshot. */
  public static boolean isSnapshot(String name) {
    return name.startsWith(PREFIX)
        && name.endsWith(SUFFIX)
        && digits(name).matches("[0-9]{20}")
        && digits(name).compareTo(INDEX_MAX) <= 0;
  }

  private static String digits(String name) {
    return name.substring(PREFIX.length(), name.length() - SUFFIX.length());
  }

  /** Returns the path of the snapshot, for messages. */
  public String describe(Stored stored) {
    return folder.describe(stored.name());
  }

  /** Returns the size of the snapshot on disk, in bytes. */
  public long bytes(Stored stored) throws IOException {
    try (DiskFile file = refCounts.open(stored.name())) {
      return file.size();
    }
  }

  /**
   * Opens the snapshot for reading, for any length of time. The stream has the plain bytes, and
   * stays whole even if the snapshot is removed. Thread-safe.
   */
  public InputStream open(Stored stored) throws IOException {
    try {
      return read(stored.name());
    } catch (MissingKeyException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private InputStream read(String name) throws IOException, MissingKeyException {
    return folder.keys().decrypt(new DiskInputStream(refCounts.open(name)), folder.describe(name));
  }

  /**
   * Loads and checks the whole snapshot.
   *
   * @throws UnreadableBytesException if a key is missing, or a later version wrote the snapshot
   * @throws MalformedSnapshotException if the snapshot is damaged, or contradicts its name
   */
  public SnapshotHeader load(Stored stored, StateSink into)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    try (InputStream in = read(stored.name())) {
      SnapshotHeader header = SnapshotReader.load(SnapshotReader.Source.of(in), into);
      if (header.view().appliedIndex() != stored.index()) {
        throw new MalformedSnapshotException(
            "it holds entry " + header.view().appliedIndex() + ", and its name says another", 0);
      }
      return header;
    } catch (UnreadableBytesException e) {
      throw e.in(describe(stored));
    }
  }

  /**
   * Checks the checksums of the whole snapshot, which is much faster than loading it.
   *
   * @throws UnreadableBytesException if a key is missing, or a later version wrote the snapshot
   * @throws MalformedSnapshotException if the snapshot is damaged
   */
  public SnapshotHeader verify(Stored stored)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    try (InputStream in = read(stored.name())) {
      return SnapshotReader.verify(SnapshotReader.Source.of(in));
    }
  }

  /**
   * A new snapshot.
   *
   * @param bytes the size of the snapshot before encryption
   */
  public record Written(Stored stored, long bytes) {}

  /**
   * Writes the image as a new snapshot. The file is synced before it gets its final name, and the
   * name is durable on return.
   *
   * @throws IOException if the disk fails or is full; the unfinished file is removed
   */
  public Written write(StateSource image, long nowMillis) throws IOException {
    return write(image, new SnapshotHeader(image.view(), nowMillis), () -> {});
  }

  /** A step that runs between two others. */
  @FunctionalInterface
  public interface Step {
    /** Runs the step, with a durable result. */
    void run() throws IOException;
  }

  /**
   * Writes the image as a seed, the snapshot that a new log starts from. Works as {@link
   * #write(StateSource, long)}.
   *
   * @param beforeNamed runs when the snapshot is on disk but has no final name yet; if it fails,
   *     the snapshot is removed
   */
  public Written writeSeed(StateImage image, long nowMillis, Step beforeNamed) throws IOException {
    return write(image, new SnapshotHeader(image.view(), nowMillis).asRestored(), beforeNamed);
  }

  private Written write(StateSource image, SnapshotHeader header, Step beforeNamed)
      throws IOException {
    long index = image.view().appliedIndex();
    String name = name(index);
    String temporary = name + TEMPORARY;
    long bytes;
    folder.delete(temporary);
    try (DiskFile file = folder.create(temporary)) {
      try (OutputStream out = writing(file)) {
        bytes = SnapshotWriter.write(image, header, SnapshotWriter.Sink.of(out));
      }
      file.sync();
      beforeNamed.run();
    } catch (IOException e) {
      discard(temporary, e);
      throw e;
    }
    folder.rename(temporary, name);
    try {
      folder.sync();
    } catch (IOException e) {
      discard(name, e); // a name that may be lost is no reason to remove older data
      throw e;
    }
    return new Written(new Stored(name, index), bytes);
  }

  private static String name(long index) {
    return String.format(Locale.ROOT, "%s%020d%s", PREFIX, index, SUFFIX);
  }

  /**
   * A snapshot that came from elsewhere and is now stored here.
   *
   * @param authState the users, API keys and revoked tokens in the snapshot
   */
  public record Adopted(Stored stored, SnapshotHeader header, long bytes, AuthState authState) {}

  /**
   * Stores a snapshot from elsewhere. The bytes are checked while they are written, and the file
   * gets its final name only if all are sound. The name is durable on return.
   *
   * @throws UnreadableBytesException if a key is missing, or a later version wrote the snapshot;
   *     the unfinished file is removed
   * @throws MalformedSnapshotException if it is not a whole snapshot; the unfinished file is
   *     removed
   * @throws IOException if the source or the disk fails, or the disk is full; the unfinished file
   *     is removed
   */
  public Adopted adopt(SnapshotReader.Source from)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    return adopt(from, sink -> sink);
  }

  /**
   * Stores a snapshot from elsewhere as a seed, the snapshot that a new log starts from. Works as
   * {@link #adopt}.
   *
   * @param restored whether a new store continues from the state; false if the state is only
   *     inspected
   */
  public Adopted adoptSeed(SnapshotReader.Source from, boolean restored)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    return adopt(from, sink -> new SeedCopy(sink, restored));
  }

  private Adopted adopt(SnapshotReader.Source from, UnaryOperator<SnapshotWriter.Sink> through)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    String temporary = PREFIX + "adopted" + SUFFIX + TEMPORARY;
    folder.delete(temporary);
    StateCheck state = new StateCheck();
    SnapshotHeader header;
    long bytes;
    try (DiskFile file = folder.create(temporary)) {
      try (OutputStream out = writing(file)) {
        SnapshotWriter.Sink copy = through.apply(SnapshotWriter.Sink.of(out));
        header =
            SnapshotReader.load(
                into -> {
                  int start = into.position();
                  from.read(into);
                  copy.write(into.duplicate().flip().position(start));
                },
                state);
      }
      bytes = file.size();
      file.sync();
    } catch (IOException | MalformedBytesException e) {
      discard(temporary, e);
      throw e;
    }
    Stored stored = new Stored(name(header.view().appliedIndex()), header.view().appliedIndex());
    folder.rename(temporary, stored.name());
    folder.sync();
    return new Adopted(stored, header, bytes, state.authState());
  }

  /** Returns whether the name belongs to an unfinished snapshot. */
  public static boolean isUnfinished(String name) {
    return name.startsWith(PREFIX) && name.endsWith(TEMPORARY);
  }

  /** Returns whether the name belongs to a damaged snapshot that a start has set aside. */
  public static boolean isSetAside(String name) {
    return name.startsWith(PREFIX) && name.endsWith(BAD);
  }

  private void discard(String temporary, Exception cause) {
    try {
      folder.delete(temporary);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  /** Returns a stream that fills the file, encrypted if the folder's keys say so. */
  private OutputStream writing(DiskFile file) throws IOException {
    return folder.keys().encrypt(DiskOutputStream.to(file));
  }

  /**
   * Writes each snapshot again that lacks the current key of the folder, also those that were set
   * aside. Nobody else may use the folder meanwhile.
   *
   * @return a line for each snapshot that is damaged, and stays as it is
   */
  public List<String> rewrite() throws IOException, MissingKeyException {
    List<String> damaged = new ArrayList<>();
    for (String name : folder.list()) {
      if ((isSnapshot(name) || isSetAside(name)) && !isCurrent(name)) {
        try (InputStream in = read(name)) {
          AtomicReplace.write(
              folder,
              name,
              PREFIX + "rewritten" + SUFFIX + TEMPORARY,
              file -> {
                try (OutputStream out = writing(file)) {
                  in.transferTo(out);
                }
              });
        } catch (DamagedFileException e) {
          if (isSnapshot(name)) {
            damaged.add(folder.describe(name) + " is corrupt " + e.getMessage());
          }
        } catch (MissingKeyException e) {
          if (isSnapshot(name)) { // the key of a damaged snapshot may be gone, and is not needed
            throw e;
          }
        }
      }
    }
    return damaged;
  }

  private boolean isCurrent(String name) throws IOException {
    try (var in = new BufferedInputStream(new DiskInputStream(folder.openToRead(name)))) {
      return folder.keys().isCurrent(FileHeader.peek(in));
    }
  }

  /** Removes all snapshots but the newest ones, and always keeps at least one. */
  public void keepNewest(int count) throws IOException {
    List<Stored> stored = newestFirst();
    for (Stored old : stored.subList(Math.min(Math.max(count, 1), stored.size()), stored.size())) {
      String temporary = old.name() + TEMPORARY;
      if (refCounts.withdraw(old.name(), temporary)) {
        IncrementalDelete.remove(folder, temporary);
      } else {
        folder.delete(temporary);
      }
    }
  }

  /** Renames a damaged snapshot, so that it is ignored but can still be examined. */
  public void setAside(Stored bad) throws IOException {
    folder.rename(bad.name(), bad.name() + BAD);
    folder.sync();
  }

  /** Removes the files that a crash left unfinished, and makes all other names durable. */
  public void removeUnfinished() throws IOException {
    for (String name : folder.list()) {
      if (isUnfinished(name)) {
        folder.delete(name);
      }
    }
    folder.sync();
  }
}
