package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.SyncedFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each file that Ratis creates, renames or removes is synced with its folder. Otherwise a power cut
 * could undo the change.
 */
final class FileNamesTest {
  @TempDir private Path folder;
  private final List<String> synced = new ArrayList<>();

  @BeforeEach
  void begin() {
    CodeInjectionForTesting.put(
        SyncedFiles.SYNCED,
        (parent, nobody, file) ->
            synced.add(
                folder.relativize((Path) file[0]) + (Files.exists((Path) file[0]) ? "" : "-")));
  }

  @AfterEach
  void end() {
    CodeInjectionForTesting.remove(SyncedFiles.SYNCED);
    CodeInjectionForTesting.remove(SyncedFiles.OPENED);
  }

  /** A member that joins gets its log long after its start, in a folder that may be open. */
  @Test
  void newFolderIsClosedToOtherUsers() throws IOException {
    Path log = folder.resolve("group");
    FileUtils.createDirectories(log);
    assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(log)));
  }

  /** Ratis replaces the file with its term and its vote in this way. */
  @Test
  void replacedFileIsSynced() throws IOException {
    File vote = folder.resolve("raft-meta").toFile();
    Files.writeString(vote.toPath(), "term=1");
    try (OutputStream out = new AtomicFileOutputStream(vote)) {
      out.write("term=2".getBytes(StandardCharsets.UTF_8));
    }
    assertEquals("term=2", Files.readString(vote.toPath()));
    assertEquals("raft-meta", synced.getLast());
  }

  /** An interrupt fails the write, and closes the file. */
  @Test
  void fileIsNotReplacedAfterAFailedWrite() throws IOException {
    File vote = folder.resolve("raft-meta").toFile();
    Files.writeString(vote.toPath(), "term=1");
    OutputStream out = new AtomicFileOutputStream(vote);
    Thread.currentThread().interrupt();
    assertThrows(IOException.class, () -> out.write("term=2".getBytes(StandardCharsets.UTF_8)));
    assertTrue(Thread.interrupted());

    assertThrows(IOException.class, out::close);

    assertEquals("term=1", Files.readString(vote.toPath()));
  }

  /**
   * The file stays open and can be synced, so only the failed write shows that it is incomplete.
   */
  @Test
  void fileIsNotReplacedOnAFullDisk() throws IOException {
    Path vote = Files.writeString(folder.resolve("raft-meta"), "term=1");
    when(mockedFile().write(any(ByteBuffer.class))).thenThrow(new IOException("No space left"));
    OutputStream out = new AtomicFileOutputStream(vote.toFile());
    assertThrows(IOException.class, () -> out.write('2'));

    assertThrows(IOException.class, out::close);

    assertEquals("term=1", Files.readString(vote));
    assertEquals(List.of("raft-meta.tmp", "raft-meta.tmp-"), synced);
  }

  @Test
  void truncationIsSynced() throws IOException {
    FileChannel channel = mockedFile();
    FileUtils.truncateFile(Files.write(folder.resolve("log_0-9"), new byte[10]).toFile(), 4);
    var order = inOrder(channel);
    order.verify(channel).truncate(4);
    order.verify(channel).force(true);
  }

  /** Returns the channel that Ratis gets in place of the files that it opens from now on. */
  @SuppressWarnings("unchecked") // injection points have no types
  private static FileChannel mockedFile() {
    FileChannel channel = mock();
    CodeInjectionForTesting.put(
        SyncedFiles.OPENED,
        (_, _, opened) -> {
          try {
            ((AtomicReference<FileChannel>) opened[0]).getAndSet(channel).close();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return true;
        });
    return channel;
  }

  @Test
  void newRenamedAndRemovedSegmentsAreSynced() throws IOException {
    File open = folder.resolve("log_inprogress_0").toFile();
    File closed = folder.resolve("log_0-9").toFile();
    FileUtils.newFileChannel(open, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
    FileUtils.newFileChannel(open, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
    FileUtils.move(open, closed);
    FileUtils.deleteFile(closed);
    assertEquals(List.of("log_inprogress_0", "log_0-9", "log_0-9-"), synced);
  }

  @Test
  void newFolderIsSyncedWithItsParents() throws IOException {
    FileUtils.createDirectories(folder.resolve("group/current").toFile());
    FileUtils.createDirectories(folder.resolve("group/current").toFile());
    assertEquals(List.of("group/current", "group"), synced);
    FileUtils.deleteFully(folder.resolve("group").toFile());
    assertEquals("group-", synced.getLast());
  }

  @Test
  void truncatedSegmentStaysShorter() throws IOException {
    Path segment = Files.write(folder.resolve("log_0-9"), new byte[10]);
    FileUtils.truncateFile(segment.toFile(), 4);
    assertEquals(4, Files.size(segment));
    try (FileChannel channel =
        FileUtils.newFileChannel(segment.toFile(), StandardOpenOption.READ)) {
      assertTrue(channel.isOpen());
    }
    assertEquals(List.of(), synced);
  }
}
