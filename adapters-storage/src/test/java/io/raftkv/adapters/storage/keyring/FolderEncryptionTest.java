package io.raftkv.adapters.storage.keyring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKey;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.adapters.storage.recovery.StartPreview;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.segment.SegmentRewrite;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.wal.SampleLog;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.MissingKeyException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.testkit.keys.MemoryMasterKeys;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Switches the encryption of a data folder on and off and rotates its key, on a simulated disk. */
@SuppressWarnings("ByteBufferBackingArray") // each buffer here wraps a whole array
final class FolderEncryptionTest {
  private static final List<String> FOLDERS = List.of("keyring", "snapshots", "wal");
  private static final String INTACT = "; it is not damaged, and nothing was changed: ";

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final MemoryMasterKeys masters = new MemoryMasterKeys();
  private SampleLog.Start expected = new SampleLog.Start.Refused("not filled");

  private record SimulatedFiles(SimulatedDisk disk) implements NodeFiles {
    @Override
    public String describe() {
      return "data";
    }

    @Override
    public boolean hasKeyring() {
      return !disk.contents("keyring").isEmpty();
    }

    @Override
    public Folder keyring() {
      return disk.folder("keyring");
    }

    @Override
    public @Nullable Closeable lock() throws IOException {
      return disk.folder("wal").tryLock("LOCK");
    }

    @Override
    public @Nullable String startRejectionReason(DataKeys keys)
        throws IOException, UnreadableBytesException {
      disk.keys(keys);
      return StartPreview.ofStandalone(
          disk.folder("wal"), new SnapshotFolder(disk.folder("snapshots")));
    }

    @Override
    public List<String> rewrite(DataKeys keys) throws IOException, UnreadableBytesException {
      disk.keys(keys);
      return GroupRewrite.run(disk.folder("wal"), disk.folder("snapshots"));
    }
  }

  @BeforeEach
  void fill() throws IOException {
    SampleLog.fill(disk);
    expected = assertInstanceOf(SampleLog.Start.Started.class, SampleLog.start(disk));
  }

  private FolderEncryption encryption(@Nullable MasterKeys with, boolean enabled) {
    return new FolderEncryption(new SimulatedFiles(disk), with, enabled);
  }

  /** Runs a start as a server does. */
  private SampleLog.Start start(FolderEncryption encryption) throws IOException {
    String refusal = encryption.prepare(_ -> null);
    if (refusal != null) {
      return new SampleLog.Start.Refused(refusal);
    }
    disk.keys(encryption.keys());
    SampleLog.Start start = SampleLog.start(disk);
    if (start instanceof SampleLog.Start.Started) {
      encryption.started();
    }
    return start;
  }

  private FolderEncryption started(@Nullable MasterKeys with, boolean enabled) throws IOException {
    FolderEncryption encryption = encryption(with, enabled);
    assertEquals(expected, start(encryption));
    return encryption;
  }

  private String refusal(@Nullable MasterKeys with, boolean enabled) throws IOException {
    Map<String, ByteBuffer> before = files();
    String reason =
        assertInstanceOf(SampleLog.Start.Refused.class, start(encryption(with, enabled))).reason();
    assertEquals(before, files(), reason);
    return reason;
  }

  private Map<String, ByteBuffer> files() {
    Map<String, ByteBuffer> files = new TreeMap<>();
    for (String folder : FOLDERS) {
      disk.contents(folder)
          .forEach((name, bytes) -> files.put(folder + "/" + name, ByteBuffer.wrap(bytes)));
    }
    return files;
  }

  private void restore(Map<String, ByteBuffer> files) {
    for (String folder : FOLDERS) {
      Map<String, byte[]> own = new TreeMap<>();
      files.forEach(
          (path, bytes) -> {
            if (path.startsWith(folder + "/")) {
              own.put(path.substring(folder.length() + 1), bytes.array().clone());
            }
          });
      disk.replace(folder, own);
    }
  }

  /** Returns the files in which a value can be read. Values consist of one repeated byte. */
  private List<String> readable() {
    return files().entrySet().stream()
        .filter(file -> hasValue(file.getValue().array()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean hasValue(byte[] bytes) {
    int run = 0;
    for (int at = 1; at < bytes.length && run < 16; at++) {
      run = bytes[at] != 0 && bytes[at] == bytes[at - 1] ? run + 1 : 0;
    }
    return run == 16;
  }

  private long dataKeys() {
    byte[] keyring = Objects.requireNonNull(disk.contents("keyring").get("data-keys"));
    return new String(keyring, StandardCharsets.US_ASCII).lines().count() - 3;
  }

  private String lastFile(String part) {
    return files().keySet().stream().filter(name -> name.contains(part)).toList().getLast();
  }

  private byte[] bytes(Map<String, ByteBuffer> files, String path) {
    return Objects.requireNonNull(files.get(path)).array();
  }

  @Test
  void oneStartEncryptsAllFilesAndAnotherDecryptsThem() throws IOException {
    List<String> plain = readable();
    assertTrue(plain.size() > 4, plain::toString);
    assertEquals(
        new FolderEncryption.Status(masters.currentName(), true), started(masters, true).status());
    assertEquals(List.of(), readable());
    Map<String, ByteBuffer> encrypted = files();
    var _ = started(masters, true);
    assertEquals(encrypted, files());
    assertNull(started(masters, false).status());
    assertEquals(plain, readable());
    assertEquals(Map.of(), disk.contents("keyring"));
    var _ = started(null, false);
  }

  @Test
  void aRotationNeedsNoRestartAndTheNextStartForgetsTheOldDataKey() throws Exception {
    FolderEncryption running = started(masters, true);
    ByteBuffer before = running.keys().encrypt(ByteBuffer.allocate(3));
    running.followMasterKey();
    assertTrue(running.keys().isCurrent(before));
    masters.rotate();
    running.followMasterKey();
    assertEquals(new FolderEncryption.Status(masters.currentName(), false), running.status());
    assertFalse(running.keys().isCurrent(before));
    assertEquals(2, dataKeys());
    masters.forgetOldKeys();
    var _ = started(masters, true);
    assertEquals(1, dataKeys());
    FolderEncryption later = started(masters, true);
    assertThrows(UnreadableBytesException.class, () -> later.keys().decrypt(before));
  }

  @Test
  void aStartThatFailsItsConditionNeitherEncryptsNorRotatesNorDecrypts() throws IOException {
    assertRefusedByItsCondition(true);
    var _ = started(masters, true);
    assertNull(encryption(masters, true).prepare(_ -> "not asked, since no file has to change"));
    assertRefusedByItsCondition(false);
    masters.rotate();
    assertRefusedByItsCondition(true);
  }

  private void assertRefusedByItsCondition(boolean enabled) throws IOException {
    Map<String, ByteBuffer> before = files();
    assertEquals("of another", encryption(masters, enabled).prepare(_ -> "of another"));
    assertEquals(before, files());
  }

  @Test
  void aFailedRotationKeepsTheKeyThatIsOnDisk() throws IOException {
    FolderEncryption running = started(masters, true);
    ByteBuffer before = running.keys().encrypt(ByteBuffer.allocate(3));
    masters.rotate();
    masters.fail(true);
    assertThrows(IOException.class, running::followMasterKey);
    masters.fail(false);
    disk.capacity(disk.usedBytes());
    assertThrows(IOException.class, running::followMasterKey);
    assertTrue(running.keys().isCurrent(before));
    disk.capacity(Long.MAX_VALUE);
    running.followMasterKey();
    assertFalse(running.keys().isCurrent(before));
  }

  @Test
  void aKeyThatOnlyEncryptsIsNeverReliedOn() throws IOException {
    masters.refuseUnwraps(1);
    assertTrue(refusal(masters, true).contains(" refuses to decrypt); repair that"));
    FolderEncryption running = started(masters, true);
    Map<String, ByteBuffer> before = files();
    masters.refuseUnwraps(Integer.MAX_VALUE);
    assertThrows(IOException.class, running::followMasterKey);
    masters.rotate();
    assertThrows(IOException.class, running::followMasterKey);
    assertEquals(before, files());
    assertThrows(
        IOException.class, () -> running.keys().encryptBackup(OutputStream.nullOutputStream()));
  }

  @Test
  void aKeyThatIsReplacedUnderItsNameIsReportedAndWrapsAllDataKeysAgain() throws Exception {
    FolderEncryption running = started(masters, true);
    masters.rotate();
    running.followMasterKey();
    InputStream earlier = backup(running);
    masters.replaceCurrentKey();
    String report = assertThrows(IOException.class, running::followMasterKey).toString();
    assertTrue(report.contains("another key has taken the name " + masters.currentName()), report);
    running.followMasterKey();
    assertEquals(2, dataKeys());
    var _ = started(masters, true);
    assertThrows(
        MissingKeyException.class, () -> new DataKeys(masters).decrypt(earlier, "earlier"));
    assertEquals(7, new DataKeys(masters).decrypt(backup(running), "new").read());
  }

  private static InputStream backup(FolderEncryption of) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = of.keys().encryptBackup(bytes)) {
      out.write(7);
    }
    return new ByteArrayInputStream(bytes.toByteArray());
  }

  /** A change of the encryption. */
  enum Change {
    ON,
    ROTATION,
    OFF
  }

  /** The operator either goes on with the change after the power loss, or takes it back. */
  @ParameterizedTest
  @EnumSource(Change.class)
  void aPowerLossAtAnyMomentLosesNothing(Change change) throws IOException {
    if (change != Change.ON) {
      var _ = started(masters, true);
      masters.rotate();
    }
    Map<String, ByteBuffer> before = files();
    boolean enabled = change != Change.OFF;
    int operations = 0;
    for (boolean interrupted = true; interrupted; operations++) {
      for (boolean thenEnabled : new boolean[] {true, false}) {
        restore(before);
        disk.failPowerAfter(operations);
        try {
          var _ = start(encryption(masters, enabled));
        } catch (IOException e) {
          assertTrue(disk.isOff(), e::toString);
        }
        interrupted = disk.isOff();
        disk.losePowerAndReturn();
        var _ = started(masters, thenEnabled);
        disk.losePowerAndReturn();
        assertEquals(thenEnabled, readable().isEmpty(), "after " + operations);
        var _ = started(thenEnabled ? masters : null, thenEnabled);
      }
    }
    assertTrue(operations > 50, "only " + operations + " operations");
  }

  @ParameterizedTest
  @EnumSource(Change.class)
  void aFileThatTheDiskStoresWronglyReplacesNoSoundOne(Change change) throws IOException {
    if (change != Change.ON) {
      var _ = started(masters, true);
      masters.rotate();
    }
    Map<String, ByteBuffer> sound = files();
    int writes = 0;
    for (boolean isDamaged = true; isDamaged; writes++) {
      restore(sound);
      disk.damageWriteAfter(writes);
      try {
        var _ = encryption(masters, change != Change.OFF).prepare(_ -> null);
      } catch (IOException noticed) {
        // The next start must still find everything.
      }
      isDamaged = !disk.willDamageWrite();
      disk.damageWriteAfter(-1);
      var _ = started(masters, true);
      assertTrue(files().keySet().stream().noneMatch(name -> name.endsWith(".bad")), "" + writes);
    }
    assertTrue(writes > 5, "only " + writes + " writes");
  }

  @ParameterizedTest
  @EnumSource(Change.class)
  void aStartWithMissingOrDamagedFilesLosesNothingOrChangesNothing(Change change)
      throws IOException {
    if (change != Change.ON) {
      var _ = started(masters, true);
      masters.rotate();
    }
    Map<String, ByteBuffer> sound = files();
    List<String> names =
        sound.keySet().stream().filter(name -> name.matches(".*\\.(log|rkv|copy)")).toList();
    int refusals = 0;
    for (int seed = 0; seed < 40; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Map<String, ByteBuffer> broken = new TreeMap<>(sound);
      broken.put("snapshots/values-00000000000000000001.val", ByteBuffer.allocate(100));
      for (int i = 0; i <= seed % 3; i++) {
        String name = names.get(random.nextInt(names.size()));
        byte[] bytes = bytes(sound, name).clone();
        int at = random.nextInt(bytes.length);
        bytes[at] ^= 1;
        switch (random.nextInt(3)) {
          case 0 -> broken.remove(name);
          case 1 -> broken.put(name, ByteBuffer.wrap(Arrays.copyOf(bytes, at)));
          default -> broken.put(name, ByteBuffer.wrap(bytes));
        }
      }
      restore(broken);
      SampleLog.Start start = start(encryption(masters, change != Change.OFF));
      if (start instanceof SampleLog.Start.Refused) {
        refusals++;
        assertEquals(broken, files(), "seed " + seed);
      } else {
        assertEquals(expected, start, "seed " + seed);
      }
    }
    assertTrue(refusals > 5 && refusals < 35, refusals + " refusals");
  }

  @Test
  void aFullDiskOnlyPostponesTheRewrite() throws IOException {
    disk.capacity(disk.usedBytes() + 1_000);
    assertFalse(Objects.requireNonNull(started(masters, true).status()).complete());
    assertNotEquals(List.of(), readable());
    disk.capacity(Long.MAX_VALUE);
    var _ = started(masters, true);
    assertEquals(List.of(), readable());
  }

  @Test
  void aMissingKeyIsNamed() throws IOException {
    var _ = started(masters, true);
    String accesses = "data is encrypted with the master key " + masters.currentName();
    assertEquals(
        accesses + ", and no key was given" + INTACT + "name that key in encryption.key",
        refusal(null, false));
    MemoryMasterKeys other = new MemoryMasterKeys();
    assertEquals(
        accesses
            + ", which is not in "
            + other.describe()
            + INTACT
            + "add that key to encryption.key",
        refusal(other, true));
    masters.fail(true);
    assertEquals(
        "%s, which cannot be used (%s is not reachable)%srepair that"
            .formatted(accesses, masters.describe(), INTACT),
        refusal(masters, true));
  }

  @Test
  void aLostKeyringIsNeitherReplacedNorTakenForDamage() throws IOException {
    var _ = started(masters, true);
    disk.replace("keyring", Map.of());
    for (String reason : List.of(refusal(masters, true), refusal(null, false))) {
      assertTrue(
          reason.matches(
              "snapshots/\\S+ is encrypted with the data key [0-9a-f]{16}, which is in no keyring"
                  + " here"
                  + INTACT
                  + ".*"),
          reason);
    }
  }

  @Test
  void eitherFileOfTheKeyringRepairsTheOther() throws IOException {
    var _ = started(masters, true);
    Map<String, ByteBuffer> good = files();
    for (String name : KeyringFiles.NAMES) {
      for (int at = 0; at < bytes(good, "keyring/" + name).length; at++) {
        restore(good);
        Map<String, ByteBuffer> bad = files();
        bytes(bad, "keyring/" + name)[at] ^= 0x10;
        restore(bad);
        assertNull(encryption(masters, true).prepare(_ -> null));
        assertEquals(good, files(), name + " at " + at);
      }
    }
    disk.replace("keyring", Map.of("data-keys", new byte[3]));
    assertEquals(
        "keyring/data-keys is corrupt: its checksum does not match, and keyring/data-keys.copy is"
            + " missing; no data can be read without them",
        assertThrows(IOException.class, () -> encryption(masters, true).prepare(_ -> null))
            .getMessage());
  }

  @Test
  void damageIsNamedAsDamageAndKeepsTheKeys() throws IOException {
    var _ = started(masters, true);
    Map<String, ByteBuffer> good = files();
    Map<String, ByteBuffer> bad = files();
    String segment = lastFile("wal-");
    bytes(bad, segment)[100] ^= 1;
    restore(bad);
    assertTrue(
        refusal(masters, true).startsWith(segment + " is corrupt at offset 32: the checksum"));
    assertInstanceOf(SampleLog.Start.Refused.class, start(encryption(masters, false)));
    assertEquals(1, dataKeys());
    Map<String, ByteBuffer> repaired = files();
    repaired.put(segment, good.get(segment));
    restore(repaired);
    var _ = started(masters, false);
  }

  @Test
  void aRewriteReportsATornTailAndCutsItOff() throws Exception {
    Map<String, ByteBuffer> torn = files();
    byte[] segment = bytes(torn, lastFile("wal-"));
    Arrays.fill(segment, segment.length - 100, segment.length - 60, (byte) 7);
    restore(torn);
    disk.keys().use(DataKey.random());
    Folder log = disk.folder("wal");
    SegmentFile last = SegmentFile.list(log).getLast();
    SegmentRewrite.Result result = SegmentRewrite.run(log, last, true, SampleLog.ENTRIES);
    assertTrue(assertInstanceOf(SegmentRewrite.Result.Done.class, result).cutBytes() >= 40);
    assertEquals(new SegmentRewrite.Result.Done(0), SegmentRewrite.run(log, last, true, 0));
    assertEquals(expected, SampleLog.start(disk));
  }

  @Test
  void aFolderInUseIsLeftAlone() throws IOException {
    try (Closeable _ = disk.folder("wal").tryLock("LOCK")) {
      assertEquals(
          "data is in use by another process; stop that one first", refusal(masters, true));
    }
  }
}
