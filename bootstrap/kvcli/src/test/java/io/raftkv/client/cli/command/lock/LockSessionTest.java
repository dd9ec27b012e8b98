package io.raftkv.client.cli.command.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of lock and elect under lost leases and outages, and of the list of locks. */
@Timeout(60)
@Isolated // kvcli lock takes all new child processes of the JVM for those of its command
final class LockSessionTest {
  private static final Reply RESTARTS = refusal(503, "shutting_down");

  private final AtomicInteger leases = new AtomicInteger();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile String remaining = "1h";
  private volatile long firstLeaseRenewedMillis;

  @TempDir private Path folder;

  private static Reply refusal(int status, String code) {
    return new Reply(status, "{\"error\":\"%s\",\"code\":\"%s\"}".formatted(code, code));
  }

  /** Answers as a server whose lock is free. The token is the number of the lease. */
  private Reply grant(String request) {
    int lease = request.startsWith("POST /leases ") ? leases.incrementAndGet() : leases.get();
    if (lease == 1 && request.startsWith("POST /leases")) {
      firstLeaseRenewedMillis = System.currentTimeMillis();
    }
    return Reply.ok(
        "{\"id\":\"%d\",\"remaining\":\"%s\",\"key\":\"job/%d\",\"token\":%d,\"holder\":{\"token\":%d}}"
            .formatted(lease, remaining, lease, lease, lease));
  }

  /** Runs kvcli against a server that grants each request for which there is no other response. */
  private Ended run(Function<String, @Nullable Reply> replies, String... arguments)
      throws IOException {
    try (CannedServer server =
        CannedServer.responding(
            request -> {
              requests.add(request.strip());
              Reply reply = replies.apply(request);
              return reply == null ? grant(request) : reply;
            })) {
      return Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments);
    }
  }

  private List<String> sent(String start) {
    return requests.stream().filter(request -> request.startsWith(start)).toList();
  }

  @ParameterizedTest
  @CsvSource({"elect,409,lock_lost", "elect,404,lease_not_found", "lock,409,lock_lost"})
  void aWaiterTakesANewLeaseAfterALoss(String command, int status, String code) throws IOException {
    Ended ended =
        run(
            request -> request.contains("\"lease\":\"1\"") ? refusal(status, code) : null,
            new String[] {command, "job", "--", "sh", "-c", "exit 4$RAFTKV_LOCK_TOKEN"});
    assertEquals(42, ended.code(), ended.toString());
    assertEquals(List.of("DELETE /leases/1", "DELETE /leases/2"), sent("DELETE"));
  }

  @ParameterizedTest
  @CsvSource({"503,outcome_unknown", "429,rate_limited", "502,''"})
  void aWaiterKeepsItsPlaceThroughAnOutage(int status, String code) throws IOException {
    Ended ended =
        run(
            request ->
                request.startsWith("POST /locks") && sent("POST /locks").size() < 3
                    ? refusal(status, code)
                    : null,
            new String[] {"lock", "job", "--", "sh", "-c", "exit 4$RAFTKV_LOCK_TOKEN"});
    assertEquals(41, ended.code(), ended.toString());
    assertEquals(1, ended.err().lines().count(), ended.err());
  }

  @Test
  void refusalsAndOutagesThatEndTheCommandAreNamed() throws IOException {
    assertEquals(
        new Ended(CliException.NOT_AUTHORISED, "", "Error: forbidden\n"),
        run(r -> r.contains("/locks") ? refusal(403, "forbidden") : null, "elect", "job"));
    Ended outage = new Ended(CliException.REFUSED, "", "Error: shutting_down\n");
    assertEquals(
        outage, run(r -> r.contains("/locks") ? RESTARTS : null, "lock", "j", "--wait=0s", "true"));
    assertEquals(outage, run(_ -> RESTARTS, "elect", "job"));
    assertEquals(outage, run(_ -> RESTARTS, "elect", "job", "--observe"));
  }

  /** The first command ignores SIGTERM, and the default grace is longer than the lease. */
  @Test
  void aLeaderWithoutServersEndsItsCommandBeforeItsLeaseAndCampaignsAgain() throws IOException {
    remaining = "3s";
    Path ticks = folder.resolve("ticks");
    String script =
        "[ $RAFTKV_LOCK_TOKEN = 2 ] && exit 7; trap '' TERM; while sleep 0.02; do echo >$0; done";
    Ended ended =
        run(
            _ -> Files.exists(ticks) && sent("DELETE /leases/1").size() < 2 ? RESTARTS : null,
            new String[] {"elect", "job", "--", "sh", "-c", script, ticks.toString()});
    assertEquals(7, ended.code(), ended.toString());
    assertEquals(
        List.of("leading 1", "stopped 1", "leading 2", "stopped 2"),
        ended.out().replace(" job with token", "").lines().toList());
    long lastTick = Files.getLastModifiedTime(ticks).toMillis() - firstLeaseRenewedMillis;
    assertTrue(lastTick < 3_000, "the command ran " + lastTick + " ms after the last renewal");
  }

  @Test
  void anObserverContinuesAfterAnOutage() throws IOException {
    List<Reply> replies =
        List.of(
            Reply.ok("{}"),
            RESTARTS,
            Reply.ok("{\"holder\":{\"token\":5,\"revision\":5,\"value_base64\":\"bjE=\"}}"),
            refusal(401, "unauthenticated"));
    Ended ended = run(_ -> replies.get(requests.size() - 1), "elect", "job", "--observe");
    assertEquals("nobody leads\nleader n1 with token 5\n", ended.out());
    assertEquals(CliException.NOT_AUTHORISED, ended.code());
  }

  @Test
  void theServerKeepsTheLockForTheShortestHold() throws IOException {
    assertEquals(1, run(_ -> null, "lock", "job", "--hold-at-least", "1h", "false").code());
    assertEquals("POST /leases {\"ttl\":\"1h\"}", requests.getFirst());
    assertEquals(List.of(), sent("DELETE"));
    String expiry = sent("PUT").getFirst();
    assertTrue(expiry.matches("PUT /keys/job%2F1/ttl\\?ttl=(35\\d{5}|3600000)ms"), expiry);
  }

  @Test
  void aCommandThatOutlastsTheShortestHoldReleasesTheLock() throws IOException {
    assertEquals(0, run(_ -> null, "lock", "job", "--hold-at-least=1ms", "sleep", "0.01").code());
    assertEquals("POST /leases {\"ttl\":\"15s\"}", requests.getFirst());
    assertEquals(List.of("DELETE /leases/1"), sent("DELETE"));
  }

  @Test
  void aLockMayHaveTheNameOfACommand() throws IOException {
    assertEquals(new Ended(0, "", ""), run(_ -> null, "lock", "locks", "--value", "role", "true"));
    assertEquals(1, sent("POST /locks/locks ").size());
  }

  @Test
  void locksListsHoldersAndWaitersOfAllPages() throws IOException {
    String lock =
        """
        {"name":"a\\nb","holder":{"lease":"c1","token":3,"value_base64":"bjE="},\
        "waiters":[{"lease":"c2","token":4,"value_base64":"/w=="}],"waiting":3}""";
    Function<String, @Nullable Reply> pages =
        request ->
            Reply.ok(
                request.contains("&cursor=c")
                    ? "{\"locks\":[" + lock + "],\"has_more\":false}"
                    : "{\"locks\":[],\"has_more\":true,\"next_cursor\":\"c\"}");
    String table =
        """
        LOCK  STATE  TOKEN  LEASE  VALUE
        a?b   holds  3      c1     n1
        a?b   waits  4      c2     (1 bytes)
        a?b   waits  -      -      (2 more waiters)
        """;
    assertEquals(new Ended(0, table, ""), run(pages, "locks", "a&"));
    assertEquals("GET /locks?prefix=a%26&limit=100", requests.getFirst());
    assertEquals(
        "{\"locks\":[" + lock + "],\"count\":1,\"has_more\":false}\n",
        run(pages, "locks", "--json").out());
  }
}
