package io.raftkv.application.archive;

import io.raftkv.application.backup.BackupName;
import io.raftkv.application.backup.ForkNote;
import io.raftkv.application.cluster.StoreIdentity;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.changelog.ChangeCodec;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The continuous backup of one store. It lies in a folder beside the full backups, which listings
 * of backups do not enter. Thread-safe; every method blocks.
 *
 * @param store the name of the store, as in a {@link BackupName}
 */
public record Archive(BackupStore backupStore, ChangeCodec codec, String store) {
  private static final String PREFIX = "changes-";

  /** Returns the archive of the store with this identity. The archive may be empty. */
  public static Archive of(BackupStore backupStore, ChangeCodec codec, long storeId) {
    return new Archive(backupStore, codec, StoreIdentity.name(storeId).orElseThrow());
  }

  /** Returns the archives of all stores that have one. */
  public static List<Archive> all(BackupStore backupStore, ChangeCodec codec) throws IOException {
    return backupStore.names("").stream()
        .filter(name -> name.matches(PREFIX + "[0-9a-f]{8}"))
        .map(name -> new Archive(backupStore, codec, name.substring(PREFIX.length())))
        .toList();
  }

  ForkNote forkNote() {
    return new ForkNote(backupStore, store);
  }

  BackupStore folder() {
    return backupStore.folder(PREFIX + store);
  }

  static String chainName(long number) {
    return String.format(Locale.ROOT, "%08d", number);
  }

  Chain chain(long number) {
    return new Chain(number, folder().folder(chainName(number)), new ArchiveFormat(codec));
  }

  /** Returns the chains, oldest first. An empty archive has one empty chain. */
  List<Chain> chains() throws IOException {
    List<Chain> chains =
        folder().names("").stream()
            .filter(name -> name.matches("[0-9]{8}"))
            .map(name -> chain(Long.parseLong(name)))
            .toList();
    return chains.isEmpty() ? List.of(chain(1)) : chains;
  }

  /** Returns the store's full backups, oldest first. */
  List<BackupName> backups() throws IOException {
    return List.copyOf(backupSizes().keySet());
  }

  /** Returns the same backups with their sizes. */
  Map<BackupName, Long> backupSizes() throws IOException {
    Map<BackupName, Long> sizes = new TreeMap<>(BackupName.BY_AGE.thenComparing(BackupName::text));
    for (BackupStore.Stored file : backupStore.list()) {
      BackupName.parse(file.name())
          .filter(name -> name.store().equals(store))
          .ifPresent(name -> sizes.put(name, file.bytes()));
    }
    return sizes;
  }

  /** Returns the chain's backups whose positions can be read, oldest first. */
  List<BaseBackup> backups(Chain chain) throws IOException {
    return chain.backups(backups(), _ -> {});
  }
}
