package io.raftkv.client.cli.command.kv;

import static io.raftkv.client.cli.transport.EventServer.event;
import static io.raftkv.client.cli.transport.EventServer.put;
import static io.raftkv.client.cli.transport.EventServer.stream;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.EventServer;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.client.cli.transport.SseWatch;
import io.raftkv.client.cli.transport.StaleNotice;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the watch command, also with lost connections. */
final class WatchCommandTest {
  @TempDir private Path folder;

  private static final String OPEN = event("open", "4", "{\"revision\":4}");

  private static Ended watch(String servers, String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.add(arguments.contains("--json") ? 1 : 0, "watch");
    return Ended.of(Map.of("RAFTKV_SERVER", servers), arguments.toArray(String[]::new));
  }

  @Test
  void printsEachChangeOnOneLine() throws IOException {
    String gone = "{\"key\":\"a\\nb\",\"operation\":\"delete\",\"version\":0,\"revision\":6}";
    String binary =
        "{\"key\":\"c\",\"value_base64\":\"/w==\",\"operation\":\"put\",\"version\":1,\"revision\":7}";
    String ttl =
        "{\"key\":\"c\",\"value\":\"x\",\"operation\":\"ttl\",\"version\":1,\"revision\":8}";
    try (EventServer server =
        new EventServer(
            stream(
                OPEN,
                put("5", "a", "hello", 5),
                event("watch", "6", gone),
                event("progress", "6", "{\"revision\":6}"),
                event("watch", "7", binary),
                event("watch", "8", ttl)))) {
      assertEquals(
          new Ended(
              0,
              """
              PUT a (5 bytes) revision 5: hello
              DELETE a?b revision 6
              PUT c (1 bytes) revision 7
              TTL c (1 bytes) revision 8: x
              """,
              ""),
          watch(server.address(), "--count", "4", "--prefix", "a/b", "--operations", "put,delete"));
      assertEquals(List.of("/watch?prefix=a%2Fb&operations=put%2Cdelete"), server.requests());
      Ended json = watch(server.address(), "--json", "--count", "4");
      assertTrue(json.out().endsWith(gone + "\n" + binary + "\n" + ttl + "\n"), json.out());
    }
  }

  @Test
  void continuesAfterALostConnectionWithoutGapOrRepeat() throws IOException {
    try (EventServer one =
            new EventServer(
                stream(OPEN, put("5.1", "a", "1", 5), "event: watch\nid: 5\ndata: {\"key"),
                stream(put("6", "c", "3", 6)));
        EventServer two =
            new EventServer(
                new CannedServer.Reply(503, "{\"error\":\"draining\",\"code\":\"draining\"}"),
                stream(put("7", "d", "4", 7)))) {
      Ended ended = watch(one.address() + "," + two.address(), "--count", "3");
      assertEquals(0, ended.code(), ended.toString());
      assertEquals(
          """
          PUT a (1 bytes) revision 5: 1
          PUT c (1 bytes) revision 6: 3
          PUT d (1 bytes) revision 7: 4
          """,
          ended.out());
      assertTrue(ended.err().contains("was lost; continuing with the next server"), ended.err());
      String target = "/watch?prefix=&operations=";
      assertEquals(List.of(target, target + " after 5.1"), one.requests());
      assertEquals(List.of(target + " after 5.1", target + " after 6"), two.requests());
    }
  }

  /** The certificates of clients are often renewed within days. */
  @Test
  void readsTheTlsFilesAgainForEachConnection() throws IOException, InterruptedException {
    AtomicInteger reads = new AtomicInteger();
    try (EventServer server =
            new EventServer(
                stream(OPEN, put("5", "a", "1", 5)), stream(put("6", "b", "2", 6)), stream());
        HttpClient http = HttpClient.newHttpClient()) {
      Supplier<HttpClient> clients =
          () -> {
            if (reads.incrementAndGet() == 3) {
              throw new CliException(
                  CliException.USAGE, "the key does not fit the certificate yet");
            }
            return http;
          };
      HttpTransport calls =
          new HttpTransport(
              List.of(URI.create("http://" + server.address())),
              Duration.ofSeconds(10),
              Map.of(),
              new StaleNotice(_ -> {}),
              clients,
              () -> {});
      SseWatch.Reader untilB = (type, data) -> !data.path("key").asText().equals("b");
      new SseWatch(calls, "/watch", true, untilB, hint -> {}).run();
    }
    assertEquals(3, reads.get(), "one for the calls, and one for each connection");
  }

  @Test
  void watchesOneKey() throws IOException {
    try (EventServer server =
        new EventServer(stream(OPEN, put("5", "ab", "1", 5), put("6", "a", "2", 6)))) {
      assertEquals(
          new Ended(0, "PUT a (1 bytes) revision 6: 2\n", ""),
          watch(server.address(), "a", "--count", "1"));
    }
    assertEquals(CliException.USAGE, watch("127.0.0.1:1", "a", "--prefix", "b").code());
  }

  @Test
  void runsACommandForEachChange() throws IOException {
    String gone = "{\"key\":\"a\",\"operation\":\"delete\",\"version\":0,\"revision\":6}";
    Path file = folder.resolve("changes");
    String script =
        "echo \"$KVCLI_WATCH_OPERATION $KVCLI_WATCH_KEY $KVCLI_WATCH_REVISION\" \"$@\" >> \"$0\";"
            + " cat >> \"$0\"; test $KVCLI_WATCH_REVISION != 5";
    try (EventServer server =
        new EventServer(
            stream(OPEN, put("5", "$(touch x); b", "`1`;", 5), event("watch", "6", gone)))) {
      String[] command = {"--exec", "sh", "-c", script, file.toString(), "--count", "*"};
      assertEquals(
          new Ended(0, "", "PUT $(touch x); b: the command ended with exit code 1\n"),
          watch(server.address(), Stream.concat(Stream.of("--count", "2"), Stream.of(command))));
      assertEquals(
          "put $(touch x); b 5 --count *\n`1`;delete a 6 --count *\n", Files.readString(file));
      assertEquals(
          new Ended(1, "", "Error: PUT $(touch x); b: the command ended with exit code 1\n"),
          watch(server.address(), Stream.concat(Stream.of("--stop-on-error"), Stream.of(command))));
      Files.delete(file);
      Stream<String> json =
          Stream.of("--count", "2", "--json", "--exec", "sh", "-c", "cat >> $0", "" + file);
      assertEquals(0, watch(server.address(), json).code());
      assertTrue(Files.readString(file).endsWith("}\n" + gone + "\n"), Files.readString(file));
    }
  }

  private static Ended watch(String server, Stream<String> options) {
    return Ended.of(
        Map.of("RAFTKV_SERVER", server),
        Stream.concat(Stream.of("watch"), options).toArray(String[]::new));
  }

  @Test
  void refusesACommandThatCannotRun() {
    for (String program : List.of("no-such-program", "/no/such", folder.toString(), "")) {
      Ended ended = watch("127.0.0.1:1", "--exec", program);
      assertEquals(CliException.USAGE, ended.code(), ended.toString());
      assertTrue(ended.err().startsWith("Error: --exec"), ended.err());
    }
    assertTrue(watch("127.0.0.1:1", "--exec", "sh -c x").err().contains("do not quote"));
    assertEquals(CliException.USAGE, watch("127.0.0.1:1", "--exec").code());
    assertEquals(CliException.USAGE, watch("127.0.0.1:1", "--stop-on-error").code());
  }

  @Test
  void printsCurrentKeysFirst() throws IOException {
    try (EventServer server =
        new EventServer(
            stream(
                event("open", "", "{\"revision\":4}"),
                put("", "a", "1", 2),
                event("progress", "4", "{\"revision\":4}")),
            stream(put("5", "a", "2", 5)))) {
      Ended ended = watch(server.address(), "--initial", "--count", "2");
      assertEquals("PUT a (1 bytes) revision 2: 1\nPUT a (1 bytes) revision 5: 2\n", ended.out());
      String target = "/watch?prefix=&operations=&send_initial_value=true";
      assertEquals(List.of(target, target + " after 4"), server.requests());
    }
  }

  @ParameterizedTest
  @CsvSource({"400,1", "401,4", "403,4", "410,1", "503,1"})
  void endsIfTheServerRefusesTheWatch(int status, int code) throws IOException {
    try (EventServer server =
        new EventServer(
            new CannedServer.Reply(
                status, "{\"error\":\"not now\",\"code\":\"compacted\",\"oldest_revision\":9}"))) {
      String more = status == 410 ? "; the oldest possible start is --start-revision 9" : "";
      assertEquals(
          new Ended(code, "", "Error: not now" + more + "\n"),
          watch(server.address(), "--start-revision", "3"));
      assertEquals(List.of("/watch?prefix=&operations=&start_revision=3"), server.requests());
    }
  }

  @ParameterizedTest
  @CsvSource({"compacted,1", "unauthenticated,4", "forbidden,4"})
  void endsAfterAnErrorEvent(String code, int exit) throws IOException {
    String why = "{\"error\":\"it is so\",\"code\":\"" + code + "\"}";
    try (EventServer server =
        new EventServer(stream(OPEN, put("5", "a", "1", 5), event("error", "", why)))) {
      assertEquals(
          new Ended(exit, "PUT a (1 bytes) revision 5: 1\n", "Error: it is so\n"),
          watch(server.address()));
    }
  }

  @Test
  void reportsThatNoServerIsReachable() {
    Ended none = watch("127.0.0.1:1");
    assertEquals(CliException.UNREACHABLE, none.code(), none.toString());
    assertTrue(none.err().contains("is the server up?"), none.err());
  }

  @ParameterizedTest
  @CsvSource({"--count,0", "--count,-1", "--start-revision,-1"})
  void refusesInvalidNumbers(String option, String value) {
    assertEquals(CliException.USAGE, watch("127.0.0.1:1", option, value).code());
  }

  @Test
  void anInterruptEndsTheWatchSuccessfully() throws IOException {
    try (EventServer server = new EventServer(stream(OPEN, put("5", "a", "1", 5)))) {
      Thread.currentThread().interrupt(); // like Ctrl-C
      Ended ended = watch(server.address());
      assertEquals(0, ended.code(), ended.toString());
      assertTrue(!Thread.currentThread().isInterrupted());
    }
  }

  @Test
  void aKeyThatNoVariableHoldsIsPassedAsJson() throws IOException {
    try (EventServer server = new EventServer(stream(OPEN, put("5", "a\\u0000", "v", 5)))) {
      assertTrue(
          watch(server.address(), "--count=1", "--exec", "true").err().contains("use --json"));
      assertEquals(
          new Ended(0, "", ""),
          watch(server.address(), "--json", "--count=1", "--exec", "grep", "-q", "u0000"));
    }
  }
}
