package io.raftkv.adapters.raft.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.MissingKeyException;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rewriting of Ratis's log against segments that are built byte by byte. */
final class LogRewriteTest {
  private static final InvertingCipher FIRST = new InvertingCipher(1, true);
  private static final InvertingCipher SECOND = new InvertingCipher(2, true);

  @TempDir Path group;

  private Path folder() throws IOException {
    return Files.createDirectories(group.resolve("current"));
  }

  private static LogBytes entries(long first, InvertingCipher cipher) {
    byte[] batch = new byte[300];
    Arrays.fill(batch, (byte) 1);
    byte[] stored = cipher.encrypt(ByteBuffer.wrap(batch)).array();
    return LogBytes.segment()
        .configuration(1, first)
        .batch(1, first + 1, stored)
        .batch(1, first + 2, stored);
  }

  @Test
  void allSegmentsGetTheCurrentKey() throws Exception {
    Path closed =
        Files.write(folder().resolve("log_0-2"), entries(0, InvertingCipher.NONE).bytes());
    Path open =
        Files.write(folder().resolve("log_inprogress_3"), entries(3, FIRST).zeros(99).bytes());
    for (InvertingCipher cipher : List.of(SECOND, new InvertingCipher(2, false))) {
      assertEquals(List.of(), new LogRewrite(folder(), cipher).run());
      assertArrayEquals(entries(0, cipher).bytes(), Files.readAllBytes(closed));
      assertArrayEquals(entries(3, cipher).bytes(), Files.readAllBytes(open));
    }
  }

  @Test
  void aTornEndStaysForTheStartToCut() throws Exception {
    byte[] torn = entries(0, InvertingCipher.NONE).bytes();
    Files.write(folder().resolve("log_inprogress_0"), Arrays.copyOf(torn, torn.length - 9));
    assertEquals(List.of(), new LogRewrite(folder(), FIRST).run());
    var log = assertInstanceOf(LogScan.Result.Sound.class, new LogScan(folder()).run());
    assertEquals(1, log.last());
    assertNotNull(log.torn());
  }

  @Test
  void aDamagedSegmentStaysAsItIs() throws Exception {
    byte[] bad = entries(0, InvertingCipher.NONE).bytes();
    bad[100] ^= 1;
    Path file = Files.write(folder().resolve("log_0-2"), bad);
    List<String> left = new LogRewrite(folder(), FIRST).run();
    assertTrue(left.getFirst().startsWith(file + " is damaged at offset"), left::toString);
    assertArrayEquals(bad, Files.readAllBytes(file));
  }

  @Test
  void aMissingKeyIsNoDamage() throws IOException {
    Path file = Files.write(folder().resolve("log_0-2"), entries(0, SECOND).bytes());
    String message =
        String.valueOf(
            assertThrows(MissingKeyException.class, new LogRewrite(folder(), FIRST)::run)
                .getMessage());
    assertTrue(message.startsWith("entry 1 in " + file + " is encrypted with key 2"), message);
    assertArrayEquals(entries(0, SECOND).bytes(), Files.readAllBytes(file));
  }
}
