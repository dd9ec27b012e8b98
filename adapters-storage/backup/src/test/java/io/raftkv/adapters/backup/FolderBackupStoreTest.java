package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.testkit.backup.BackupStoreContract;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FolderBackupStoreTest extends BackupStoreContract {
  private static final String NAME = "raftkv-0a1b2c3d-20261217T192302Z-r12.rkv";

  @TempDir Path folder;

  @Override
  protected BackupStore create() {
    return new FolderBackupStore(folder);
  }

  @Test
  void doesNotCreateAMissingFolder() {
    BackupStore store = new FolderBackupStore(folder.resolve("unmounted"));
    assertThrows(NoSuchFileException.class, store::list);
    assertThrows(NoSuchFileException.class, () -> store.write(NAME, _ -> {}));
    assertTrue(Files.notExists(folder.resolve("unmounted")));
  }

  @Test
  void onlyTheOwnerMayReadABackup() throws IOException {
    create().write(NAME, out -> out.write(1));
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(NAME))));
  }

  @Test
  void ignoresLinksAndFolders() throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "s");
    Path store = Files.createDirectory(folder.resolve("place"));
    Files.createSymbolicLink(store.resolve(NAME), secret);
    Files.createSymbolicLink(store.resolve(NAME + ".part"), secret);
    Files.createDirectory(store.resolve("raftkv-0a1b2c3d-20261217T192303Z-r12.rkv"));
    BackupStore backups = new FolderBackupStore(store);
    assertEquals(List.of(), backups.list());
    assertThrows(FileNotFoundException.class, () -> backups.read(NAME).close());
    backups.write(NAME, out -> out.write('n')); // replaces the link instead of following it
    assertEquals("s", Files.readString(secret));
    assertEquals("n", Files.readString(store.resolve(NAME)));
  }

  @Test
  void refusesNamesThatLeadOutOfTheFolder() {
    for (String name : List.of("", ".", "..", "../secret", "/etc/passwd", "a/b")) {
      BackupStore store = create();
      assertThrows(FileNotFoundException.class, () -> store.read(name).close(), name);
      assertThrows(FileNotFoundException.class, () -> store.remove(name), name);
      assertThrows(FileNotFoundException.class, () -> store.write(name, _ -> {}), name);
    }
  }

  @Test
  void removesUnfinishedFilesOnceTheyAreOld() throws IOException {
    Path old = Files.writeString(folder.resolve(NAME + ".part"), "half");
    Path fresh = Files.writeString(folder.resolve(NAME + ".age.part"), "under way elsewhere");
    Files.setLastModifiedTime(old, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
    BackupStore store = create();
    assertEquals(List.of(), store.list());
    store.write("other", _ -> {});
    assertTrue(Files.notExists(old));
    assertTrue(Files.exists(fresh));
  }
}
