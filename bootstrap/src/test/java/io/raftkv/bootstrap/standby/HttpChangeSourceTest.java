package io.raftkv.bootstrap.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.backup.port.ChangeSource.Demotion;
import io.raftkv.application.port.changelog.ChangeFrame;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangePosition;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the source against nodes that each give one fixed response. */
final class HttpChangeSourceTest {
  private static final ChangePosition AT =
      ChangePosition.of(Map.of(0L, ChangeCursor.afterEntry(3, 5)));
  private static final ChangeBatch BATCH =
      new ChangeBatch(7, AT, AT, 9, ChangeBatch.End.CURRENT, List.of());

  private final List<ServerSocket> nodes = new ArrayList<>();
  private final AtomicInteger requests = new AtomicInteger();

  @AfterEach
  void stop() throws IOException {
    for (ServerSocket node : nodes) {
      node.close();
    }
  }

  private String node(String status, String body, int missingBytes) throws IOException {
    ServerSocket node = new ServerSocket(0, 5, InetAddress.ofLiteral("127.0.0.1"));
    nodes.add(node);
    String response =
        "HTTP/1.1 "
            + status
            + "\r\nConnection: close\r\nContent-Length: "
            + (body.length() + missingBytes)
            + "\r\n\r\n"
            + body;
    Thread.startVirtualThread(
        () -> {
          while (!node.isClosed()) {
            try (Socket client = node.accept()) {
              requests.incrementAndGet();
              client.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
              client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
              // The client has left, or the test has ended.
            }
          }
        });
    return "http://127.0.0.1:" + node.getLocalPort();
  }

  private String refusing(int status, String code) throws IOException {
    return node(status + " No", "{\"error\":\"why\",\"code\":\"" + code + "\"}", 0);
  }

  private static String frame() throws IOException {
    return new String(
        ChangeFrame.of(new ChangeLogCodec().encode(BATCH)).readAllBytes(),
        StandardCharsets.ISO_8859_1);
  }

  private static HttpChangeSource source(String... urls) {
    return new HttpChangeSource(
        new PeerSite(List.of(urls), Map.of("X-API-Key", "key"), Assertions::fail),
        Duration.ofSeconds(2),
        false);
  }

  @ParameterizedTest
  @CsvSource({"file:key, true, true", "file:key, false, false", "'', true, false"})
  void aPlainCopyOfAnEncryptedSiteIsRefused(String otherKey, boolean needsPlain, boolean isRefused)
      throws IOException {
    String members =
        "{\"nodes\":[{\"id\":\"e\",\"settings\":{\"encryption.key\":\"" + otherKey + "\"}}]}";
    PeerSite site = new PeerSite(List.of(node("200 OK", members, 0)), Map.of(), Assertions::fail);
    HttpChangeSource source = new HttpChangeSource(site, Duration.ofSeconds(20), needsPlain);
    for (Executable call : List.<Executable>of(() -> source.base(7), () -> source.read(7, AT))) {
      String why = assertThrows(IOException.class, call).toString(); // the node has one response
      assertEquals(isRefused, why.contains("encryption.enabled: false"), why);
    }
  }

  @Test
  void aSiteThatHasNotReportedItsSettingsDoesNotCountAsPlain() throws IOException {
    PeerSite site =
        new PeerSite(
            List.of(node("200 OK", "{\"nodes\":[{\"id\":\"e\"}]}", 0)), Map.of(), Assertions::fail);
    HttpChangeSource source = new HttpChangeSource(site, Duration.ofSeconds(1), true);
    String why = assertThrows(IOException.class, () -> source.base(7)).toString();
    assertTrue(why.contains("has not yet reported"), why);
  }

  @Test
  void passesGapsDamageAndStalledBodiesAndStaysWithTheGoodNode() throws IOException {
    HttpChangeSource source =
        source(
            refusing(410, "changes_lost"),
            node("200 OK", frame().replace((char) 9, (char) 8), 0),
            node("200 OK", frame().substring(0, 20), 50),
            node("200 OK", frame(), 0));
    assertEquals(new ChangeLog.Reply.Read(BATCH), source.read(7, AT));
    assertEquals(new ChangeLog.Reply.Read(BATCH), source.read(7, AT));
    assertEquals(5, requests.get());
  }

  @Test
  void reportsAGapIfNoNodeHasTheChanges() throws IOException {
    assertEquals(
        new ChangeLog.Reply.Gap("why"),
        source(refusing(410, "changes_lost"), refusing(503, "no_leader")).read(7, AT));
  }

  @Test
  void aKeyThatNoHeaderCanCarryIsNotShown() throws IOException {
    PeerSite site =
        new PeerSite(
            List.of(node("200 OK", "", 0)), Map.of("X-API-Key", "secret\nkey"), Assertions::fail);
    HttpChangeSource source = new HttpChangeSource(site, Duration.ofSeconds(2), false);
    assertFalse(
        assertThrows(IOException.class, () -> source.read(7, AT)).toString().contains("secret"));
    assertEquals(0, requests.get());
  }

  @Test
  void decodesTheMessageOfAnError() throws IOException {
    String error = "{\"error\":\"no \\\"a\\\"\\nb\",\"code\":\"changes_lost\"}";
    assertEquals(
        new ChangeLog.Reply.Gap("no \"a\" b"), source(node("410 Gone", error, 0)).read(7, AT));
  }

  @Test
  void readsOnlyACompleteReport() throws IOException {
    String writes = SiteReport.Writes.TAKEN.name();
    String report =
        "{'store':'000000000000000a','writes':'%s','peer':'0000000000000007','revision':5,"
            .concat("'has_shards':true,'followed_revision':3}")
            .formatted(writes)
            .replace('\'', '"');
    assertEquals(
        new SiteReport(10, SiteReport.Writes.valueOf(writes), 7, 5, true, 3, SiteReport.NO_LAG, 0),
        source(node("200 OK", report, 0)).report(7));
    HttpChangeSource lacking = source(node("200 OK", report.replace("has_shards", "x"), 0));
    assertThrows(IOException.class, () -> lacking.report(7));
  }

  @Test
  void onlyAClusterDecidesADemotion() throws IOException {
    String willing = node("200 OK", "{\"role\":\"demoted\"}", 0);
    HttpChangeSource undecided =
        source(
            refusing(401, "unauthenticated"),
            refusing(404, "not_found"),
            refusing(503, "role_change_failed"),
            node("409 Conflict", "a proxy", 0),
            node("200 OK", "a proxy", 0),
            node("307 Moved\r\nLocation: " + willing, "", 0));
    assertThrows(IOException.class, () -> undecided.demote(7, 1));
    assertEquals(Demotion.REJECTED, source(refusing(409, "role_rejected")).demote(7, 1));
    assertEquals(Demotion.DONE, source(willing).demote(7, 1));
  }

  @Test
  void onlyThePrimaryItselfShowsThatItAdmitsAnybody() throws IOException {
    HttpChangeSource open = source(node("200 OK", "{\"store\":\"0000000000000007\"}", 0));
    assertTrue(open.admitsAnybody(7));
    assertFalse(open.admitsAnybody(8));
    assertFalse(source(refusing(401, "unauthenticated")).admitsAnybody(7));
    assertThrows(IOException.class, () -> source(refusing(503, "no_leader")).admitsAnybody(7));
  }
}
