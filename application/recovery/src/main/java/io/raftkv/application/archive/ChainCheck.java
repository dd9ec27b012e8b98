package io.raftkv.application.archive;

import io.raftkv.application.backup.BackupName;
import io.raftkv.domain.changelog.ChangePosition;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The check that a restore reaches a writer's last file. That needs the chain's newest full backup
 * and all later files, each with its whole size. A run lists the new files and one older block, so
 * a long chain does not delay the writer. For one thread; blocks.
 */
final class ChainCheck {
  private long checkedNumber = Long.MAX_VALUE;
  private @Nullable Cursor older;
  private @Nullable BaseBackup newest;
  private boolean isComplete;

  /** A sound file whose predecessors, back to this backup, are not checked yet. */
  private record Cursor(ChangeFile file, BaseBackup base) {}

  /** Returns whether the runs so far have covered all needed files. */
  boolean isComplete() {
    return isComplete;
  }

  /**
   * Checks the next files, and returns the chain's newest full backup.
   *
   * @throws BrokenChainException if a needed file is missing or cut short
   */
  BaseBackup run(Archive archive, Chain chain, ChangeFile last) throws IOException {
    ChangeFile unwritten = new ChangeFile(last.number() + 1, 0, last.id(), 0, 0);
    Cursor recent = checkBefore(archive, chain, unwritten);
    while (recent != null && recent.file().number() > checkedNumber) {
      recent = checkBefore(archive, chain, recent.file());
    }
    checkedNumber = last.number();
    // After a newer backup, the cleaner may have removed the files at the older cursor.
    Cursor from =
        recent != null && older != null && older.base().equals(recent.base()) ? older : recent;
    older = from == null ? null : checkBefore(archive, chain, from.file());
    isComplete |= older == null;
    return Objects.requireNonNull(newest);
  }

  /** Checks a file's predecessors in one block. Returns null if no earlier ones are needed. */
  private @Nullable Cursor checkBefore(Archive archive, Chain chain, ChangeFile end)
      throws IOException {
    NavigableMap<ChangeFile, Long> sizes = chain.sizesInBlock(end.number() - 1);
    Deque<ChangeFile> sound = new ArrayDeque<>(List.of(end));
    sizes
        .reversed()
        .forEach(
            (file, bytes) -> {
              if (sound.getFirst().continues(file) && bytes == file.bytes()) {
                sound.addFirst(file);
              }
            });
    ChangeFile first = sound.getFirst();
    ChangePosition from = chain.firstHeader(sound).from();
    BaseBackup base = newestBackup(archive, chain); // last, so it needs no file that was cleaned up
    newest = base;
    boolean isReached = base.position().covers(from);
    // A restore also reads the files of an idle store, from the time of the backup on.
    if (sound.size() > 1 && first.number() > 0 && first.number() % Chain.BLOCK_FILES == 0) {
      return isReached && first.millis() <= base.storedMillis() ? null : new Cursor(first, base);
    }
    if (!isReached
        || sizes.reversed().keySet().stream()
            .filter(file -> file.number() < first.number())
            .limit(1)
            .anyMatch(file -> file.millis() > base.storedMillis())) {
      throw new BrokenChainException(chain.missingBefore(first) + " or cut short");
    }
    return null;
  }

  private static BaseBackup newestBackup(Archive archive, Chain chain) throws IOException {
    Map<BackupName, Long> sizes = archive.backupSizes();
    List<BackupName> own = chain.own(List.copyOf(sizes.keySet()));
    if (own.isEmpty()) {
      throw new BrokenChainException(
          "no full backup leads to the files in " + chain.folder().describe());
    }
    BackupName name = own.getLast();
    long bytes = Objects.requireNonNull(sizes.get(name));
    if (bytes != chain.storedBytes(name).orElse(bytes)) {
      throw new BrokenChainException(name.text() + " no longer has the size that was stored");
    }
    return chain.backup(name);
  }
}
