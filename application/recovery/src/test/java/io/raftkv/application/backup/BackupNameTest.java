package io.raftkv.application.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.backup.port.BackupFormat.Encryption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BackupNameTest {
  @Test
  void parsesItsOwnText() {
    BackupName name =
        new BackupName(
            "0a1b2c3d",
            Instant.parse("2026-12-17T19:23:02.9Z"),
            12_345,
            "7f3a",
            true,
            Encryption.AGE);
    assertEquals("raftkv-0a1b2c3d-20261217T192302Z-r12345-7f3a.rkv.age", name.text());
    assertEquals(Optional.of(name), BackupName.parse(name.text()));
    assertEquals(Instant.parse("2026-12-17T19:23:02Z"), name.takenAt());
    BackupName plain = new BackupName("0a1b2c3d", name.takenAt(), 0, "", true, Encryption.NONE);
    assertEquals(Optional.of(plain), BackupName.parse("raftkv-0a1b2c3d-20261217T192302Z-r0.rkv"));
  }

  @Test
  void aBackupWithoutAQuorumHasItInItsName() {
    BackupName name =
        new BackupName(
            "0a1b2c3d", Instant.parse("2026-12-17T19:23:02Z"), 5, "7f3a", false, Encryption.AGE);
    assertEquals("raftkv-0a1b2c3d-20261217T192302Z-r5-7f3a-noquorum.rkv.age", name.text());
    assertEquals(Optional.of(name), BackupName.parse(name.text()));
  }

  @Test
  void rejectsOtherNames() {
    for (String other :
        List.of(
            "",
            "raftkv-12.rkv",
            "../raftkv-0a1b2c3d-20261217T192302Z-r0.rkv",
            "raftkv-0a1b2c3d-20261217T192302Z-r0.rkv.part",
            "raftkv-0a1b2c3d-20261317T192302Z-r0.rkv",
            "raftkv-0a1b2c3d-20261217T192302Z-r.rkv",
            "raftkv-0a1b2c3d-20261217T192302Z-r9999999999999999999.rkv",
            "raftkv-0A1B2C3D-20261217T192302Z-r0.rkv",
            "raftkv-0a1b2c3d-20261217T192302Z-r0-7f3.rkv",
            "raftkv-0a1b2c3d-20261217T192302Z-r0-.rkv",
            "raftkv-0a1b2c3d-20261217T192302Z-r0.rkv\n")) {
      assertEquals(Optional.empty(), BackupName.parse(other), other);
    }
    assertThrows(
        IllegalArgumentException.class,
        () -> new BackupName("x", Instant.EPOCH, 0, "", true, Encryption.NONE));
    assertThrows(
        IllegalArgumentException.class,
        () -> new BackupName("0a1b2c3d", Instant.EPOCH, 0, "/", true, Encryption.NONE));
  }

  @Test
  void aLaterBackupWithLessInItContradictsAnEarlierOne() {
    BackupName first = new BackupName("0a1b2c3d", Instant.EPOCH, 7, "", true, Encryption.NONE);
    Instant soon = Instant.EPOCH.plus(BackupName.CLOCKS_APART);
    assertFalse(new BackupName("0a1b2c3d", soon, 6, "", true, Encryption.NONE).contradicts(first));
    BackupName less = new BackupName("0a1b2c3d", soon.plusSeconds(1), 6, "", true, Encryption.NONE);
    assertTrue(less.contradicts(first));
    assertFalse(first.contradicts(less));
    assertFalse(
        new BackupName("0a1b2c3d", less.takenAt(), 7, "", true, Encryption.NONE)
            .contradicts(first));
  }
}
