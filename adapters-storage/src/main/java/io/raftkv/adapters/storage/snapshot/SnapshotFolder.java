package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.DiskOutputStream;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.IncrementalDelete;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ListedValues;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MissingKeyException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotStore.Skipped;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.snapshot.StateSink;
import io.raftkv.domain.snapshot.StateSource;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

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

  private static final String INDEX_MAX = String.format(Locale.ROOT, "%020d", Long.MAX_VALUE);

  private final Folder folder;
  private final SnapshotRefCounts refCounts;
  private final GroupValues values;

  /** The snapshots whose lists of value files could not be read when the value log was opened. */
  List<Stored> unknownAtStart = List.of();

  /** Creates a folder whose value files are only read. */
  public SnapshotFolder(Folder folder) {
    this(folder, GroupValues.off());
  }

  /** Creates the folder of a running group, which also has the files of its value log. */
  public SnapshotFolder(Folder folder, GroupValues values) {
    this.values = values;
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
        stored.add(new Stored(name, indexOf(name)));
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

  /** Returns the index in the name of a finished snapshot. */
  public static long indexOf(String name) {
    return Long.parseLong(digits(name));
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
    return folder.size(stored.name());
  }

  /** Returns the size of the newest snapshot on disk, in bytes; 0 if there is none. */
  public long newestBytes() throws IOException {
    List<Stored> stored = newestFirst();
    return stored.isEmpty() ? 0 : bytes(stored.getFirst());
  }

  /**
   * Opens the snapshot for reading, for any length of time. The stream has the plain bytes with all
   * values and no history, and stays whole even if the snapshot is removed. Thread-safe.
   */
  public InputStream open(Stored stored) throws IOException {
    return open(stored, false);
  }

  /** Works as {@link #open(Stored)}, but may leave the history in. */
  public InputStream open(Stored stored, boolean withHistory) throws IOException {
    try {
      return whole(stored.name(), withHistory);
    } catch (MalformedSnapshotException e) {
      throw new IOException(describe(stored) + " is corrupt " + e.getMessage(), e);
    } catch (UnreadableBytesException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Works as {@link #open(Stored)}, for a file of any name. */
  public InputStream open(String name)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    return whole(name, false);
  }

  private InputStream whole(String name, boolean withHistory)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    BufferedInputStream in = new BufferedInputStream(read(name));
    Closeable opened = in;
    try {
      if (!SnapshotReader.isIndex(in)) {
        return in;
      }
      SnapshotReader reader = new SnapshotReader(in);
      Closeable pin = values.pin(reader.contents().files());
      opened =
          () -> {
            try (pin) {
              in.close();
            }
          };
      return new WholeSnapshot(
          reader.open(this::valuesIn), withHistory, values.readAhead(), opened);
    } catch (IOException | MalformedSnapshotException | UnreadableBytesException e) {
      opened.close();
      throw e;
    }
  }

  EntryCodec.Values valuesIn(List<FileExtent> files) throws IOException, MalformedBytesException {
    ListedValues listed = values.listed(folder, files);
    return (_, file, offset, size) -> listed.at(file, offset, size);
  }

  InputStream read(String name) throws IOException, MissingKeyException {
    return folder.keys().decrypt(refCounts.open(name), folder.describe(name));
  }

  /**
   * Loads and checks the whole snapshot.
   *
   * @throws UnreadableBytesException if a key is missing, or a later version wrote the snapshot
   * @throws MalformedSnapshotException if the snapshot is damaged, or contradicts its name
   */
  public SnapshotHeader load(Stored stored, StateSink into)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    SnapshotHeader header = load(stored, into, this::valuesIn);
    if (unknownAtStart.contains(stored) && !valueFiles(stored).isEmpty()) {
      // The value log would take its files for garbage. A checked exception would mean damage.
      throw new UncheckedIOException(
          describe(stored) + " could be read only at the second attempt; start again",
          new IOException("a passing read error"));
    }
    return header;
  }

  /** Works as {@link #load(Stored, StateSink)}, and replaces the state by the snapshot's. */
  public SnapshotHeader install(Stored stored, ReplicatedState state)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    StateLoader loader = state.loader();
    SnapshotHeader header = load(stored, loader);
    state.install(loader, header.view());
    return header;
  }

  SnapshotHeader load(Stored stored, StateSink into, SnapshotReader.ValueSource source)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    try (InputStream in = read(stored.name())) {
      SnapshotHeader header = new SnapshotReader(in).open(source).load(into);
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
      return new SnapshotReader(in).verify();
    }
  }

  /** Returns the value files that the snapshot lists. Reads only its beginning. */
  public List<FileExtent> valueFiles(Stored stored)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    return beginning(stored).contents().files();
  }

  /**
   * Returns whether a load of the snapshot gives all the history that a replay from an older one
   * would. Reads only their beginnings.
   *
   * @param older null for the empty store
   */
  public boolean loadsHistorySince(Stored stored, @Nullable Stored older)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {

    Contents contents = beginning(stored).contents();
    // Without moves of keys, only a compaction or a limit ends the history, and would do so again.
    return contents.hasBlocks()
        || (contents.hasHistory() && !contents.wholeVersion().allowsShards)
        || contents.historyFloor()
            <= (older == null ? 0 : beginning(older).header().view().revision());
  }

  /** Returns a reader that knows the header and the contents, and can read nothing more. */
  SnapshotReader beginning(Stored stored)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    try (InputStream in = read(stored.name())) {
      return new SnapshotReader(in);
    }
  }

  Folder files() {
    return folder;
  }

  /** Returns the value log of the running group. */
  GroupValues values() {
    return values;
  }

  /**
   * A new snapshot.
   *
   * @param bytes the size of the snapshot before encryption
   * @param wholeBytes the size that {@link #open} gives, with the values from value files
   * @param historyBytes the part of {@code bytes} that the history takes
   */
  public record Written(Stored stored, long bytes, long wholeBytes, long historyBytes) {}

  /**
   * Writes the image of the running group as a new snapshot. With values on disk, the snapshot
   * leaves them in their files, and has the history. The file is synced before it gets its final
   * name, and the name is durable on return.
   *
   * @throws IOException if the disk fails or is full; the unfinished file is removed
   */
  Written writeOwn(StateImage image, long nowMillis) throws IOException {
    Lock listing = values.listing();
    listing.lock();
    try {
      return write(image, new SnapshotHeader(image.view(), nowMillis), values.sync());
    } finally {
      listing.unlock();
    }
  }

  /** A step that runs between two others. */
  @FunctionalInterface
  public interface Step {
    /** Runs the step, with a durable result. */
    void run() throws IOException;
  }

  /**
   * Writes a seed, the snapshot that a new log starts from. It is read back before it gets its
   * name, since it may replace the only snapshot of the same entry. The name is durable on return.
   *
   * @param history the changes that have led to the state, the newest first
   * @param beforeNamed runs once the seed is verified; if it fails, the seed is removed
   */
  public Stored writeSeed(
      StateSource state, SnapshotHeader header, List<Changes> history, Step beforeNamed)
      throws IOException {
    return writeSeed(
        header, out -> SnapshotWriter.write(state, header, List.of(), history, out), beforeNamed);
  }

  /** Works as {@link #writeSeed}, for a state whose history has blocks. */
  public Stored writeSeedWithBlocks(StateImage state, SnapshotHeader header) throws IOException {
    return writeSeed(header, out -> SnapshotWriter.write(state, header, List.of(), out), () -> {});
  }

  private interface SeedWriter {
    SnapshotWriter.Size write(OutputStream out) throws IOException;
  }

  private Stored writeSeed(SnapshotHeader header, SeedWriter writer, Step beforeNamed)
      throws IOException {
    removeUnfinished();
    Stored stored = storedAs(header);
    String temporary = stored.name() + TEMPORARY;
    AtomicReplace.Content verified =
        file -> {
          try (OutputStream out = writing(file)) {
            var _ = writer.write(out);
          }
          file.sync();
          readBack(temporary, header);
          beforeNamed.run();
        };
    AtomicReplace.write(folder, stored.name(), temporary, verified);
    return stored;
  }

  /** Fails unless the file holds the state that the header describes. */
  void readBack(String name, SnapshotHeader header) throws IOException {
    try {
      SnapshotHeader read = load(new Stored(name, header.view().appliedIndex()), new StateCheck());
      if (!read.view().hash().equals(header.view().hash())) {
        throw new IOException(folder.describe(name) + " holds another state than was written");
      }
    } catch (MalformedBytesException e) {
      throw notReadBack(name, e);
    }
  }

  private Written write(StateImage image, SnapshotHeader header, List<FileExtent> files)
      throws IOException {
    Stored stored = storedAs(header);
    String temporary = stored.name() + TEMPORARY;
    SnapshotWriter.Size size;
    folder.delete(temporary);
    try (DiskFile file = folder.create(temporary)) {
      try (OutputStream out = writing(file)) {
        size = SnapshotWriter.write(image, header, files, out);
      }
      file.sync();
    } catch (IOException e) {
      folder.discard(temporary, e);
      throw e;
    }
    folder.rename(temporary, stored.name());
    try {
      folder.sync();
    } catch (IOException e) {
      folder.discard(stored.name(), e); // a name that may be lost is no reason to remove older data
      throw e;
    }
    return new Written(stored, size.bytes(), size.wholeBytes(), size.historyBytes());
  }

  static Stored storedAs(SnapshotHeader header) {
    return new Stored(name(header.view().appliedIndex()), header.view().appliedIndex());
  }

  static String name(long index) {
    return String.format(Locale.ROOT, "%s%020d%s", PREFIX, index, SUFFIX);
  }

  /** Returns the name of a file that the next start removes. */
  static String temporaryName(String purpose) {
    return PREFIX + purpose + SUFFIX + TEMPORARY;
  }

  /** Returns whether the name belongs to an unfinished snapshot. */
  public static boolean isUnfinished(String name) {
    return name.startsWith(PREFIX) && name.endsWith(TEMPORARY);
  }

  /** Returns whether the name belongs to a damaged snapshot that a start has set aside. */
  public static boolean isSetAside(String name) {
    return name.startsWith(PREFIX) && name.endsWith(BAD);
  }

  IOException notReadBack(String name, Exception cause) {
    return new IOException(
        folder.describe(name) + " was written and cannot be read again: " + cause.getMessage(),
        cause);
  }

  /** Returns a stream that fills the file, encrypted if the folder's keys say so. */
  OutputStream writing(DiskFile file) throws IOException {
    return folder.keys().encrypt(DiskOutputStream.to(file));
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

  /** Renames damaged snapshots, so that they are ignored but can still be examined. */
  public void setAside(List<Skipped> damaged) throws IOException {
    for (Skipped bad : damaged) {
      folder.rename(name(bad.index()), name(bad.index()) + BAD);
      folder.sync();
    }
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
