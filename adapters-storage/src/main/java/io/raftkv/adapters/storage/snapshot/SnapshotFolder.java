package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.cipher.DamagedFileException;
import io.raftkv.adapters.storage.cipher.FileHeader;
import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.DiskInputStream;
import io.raftkv.adapters.storage.disk.DiskOutputStream;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.IncrementalDelete;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ListedValues;
import io.raftkv.adapters.storage.value.ValueFormat;
import io.raftkv.adapters.storage.value.ValueRewrite;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.MissingKeyException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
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
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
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
  private static final String REWRITTEN = temporaryName("rewritten");
  private static final String INDEX_MAX = String.format("%020d", Long.MAX_VALUE);

  private final Folder folder;
  private final SnapshotRefCounts refCounts;
  private final GroupValues values;

  /** The snapshots whose lists of value files {@link #openValues} could not read. */
  private List<Stored> unknownAtStart = List.of();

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
      SnapshotReader reader = new SnapshotReader(SnapshotReader.Source.of(in));
      SnapshotHeader header = reader.header();
      Closeable pin = values.pin(reader.contents().files());
      opened =
          () -> {
            try (pin) {
              in.close();
            }
          };
      return new WholeSnapshot(
          reader, header, reader.open(this::valuesIn), withHistory, values.readAhead(), opened);
    } catch (IOException | MalformedSnapshotException | UnreadableBytesException e) {
      opened.close();
      throw e;
    }
  }

  SnapshotReader.Values valuesIn(List<FileExtent> files)
      throws IOException, MalformedBytesException {
    ListedValues listed = values.listed(folder, files);
    return (_, file, offset, size) -> listed.at(file, offset, size);
  }

  InputStream read(String name) throws IOException, MissingKeyException {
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
    SnapshotHeader header = load(stored, into, this::valuesIn);
    if (unknownAtStart.contains(stored) && !valueFiles(stored).isEmpty()) {
      // The value log would take its files for garbage. A checked exception would mean damage.
      throw new UncheckedIOException(
          describe(stored) + " could be read only at the second attempt; start again",
          new IOException("a passing read error"));
    }
    return header;
  }

  /** A receiver of values that cannot be read. */
  @FunctionalInterface
  public interface Damage {
    /**
     * Takes the key of a value, and the reason.
     *
     * @param isOld whether only the history has the value
     */
    void found(Key key, boolean isOld, String why);
  }

  /**
   * Reads the values to which a sound snapshot refers, which a load does not.
   *
   * @param isNew takes the number of a file and an offset, and returns whether to read that value
   */
  public void checkValues(Stored stored, BiPredicate<Long, Integer> isNew, Damage damage)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    if (!hasValueFiles() || valueFiles(stored).isEmpty()) {
      return;
    }
    long keys = beginning(stored).header().view().keys();
    StateCheck state = new StateCheck();
    var _ =
        load(
            stored,
            state,
            files -> {
              SnapshotReader.Values listed = valuesIn(files);
              return (key, file, offset, size) -> {
                StoredValue value = listed.at(key, file, offset, size);
                try {
                  var _ = isNew.test(file, offset) ? value.inMemory() : value;
                } catch (UnreadableValueException e) {
                  damage.found(key, state.keys() == keys, String.valueOf(e.getMessage()));
                }
                return value;
              };
            });
  }

  private SnapshotHeader load(Stored stored, StateSink into, SnapshotReader.ValueSource source)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    try (InputStream in = read(stored.name())) {
      SnapshotHeader header = SnapshotReader.load(SnapshotReader.Source.of(in), _ -> into, source);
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
    if (!values.keepsHistory()) {
      return false;
    }
    Contents contents = beginning(stored).contents();
    // Without moves of keys, only a compaction or a limit ends the history, and would do so again.
    return (contents.hasHistory() && contents.wholeVersion() < SnapshotFormat.VERSION_WITH_SHARDS)
        || contents.historyFloor()
            <= (older == null ? 0 : beginning(older).header().view().revision());
  }

  private record Beginning(SnapshotHeader header, Contents contents) {}

  private Beginning beginning(Stored stored)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    try (InputStream in = read(stored.name())) {
      SnapshotReader reader = new SnapshotReader(SnapshotReader.Source.of(in));
      return new Beginning(reader.header(), reader.contents());
    }
  }

  /**
   * The value files that the snapshots list.
   *
   * @param unknown the snapshots whose lists cannot be read
   */
  private record Listed(List<FileExtent> extents, List<Stored> unknown) {}

  private boolean hasValueFiles() throws IOException {
    return folder.list().stream().anyMatch(ValueFormat::isValueFile);
  }

  private Listed listValueFiles() throws IOException {
    Listed listed = new Listed(new ArrayList<>(), new ArrayList<>());
    // A new file must not get the number of a missing one, even if all are missing.
    if (values.keepsHistory() || hasValueFiles()) {
      for (Stored stored : newestFirst()) {
        try {
          listed.extents().addAll(valueFiles(stored));
        } catch (IOException | MalformedBytesException reportedByItsLoad) {
          listed.unknown().add(stored);
        }
      }
    }
    return listed;
  }

  /**
   * Opens the value log. Call this before the state is recovered, which writes the values after the
   * snapshots again. Changes nothing.
   */
  public void openValues() throws IOException {
    Listed listed = listValueFiles();
    unknownAtStart = listed.unknown();
    values.open(folder, listed.extents());
  }

  /**
   * Returns whether the values that a start writes again may not fit beside their earlier copies.
   */
  public boolean lacksRoomForValues() throws IOException {
    return values.hasUnused()
        && !newestFirst().isEmpty()
        && folder.usableBytes() < 2 * values.unusedBytes();
  }

  /**
   * Removes the values that earlier processes wrote after their last snapshots. Call this once the
   * state is recovered. Beside a damaged snapshot they stay until the next snapshot.
   */
  public void removeUnlistedValues() throws IOException {
    if (unknownAtStart.isEmpty() && folder.list().stream().noneMatch(SnapshotFolder::isSetAside)) {
      values.cutUnlisted();
      removeUnusedValues();
    }
  }

  /** Removes the value files that neither the state, nor a snapshot, nor a reader needs. */
  void removeUnusedValues() throws IOException {
    if (values.hasUnused()) {
      Listed listed = listValueFiles();
      if (listed.unknown().isEmpty()) {
        values.removeUnused(listed.extents());
      }
    }
  }

  /**
   * Returns the index of the newest snapshot whose value files are all complete; -1 if there is
   * none.
   */
  public long newestWithAllValueFiles() throws IOException {
    for (Stored stored : newestFirst()) {
      try {
        var _ = valuesIn(valueFiles(stored));
        return stored.index();
      } catch (MalformedBytesException reportedByItsLoad) {
        // An older snapshot may need other files.
      }
    }
    return -1;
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
   * Works as {@link #write(StateSource, long)}, for the running group. With values on disk, the
   * snapshot leaves them in their files, and has the history.
   */
  Written writeOwn(StateImage image, long nowMillis) throws IOException {
    List<Changes> history = values.keepsHistory() ? image.changes() : List.of();
    Lock listing = values.listing();
    listing.lock();
    try {
      return write(
          image, new SnapshotHeader(image.view(), nowMillis), values.sync(), history, () -> {});
    } finally {
      listing.unlock();
    }
  }

  /**
   * Writes the image as a new snapshot. The file is synced before it gets its final name, and the
   * name is durable on return.
   *
   * @throws IOException if the disk fails or is full; the unfinished file is removed
   */
  public Written write(StateSource image, long nowMillis) throws IOException {
    return write(
        image, new SnapshotHeader(image.view(), nowMillis), List.of(), List.of(), () -> {});
  }

  /** Works as {@link #write(StateSource, long)}, and adds a history, the newest revision first. */
  public Written write(StateSource image, List<Changes> history, long nowMillis)
      throws IOException {
    return write(image, new SnapshotHeader(image.view(), nowMillis), List.of(), history, () -> {});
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
    return write(
        image,
        new SnapshotHeader(image.view(), nowMillis).asRestored(),
        List.of(),
        List.of(),
        () -> {
          // The seed may replace the only snapshot of the same entry.
          long index = image.view().appliedIndex();
          Stored unnamed = new Stored(name(index) + TEMPORARY, index);
          try {
            var _ = verify(unnamed);
          } catch (MalformedBytesException e) {
            throw notReadBack(unnamed.name(), e);
          }
          beforeNamed.run();
        });
  }

  private Written write(
      StateSource image,
      SnapshotHeader header,
      List<FileExtent> files,
      List<Changes> history,
      Step beforeNamed)
      throws IOException {
    long index = image.view().appliedIndex();
    String name = name(index);
    String temporary = name + TEMPORARY;
    SnapshotWriter.Size size;
    folder.delete(temporary);
    try (DiskFile file = folder.create(temporary)) {
      try (OutputStream out = writing(file)) {
        size = SnapshotWriter.write(image, header, files, history, SnapshotWriter.Sink.of(out));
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
    return new Written(
        new Stored(name, index), size.bytes(), size.wholeBytes(), size.historyBytes());
  }

  static String name(long index) {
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
   * gets its final name only if all are sound. The name is durable on return. With values on disk,
   * the large ones go to value files.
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
    return new SnapshotAdoption(this, folder).ofPeer(from);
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
    return new SnapshotAdoption(this, folder).ofSeed(from, restored);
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

  void discard(String temporary, Exception cause) {
    try {
      folder.delete(temporary);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  /** Returns a stream that fills the file, encrypted if the folder's keys say so. */
  OutputStream writing(DiskFile file) throws IOException {
    return folder.keys().encrypt(DiskOutputStream.to(file));
  }

  /**
   * Writes each snapshot and value file again that lacks the current key of the folder, also
   * snapshots that were set aside. Nobody else may use the folder meanwhile. The caller has checked
   * that the group can start, since only its log can replace the unlisted values, which are
   * removed.
   *
   * @return a line for each file that is damaged, and stays as it is
   */
  public List<String> rewrite() throws IOException, MissingKeyException {
    List<String> damaged = new ArrayList<>();
    for (String name : folder.list()) {
      if ((isSnapshot(name) || isSetAside(name)) && !isCurrent(name)) {
        try (var in = new CheckedInputStream(read(name), new CRC32C())) {
          AtomicReplace.write(
              folder,
              name,
              REWRITTEN,
              file -> {
                try (OutputStream out = writing(file)) {
                  in.transferTo(out);
                }
                file.sync();
                checkRewritten(in.getChecksum().getValue());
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
    rewriteValues(damaged);
    return damaged;
  }

  private void checkRewritten(long checksum) throws IOException {
    try (var in = new CheckedInputStream(read(REWRITTEN), new CRC32C())) {
      in.transferTo(OutputStream.nullOutputStream());
      if (in.getChecksum().getValue() != checksum) {
        throw new IOException(folder.describe(REWRITTEN) + " holds other bytes than were written");
      }
    } catch (MissingKeyException | DamagedFileException e) {
      throw notReadBack(REWRITTEN, e);
    }
  }

  private IOException notReadBack(String name, Exception cause) {
    return new IOException(
        folder.describe(name) + " was written and cannot be read again: " + cause.getMessage(),
        cause);
  }

  /** Rewrites the value files that the snapshots list, and removes the others. */
  private void rewriteValues(List<String> damaged) throws IOException, MissingKeyException {
    Listed listed = listValueFiles();
    if (!listed.unknown().isEmpty()) {
      damaged.add(folder.describe("") + " has a snapshot whose value files are not known");
      return;
    }
    Map<Long, Integer> longest = new TreeMap<>();
    listed.extents().forEach(extent -> longest.merge(extent.number(), extent.bytes(), Math::max));
    Set<String> names = listed.extents().stream().map(FileExtent::name).collect(Collectors.toSet());
    for (String name : folder.list()) {
      if (ValueFormat.isValueFile(name) && !names.contains(name)) {
        folder.delete(name);
      }
    }
    for (Map.Entry<Long, Integer> file : longest.entrySet()) {
      String why =
          ValueRewrite.run(folder, new FileExtent(file.getKey(), file.getValue()), REWRITTEN);
      if (why != null) {
        damaged.add(why);
      }
    }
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
