package io.raftkv.application.archive;

import io.raftkv.application.backup.BackupCatalog;
import io.raftkv.application.backup.BackupName;
import io.raftkv.application.clock.StoreTime;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.command.CommandBatch;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Notes the positions of backups, and decides which backups and changes are kept. Thread-safe;
 * every method blocks.
 *
 * @param window for how long each moment stays reachable
 * @param clock the store's time
 */
public record ArchiveCatalog(
    BackupStore backupStore, ChangeCodec codec, Duration window, InstantSource clock)
    implements BackupCatalog {
  /**
   * One backup stays for each such part of the window, so that the window's beginning can move on.
   */
  private static final int WINDOW_PARTS = 7;

  Archive archive(long storeId) {
    return Archive.of(backupStore, codec, storeId);
  }

  @Override
  public void add(long storeId, BackupName name, long bytes, ChangePosition position)
      throws IOException {
    Archive archive = archive(storeId);
    Chain chain = archive.chains().getLast();
    if (archive.forkNote().exists()) { // any existing chain may be that of the other store
      chain = archive.chain(chain.number() + 1);
      chain.create("the store has two histories");
    }
    chain.add(new BaseBackup(name, storeId, position, clock.millis()), bytes);
  }

  @Override
  public List<BackupName> needed(String store) throws IOException {
    Archive archive = new Archive(backupStore, codec, store);
    List<Chain> chains = archive.chains();
    List<BackupName> needed = new ArrayList<>();
    boolean isForked = archive.forkNote().exists();
    for (Chain chain : chains) {
      if (isForked) {
        needed.addAll(chain.last() == null ? List.of() : chain.own(archive.backups()));
      } else if (!hasExpired(archive, chain, chains)) {
        Set<Long> parts = new HashSet<>();
        for (BaseBackup backup : inWindow(archive, chain)) {
          if (parts.add(backup.storedMillis() / Math.max(1, window.toMillis() / WINDOW_PARTS))) {
            needed.add(backup.name());
          }
        }
      }
    }
    return needed;
  }

  private long windowStart() {
    return StoreTime.of(clock).horizon(window);
  }

  /**
   * Returns whether the chain has left the window, and a later one can be restored in its place.
   */
  private boolean hasExpired(Archive archive, Chain chain, List<Chain> all) throws IOException {
    List<Chain> later = all.subList(all.indexOf(chain) + 1, all.size());
    ChangeFile last = later.isEmpty() ? null : chain.last();
    if (last != null && last.millis() >= windowStart()) {
      return false;
    }
    for (Chain next : later) {
      if (!next.own(archive.backups()).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the last backup before the window and all later ones, from the first that the chain's
   * files continue.
   */
  private List<BaseBackup> inWindow(Archive archive, Chain chain) throws IOException {
    List<BaseBackup> backups = new ArrayList<>(archive.backups(chain));
    // A wrong clock may have dated some. One from the future keeps no other, and none displaces a
    // backup of the window.
    int first = 0;
    for (int i = 0; i < backups.size(); i++) {
      long millis = backups.get(i).storedMillis();
      if (millis <= windowStart()) {
        first = i;
      } else if (millis <= clock.millis() + CommandBatch.CLOCKS_APART_MILLIS) {
        break;
      }
    }
    backups.subList(0, first).clear();
    while (backups.size() > 1 && chain.seek(backups.getFirst().position()) == null) {
      backups.removeFirst();
    }
    return backups;
  }

  /**
   * Returns some of the files that no moment of the window needs, in the order of their removal.
   */
  List<Chain.Removal> obsolete(Archive archive) throws IOException {
    if (archive.forkNote().exists()) {
      return List.of();
    }
    List<Chain> chains = archive.chains();
    List<Chain.Removal> removals = new ArrayList<>();
    for (Chain chain : chains) {
      if (!hasExpired(archive, chain, chains)) {
        List<BaseBackup> kept = inWindow(archive, chain);
        ChangeFile first = kept.isEmpty() ? null : chain.seek(kept.getFirst().position());
        if (first != null) {
          BaseBackup oldest = kept.getFirst();
          removals.addAll(
              chain.removalsOf(
                  name ->
                      name.takenAt().isBefore(oldest.name().takenAt())
                          && kept.stream().noneMatch(backup -> backup.name().equals(name))));
          // An idle store has many files with one position, and the earlier ones prove the earlier
          // times.
          removals.addAll(chain.removalsBelow(first.number() - 1, oldest.storedMillis()));
        }
        break;
      }
      removals.addAll(chain.removalsOf(_ -> true));
      removals.addAll(chain.removalsBelow(Long.MAX_VALUE, Long.MAX_VALUE));
      if (chain.last() != null) {
        break;
      }
      removals.add(chain.removalOfReason());
      removals.add(new Chain.Removal(archive.folder(), Archive.chainName(chain.number())));
    }
    return removals;
  }
}
