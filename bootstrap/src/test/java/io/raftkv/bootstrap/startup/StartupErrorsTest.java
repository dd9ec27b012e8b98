package io.raftkv.bootstrap.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.offline.IoErrors;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StartupErrorsTest {
  @TempDir Path folder;

  @Test
  void aFolderWithoutPermissionIsReportedWithARemedy() {
    assertEquals(
        "the data folder /d cannot be used: permission denied: /d/wal; let the user that runs the"
            + " server read and write there, or choose another --storage.data-dir",
        StartupErrors.storing(new AccessDeniedException("/d/wal"), Path.of("/d")));
  }

  @ParameterizedTest
  @CsvSource({
    "Address already in use, another process listens there: stop it",
    "Permission denied, a port below 1024 needs a special permission",
    "Cannot assign requested address, no interface of this machine has that address",
    "the host name is not known, choose another --server.http-addr",
  })
  void anUnusableAddressIsReportedWithARemedy(String reason, String advice) {
    String line =
        StartupErrors.listening(
            new IOException("cannot listen on h:80: " + reason),
            "choose another --server.http-addr");
    assertTrue(line.startsWith("cannot listen on h:80: " + reason + "; " + advice), line);
    assertTrue(line.endsWith("choose another --server.http-addr"), line);
  }

  @Test
  void anOutOfMemoryMessageHasTheSizesOfHeapAndData() throws IOException {
    Files.createDirectories(folder.resolve("wal"));
    Files.write(folder.resolve("wal/1.log"), new byte[3 << 20]);
    String line = StartupErrors.of(new OutOfMemoryError("Java heap space"), folder);
    assertTrue(line.startsWith("out of memory (Java heap space): the heap may grow to "), line);
    assertTrue(line.contains(folder + " take 3 MiB on disk; set a larger heap by -Xmx"), line);
    assertTrue(
        StartupErrors.of(new OutOfMemoryError("Java heap space"), folder.resolve("none"))
            .contains("take some space"));
    assertTrue(
        StartupErrors.of(new OutOfMemoryError("unable to create native thread: x"), folder)
            .contains("ulimit -u"));
  }

  @Test
  void theRemedyFitsTheFolderAndTheError() {
    Path data = Path.of("/d");
    String ofLog = StartupErrors.storing(new AccessDeniedException("/l"), data, Path.of("/l/raft"));
    assertTrue(
        ofLog.startsWith("the folder of the Raft log /l/raft") && ofLog.endsWith("raft-dir"),
        ofLog);
    String ofData = StartupErrors.storing(new AccessDeniedException("/d/wal"), data, Path.of("/l"));
    assertTrue(ofData.endsWith("--storage.data-dir"), ofData);
    IOException damage = new IOException("/d/member.properties is damaged: it names no format");
    String wrapped = StartupErrors.of(new CompletionException(damage), data);
    assertTrue(wrapped.contains("no format; put the file back from a copy"), wrapped);
  }

  @Test
  void aMissingLibraryIsReported() {
    assertTrue(
        StartupErrors.of(new NoClassDefFoundError("org/xnio/Xnio"), folder)
            .startsWith("a library is missing or of another version"));
  }

  @Test
  void pathsBecomeAbsoluteAndKeepTheirLinks() {
    assertEquals(Path.of("/a/b"), IoErrors.absolute(Path.of("/a/./b")));
    assertEquals(Path.of("/a/../b"), IoErrors.absolute(Path.of("/a/../b")));
    assertTrue(IoErrors.absolute(Path.of("./data")).isAbsolute());
  }
}
