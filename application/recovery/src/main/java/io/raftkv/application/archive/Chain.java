package io.raftkv.application.archive;

import io.raftkv.application.backup.BackupName;
import io.raftkv.application.backup.port.Decryptor;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A folder with an unbroken part of the change log, and with the positions of the backups from that
 * time. The files lie in blocks, which are folders, so that no listing is long. Thread-safe; every
 * method blocks.
 *
 * @param number the chain's place among those of its store, from 1
 */
record Chain(long number, BackupStore folder, ArchiveFormat format) {
  static final int BLOCK_FILES = 1_000;
  private static final Pattern BLOCK = Pattern.compile("[0-9]{12}");
  private static final String POSITION = ".position";
  private static final String REASON = "reason.txt";
  private static final int REASON_BYTES_MAX = 1_000;

  /** The removal of a file, or of an empty folder. */
  record Removal(BackupStore folder, String name) {}

  /** A test that reads the backup store. */
  interface Probe<T> {
    boolean test(T element) throws IOException;
  }

  /** Creates the chain, and notes why the previous one has ended. */
  void create(String reason) throws IOException {
    folder.write(REASON, out -> out.write(reason.getBytes(StandardCharsets.UTF_8)));
  }

  String reason() throws IOException {
    try (InputStream in = folder.read(REASON)) {
      return new String(in.readNBytes(REASON_BYTES_MAX), StandardCharsets.UTF_8)
          .replaceAll("\\p{Cc}", " ");
    } catch (FileNotFoundException e) {
      return "the reason is not known";
    }
  }

  void add(BaseBackup backup, long backupBytes) throws IOException {
    byte[] bytes =
        format.encodePosition(
            new ChangeBatch(
                backup.storeId(),
                backup.position(),
                backup.position(),
                backup.storedMillis(),
                ChangeBatch.End.CURRENT,
                List.of()),
            backupBytes);
    folder.write(backup.name().text() + POSITION, out -> out.write(bytes));
  }

  /** Returns those of the existing backups that belong to this chain. */
  List<BackupName> own(List<BackupName> existing) throws IOException {
    Set<String> present = new HashSet<>(folder.names(""));
    return existing.stream().filter(name -> present.contains(name.text() + POSITION)).toList();
  }

  /** Reads the positions of the chain's backups, and returns the oldest backup first. */
  List<BaseBackup> backups(List<BackupName> existing, Consumer<String> damage) throws IOException {
    List<BaseBackup> backups = new ArrayList<>();
    for (BackupName name : own(existing)) {
      try {
        backups.add(backup(name));
      } catch (BrokenChainException e) {
        damage.accept(String.valueOf(e.getMessage()));
      }
    }
    backups.sort(
        Comparator.comparingLong((BaseBackup backup) -> backup.position().first().index())
            .thenComparingLong(backup -> backup.position().revision())
            .thenComparingLong(BaseBackup::storedMillis));
    return backups;
  }

  BaseBackup backup(BackupName name) throws IOException {
    ChangeBatch header = format.read(folder, name.text() + POSITION, null);
    return new BaseBackup(name, header.storeId(), header.to(), header.completeMillis());
  }

  /** Returns the size with which a backup was stored, if that is known. */
  OptionalLong storedBytes(BackupName name) throws IOException {
    return format.readBackupBytes(folder, name.text() + POSITION);
  }

  void write(ChangeFile file, byte[] bytes) throws IOException {
    block(file.number()).write(file.text(), out -> out.write(bytes));
  }

  ChangeBatch header(ChangeFile file) throws IOException {
    return format.read(block(file.number()), file.text(), null);
  }

  ChangeBatch read(ChangeFile file, Decryptor decryptor) throws IOException {
    return format.read(block(file.number()), file.text(), decryptor);
  }

  /** Returns the message for a file whose parent is gone. */
  String missingBefore(ChangeFile file) {
    return "the file before " + block(file.number()).describe() + "/" + file.text() + " is missing";
  }

  private BackupStore block(long fileNumber) {
    return folder.folder(ChangeFile.prefix(fileNumber - fileNumber % BLOCK_FILES));
  }

  private List<Long> blocks() throws IOException {
    return blocksAfter("");
  }

  private List<Long> blocksAfter(String name) throws IOException {
    return folder.names(name).stream().filter(BLOCK.asMatchPredicate()).map(Long::valueOf).toList();
  }

  /** Returns the files from this number to the end of its block, with one request. */
  List<ChangeFile> filesFrom(long first) throws IOException {
    return block(first).names(ChangeFile.prefix(first)).stream()
        .map(ChangeFile::parse)
        .flatMap(Optional::stream)
        .toList();
  }

  /** Returns the files in the block of this number, in order, with their present sizes. */
  NavigableMap<ChangeFile, Long> sizesInBlock(long fileNumber) throws IOException {
    NavigableMap<ChangeFile, Long> sizes =
        new TreeMap<>(Comparator.comparingLong(ChangeFile::number).thenComparing(ChangeFile::text));
    for (BackupStore.Stored stored : block(fileNumber).list()) {
      ChangeFile.parse(stored.name()).ifPresent(file -> sizes.put(file, stored.bytes()));
    }
    return sizes;
  }

  /** Returns the next files after this one, from one block; none if the file is the last. */
  List<ChangeFile> filesAfter(ChangeFile file) throws IOException {
    List<ChangeFile> files = filesFrom(file.number() + 1);
    if (files.isEmpty()) {
      // In a versioned bucket, a listing from the beginning would pass the markers of all removed
      // files.
      for (long block : blocksAfter(ChangeFile.prefix(file.number()))) {
        if (files.isEmpty()) {
          files = filesFrom(block);
        }
      }
    }
    return files;
  }

  ChangeFile parent(ChangeFile file) throws IOException {
    return filesFrom(Math.max(0, file.number() - 1)).stream()
        .filter(file::continues)
        .findFirst()
        .orElseThrow(() -> new BrokenChainException(missingBefore(file)));
  }

  @Nullable ChangeFile last() throws IOException {
    List<ChangeFile> files = lastBlock();
    return files.isEmpty() ? null : files.getLast();
  }

  /** Returns the files of the last block that has any. */
  List<ChangeFile> lastBlock() throws IOException {
    for (long block : blocks().reversed()) {
      List<ChangeFile> files = filesFrom(block);
      if (!files.isEmpty()) {
        return files;
      }
    }
    return List.of();
  }

  /** Returns the files of all writers, in order. */
  List<ChangeFile> allFiles() throws IOException {
    List<ChangeFile> files = new ArrayList<>();
    for (long block : blocks()) {
      files.addAll(filesFrom(block));
    }
    return files;
  }

  /** Returns all files in order, except those of deposed leaders that nobody has continued. */
  List<ChangeFile> files() throws IOException {
    List<ChangeFile> newestFirst = new ArrayList<>();
    for (long block : blocks().reversed()) {
      for (ChangeFile file : filesFrom(block).reversed()) {
        int size = newestFirst.size();
        if (size == 0 || newestFirst.getLast().number() != file.number()) {
          newestFirst.add(file);
        } else if (size > 1 && newestFirst.get(size - 2).continues(file)) {
          newestFirst.set(size - 1, file);
        }
      }
    }
    return List.copyOf(newestFirst.reversed());
  }

  /** Returns the last file that a reader at this position may take; null if there is none. */
  @Nullable ChangeFile seek(ChangePosition position) throws IOException {
    Long block =
        lastMatch(blocks(), number -> position.covers(firstHeader(filesFrom(number)).from()));
    return block == null ? null : seek(filesFrom(block), position);
  }

  /** Works as the other method, among the given files. */
  @Nullable ChangeFile seek(List<ChangeFile> files, ChangePosition position) throws IOException {
    return lastMatch(files, file -> position.covers(header(file).from()));
  }

  /** Returns the first header of these files that can be read. */
  ChangeBatch firstHeader(Iterable<ChangeFile> files) throws IOException {
    for (ChangeFile file : files) {
      try {
        return header(file);
      } catch (BrokenChainException e) {
        // The next file serves as well. A reader that needs this one reports the damage.
      }
    }
    throw new BrokenChainException("files in " + folder.describe() + " are missing or damaged");
  }

  /** Does a binary search that leaves out damaged elements. */
  static <T> @Nullable T lastMatch(List<T> sorted, Probe<T> probe) throws IOException {
    List<T> left = new ArrayList<>(sorted);
    T match = null;
    while (!left.isEmpty()) {
      int middle = left.size() / 2;
      try {
        if (probe.test(left.get(middle))) {
          match = left.get(middle);
          left = left.subList(middle + 1, left.size());
        } else {
          left = left.subList(0, middle);
        }
      } catch (BrokenChainException e) {
        left.remove(middle);
      }
    }
    return match;
  }

  /** Returns the removals of the files before a number and a time, for the oldest block only. */
  List<Removal> removalsBelow(long end, long endMillis) throws IOException {
    List<Removal> removals = new ArrayList<>();
    for (long block : blocks()) {
      List<ChangeFile> files = filesFrom(block);
      long lastOld =
          files.stream()
              .filter(file -> file.number() < end && file.millis() < endMillis)
              .mapToLong(ChangeFile::number)
              .max()
              .orElse(-1);
      files.stream()
          .filter(file -> file.number() <= lastOld)
          .forEach(file -> removals.add(new Removal(block(block), file.text())));
      if (!files.isEmpty() || block >= end) {
        break;
      }
      removals.add(new Removal(folder, ChangeFile.prefix(block)));
    }
    return removals;
  }

  /** Returns the removals of the positions of these backups. */
  List<Removal> removalsOf(Predicate<BackupName> isObsolete) throws IOException {
    return folder.names("").stream()
        .filter(
            name ->
                name.endsWith(POSITION)
                    && BackupName.parse(name.replace(POSITION, "")).filter(isObsolete).isPresent())
        .map(name -> new Removal(folder, name))
        .toList();
  }

  Removal removalOfReason() {
    return new Removal(folder, REASON);
  }
}
