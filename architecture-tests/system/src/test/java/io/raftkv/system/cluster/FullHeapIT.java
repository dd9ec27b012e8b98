package io.raftkv.system.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.monitoring.Exposition;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader with a heap of 256 MB whose shares are all full at once still answers, and restarts. */
final class FullHeapIT {
  /** Such values stay in the heap. */
  private static final String SMALL = "s".repeat(1_000);

  /** Such values go to the value files, through their queue and their cache. */
  private static final String LARGE = "l".repeat(1_000_000);

  private static final int BATCH_KEYS = 900;
  private static final int LARGE_KEYS = 8;
  private static final int CACHED_KEYS = 10_000;

  @RegisterExtension final Clusters clusters = new Clusters();
  private final List<Socket> stalled = new ArrayList<>();
  private ClusterProcesses cluster;
  private ClusterNode node;

  @AfterEach
  void disconnect() throws IOException {
    for (Socket socket : stalled) {
      socket.close();
    }
  }

  @BeforeEach
  void form() throws IOException {
    // Stalled clients must keep their memory until the end.
    cluster = clusters.form(3, "--performance.read-timeout=2m", "--performance.write-timeout=2m");
    node = cluster.awaitLeader();
  }

  @Test
  void aNodeWithAllSharesFullAnswersAndRestarts() throws IOException {
    ClusterNode follower = cluster.without(node).getFirst();
    ClusterNode stopped = cluster.without(node).getLast();
    writeLargeValues();
    stopped.pause(); // its appends wait in the leader from now on
    fillKeys();
    fillHistory();
    fillCache();
    fillWatches();
    fillResponses();
    assertEquals(200, node.client().post("/admin/snapshot", "").status());
    writeLargeValues();
    assertTrue(metrics().sum("raftkv_raft_replication_lag_entries") > 100);
    ClusterProcesses.Content content = ClusterProcesses.Content.of(node);
    follower.pause();
    fillWritesAndRequests();

    Exposition full = metrics();
    assertTrue(isFull(full, "raftkv_storage_heap_bytes", "raftkv_storage_heap_quota_bytes", 0.98));
    assertTrue(holdsResponses(full));
    assertEquals(200, node.client().get("/health").status());
    assertEquals(SMALL, node.client().readStale("small/0/0").body());

    node.kill();
    stopped.kill();
    follower.resume();
    node.restart();
    cluster.awaitReady(List.of(node));
    assertEquals(LARGE, node.client().read("large/0").body());
    assertEquals(content.keyCount(), cluster.awaitSameContent(cluster.up()).keyCount());
    assertFalse(node.log().contains("OutOfMemoryError"), node::logTail);
  }

  private void writeLargeValues() throws IOException {
    for (int i = 0; i < LARGE_KEYS; i++) {
      assertEquals(201, node.client().put("large/" + i, LARGE).status());
    }
  }

  private NodeResponse writeBatch(int batch) throws IOException {
    String put = "{\"op\":\"put\",\"key\":\"small/" + batch + "/%d\",\"value\":\"" + SMALL + "\"}";
    return node.client()
        .post(
            "/batch",
            IntStream.range(0, BATCH_KEYS)
                .mapToObj(put::formatted)
                .collect(Collectors.joining(",", "{\"operations\":[", "]}")));
  }

  private void fillKeys() throws IOException {
    NodeResponse response = writeBatch(0);
    for (int batch = 1; response.status() == 200; batch++) {
      response = writeBatch(batch);
    }
    assertEquals("store_full", response.code(), response::toString);
  }

  private void fillHistory() throws IOException {
    // Old versions have an eighth of the heap. The others are only in blocks.
    for (int batch = 0; batch < (32 << 20) / BATCH_KEYS / SMALL.length(); batch++) {
      NodeResponse response = writeBatch(batch);
      assertEquals(200, response.status(), response::toString);
    }
    assertEquals(0, metrics().sum("raftkv_history_evicted_revisions_total"));
  }

  /** Reads keys twice, since only a repeated read enters the cache. */
  private void fillCache() throws IOException {
    for (int batch = 0; batch * BATCH_KEYS < CACHED_KEYS; batch++) {
      StringBuilder requests = new StringBuilder();
      for (int key = 0; key < BATCH_KEYS; key++) {
        requests.repeat(
            "HEAD /keys/small/%d/%d?consistency=stale HTTP/1.1\r\nHost: localhost\r\n\r\n"
                .formatted(batch, key),
            2);
      }
      try (Socket socket = new Socket()) {
        send(
            socket,
            requests + "GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        var _ = socket.getInputStream().readAllBytes();
      }
    }
    await("the cache is full", now -> now.sum("raftkv_cache_size") > 0.95 * CACHED_KEYS);
  }

  /**
   * Adds watchers that do not read, and events, until one is dropped. The node does that only while
   * the memory for events is taken, and the sockets' buffers take an unknown part before.
   */
  private void fillWatches() {
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a watcher is dropped",
        () -> {
          if (metrics().sum("raftkv_responses_dropped_total") > 0) {
            return true;
          }
          for (int i = 0; i < 8; i++) {
            stall("GET /watch?prefix=large/ HTTP/1.1\r\nHost: localhost\r\n\r\n");
          }
          writeLargeValues();
          return false;
        });
  }

  /** Asks for more pages than fit, so that others take the place of those that are dropped. */
  private void fillResponses() throws IOException {
    for (int i = 0; i < 20; i++) {
      stall(
          "GET /keys?prefix=large/&values=true&consistency=stale HTTP/1.1\r\nHost: localhost\r\n\r\n");
    }
    await("responses fill their memory", FullHeapIT::holdsResponses);
  }

  private static boolean holdsResponses(Exposition now) {
    return isFull(now, "raftkv_response_memory_bytes", "raftkv_response_memory_limit_bytes", 0.5);
  }

  /** Sends writes that no quorum takes, and then bodies that never end, until both are refused. */
  private void fillWritesAndRequests() throws IOException {
    String head = "PUT /keys/large/0 HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n";
    stallUntilRefused(head.formatted(LARGE.length()) + LARGE);
    stallUntilRefused(head.formatted(LARGE.length() + 1) + LARGE);
  }

  private void stallUntilRefused(String request) {
    List<Socket> sent = new ArrayList<>();
    Await.until(
        ClusterProcesses.AGREEMENT,
        "a request is refused",
        () -> {
          for (Socket socket : sent) {
            if (socket.getInputStream().available() > 0) {
              String response = new String(socket.getInputStream().readNBytes(12), US_ASCII);
              assertEquals("HTTP/1.1 503", response);
              return true;
            }
          }
          sent.add(stall(request));
          return false;
        });
  }

  /** Sends a request whose response nobody reads. */
  private Socket stall(String request) throws IOException {
    Socket socket = new Socket();
    stalled.add(socket);
    socket.setReceiveBufferSize(4 << 10);
    send(socket, request);
    return socket;
  }

  private void send(Socket socket, String request) throws IOException {
    URI address = URI.create("http://" + node.addresses().httpAddress());
    socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
    socket.getOutputStream().write(request.getBytes(US_ASCII));
  }

  private static boolean isFull(Exposition now, String used, String limit, double part) {
    return now.sum(used) >= part * now.sum(limit);
  }

  private void await(String what, Predicate<Exposition> condition) {
    Await.until(ClusterProcesses.AGREEMENT, what, () -> condition.test(metrics()));
  }

  private Exposition metrics() throws IOException {
    return Exposition.of(node.client().get("/metrics").body());
  }
}
