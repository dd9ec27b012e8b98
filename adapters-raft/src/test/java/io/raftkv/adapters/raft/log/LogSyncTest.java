package io.raftkv.adapters.raft.log;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.verify;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries that a killed process has left in the page cache reach the disk before Ratis starts. */
final class LogSyncTest {
  @Test
  void onlyTheOpenSegmentIsSynced(@TempDir Path log) throws IOException {
    Files.createFile(log.resolve("log_0-9"));
    Path open = Files.createFile(log.resolve("log_inprogress_10"));
    FileChannel file = mock(FileChannel.class);
    try (var channels = mockStatic(FileChannel.class)) {
      channels.when(() -> FileChannel.open(open, StandardOpenOption.READ)).thenReturn(file);
      LogSync.syncOpenSegment(log);
    }
    verify(file).force(true);
  }
}
