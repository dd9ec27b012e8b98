package io.raftkv.adapters.raft.log;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.InOrder;

/** Entries that a killed process has left in the page cache reach the disk before Ratis starts. */
final class LogSyncTest {
  @Test
  void onlyTheOpenSegmentIsWrittenAgainAndSynced(@TempDir Path log) throws IOException {
    byte[] entries = new byte[100_000];
    new Random(1).nextBytes(entries);
    Files.createFile(log.resolve("log_0-9"));
    Path open = Files.write(log.resolve("log_inprogress_10"), entries);
    FileChannel real = FileChannel.open(open, READ, WRITE);
    FileChannel file = mock(FileChannel.class, delegatesTo(real));

    try (real;
        var channels = mockStatic(FileChannel.class)) {
      channels.when(() -> FileChannel.open(open, READ, WRITE)).thenReturn(file);
      LogSync.syncOpenSegment(log);
    }

    InOrder order = inOrder(file);
    order.verify(file).write(any(ByteBuffer.class), eq(0L));
    order.verify(file).write(any(ByteBuffer.class), eq(65_536L));
    order.verify(file).force(true);
    assertArrayEquals(entries, Files.readAllBytes(open));
  }
}
