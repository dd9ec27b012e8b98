package io.raftkv.client.cli.command.kv;

import static io.raftkv.client.cli.transport.EventServer.event;
import static io.raftkv.client.cli.transport.EventServer.put;
import static io.raftkv.client.cli.transport.EventServer.stream;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import io.raftkv.client.cli.transport.EventServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of {@code watch --to-file}. */
final class WatchToFileTest {
  private static final String OPEN = event("open", "", "{\"revision\":4}");
  private static final String CURRENT = event("progress", "4", "{\"revision\":4}");
  private static final String DELETE =
      event("watch", "6", "{\"key\":\"k\",\"operation\":\"delete\",\"revision\":6}");
  private static final String END = event("error", "", "{\"code\":\"forbidden\"}");

  @TempDir private Path folder;

  private Path file() {
    return folder.resolve("app.conf");
  }

  /** Runs a watch. An at sign in the options and the output stands for the folder. */
  private Ended watch(String options, Reply... replies) throws IOException {
    try (EventServer server = new EventServer(replies)) {
      Stream<String> words = Stream.of(("watch " + options).split(" "));
      Ended ended =
          Ended.of(
              Map.of("RAFTKV_SERVER", server.address()),
              words.map(word -> word.replace("@", folder + "/")).toArray(String[]::new));
      return new Ended(ended.code(), ended.out().replace(folder + "/", "@"), ended.err());
    }
  }

  private String mode() throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file()));
  }

  @Test
  void replacesTheFileBehindALinkAndKeepsItsMode() throws IOException {
    Files.writeString(file(), "old");
    Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("r--r-----"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("app.conf"));
    Reply changes = stream(OPEN, put("", "k", "new", 3), put("", "k2", "other", 4), DELETE);
    try (InputStream reader = Files.newInputStream(file())) {
      Ended ended = watch("k --to-file @link --count 2", changes);
      assertEquals("Wrote 3 bytes to @link at revision 3\n", ended.out(), ended.err());
      assertEquals('o', reader.read());
    }
    assertEquals("new", Files.readString(file()));
    assertEquals("r--r-----", mode());
    assertTrue(Files.isSymbolicLink(link));
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(file(), link), files.sorted().toList());
    }
  }

  @Test
  void aNewFileIsPrivateUnlessItsModeIsGiven() throws IOException {
    Reply changes = stream(OPEN, put("", "k", "v", 3));
    assertEquals(0, watch("k --to-file @app.conf --count 1", changes).code());
    assertEquals("rw-------", mode());
    assertEquals(0, watch("k --to-file @app.conf --count 1 --mode 0654", changes).code());
    assertEquals("rw-r-xr--", mode());
  }

  @Test
  void theCommandRunsAfterEachChangeOfTheFile() throws IOException {
    Files.writeString(file(), "a");
    Files.writeString(folder.resolve("reload"), "cat \"$1\" >>\"$1.seen\"");
    Reply changes =
        stream(OPEN, put("", "k", "a", 3), put("5", "k", "b", 5), DELETE, put("7", "k", "c", 7));
    Ended ended = watch("k --to-file @app.conf --count 4 --exec sh @reload @app.conf", changes);
    assertEquals(0, ended.code(), ended.toString());
    assertEquals("bc", Files.readString(folder.resolve("app.conf.seen")));
  }

  @Test
  void removesTheFileOnlyOnRequest() throws IOException {
    Files.writeString(file(), "a");
    Reply absent = stream(OPEN, CURRENT, END);
    assertTrue(watch("k --to-file @app.conf", absent).err().contains("does not exist"));
    String removing = "k --to-file @app.conf --remove-on-delete";
    assertEquals("", watch(removing, stream(OPEN, put("", "k", "a", 3), CURRENT, END)).out());
    assertEquals("Removed @app.conf at revision 4\n", watch(removing, absent).out());
    assertEquals(
        """
        {"file":"@app.conf","action":"written","key":"k","revision":3}
        {"file":"@app.conf","action":"removed","key":"k","revision":6}
        """,
        watch(removing + " --json", stream(OPEN, put("", "k", "a", 3), DELETE, END)).out());
    assertFalse(Files.exists(file()));
  }

  @Test
  void outlastsAProxyWithoutServerAndALostHistory() throws IOException {
    Ended ended =
        watch(
            "k --to-file @app.conf --count 2",
            stream(OPEN, put("", "k", "a", 3), CURRENT),
            new Reply(404, "404 page not found"),
            new Reply(410, "{\"code\":\"compacted\"}"),
            stream(OPEN, put("", "k", "b", 9)));
    assertEquals(0, ended.code(), ended.toString());
    assertEquals("b", Files.readString(file()));
  }

  @ParameterizedTest
  @CsvSource({
    "--prefix k --to-file @f, needs a KEY",
    "k --operations put --to-file @f, takes no",
    "k --remove-on-delete, need --to-file",
    "k --to-file @f --mode 999, octal digits",
    "k --to-file @, is a folder",
    "k --to-file @missing/f, no such file or folder"
  })
  void refusesBadOptions(String options, String message) throws IOException {
    Ended ended = watch(options, stream(END));
    assertEquals(CliException.USAGE, ended.code());
    assertTrue(ended.err().contains(message), ended.err());
  }
}
