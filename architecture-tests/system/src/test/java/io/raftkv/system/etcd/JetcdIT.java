package io.raftkv.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.StatusRuntimeException;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests jetcd, the Java client of etcd, while the node that it uses is killed. */
final class JetcdIT {
  private static final int LEASE_SECONDS = 10;
  private static final ByteSequence LOCK = bytes("job");
  private static final ByteSequence ELECTION = bytes("chair");

  @RegisterExtension final Clusters clusters = Clusters.inProcess();
  @TempDir Path folder;

  private final Queue<String> written = new ConcurrentLinkedQueue<>();
  private final Queue<String> seen = new ConcurrentLinkedQueue<>();
  private volatile long next = 1; // the revision after the last event
  private final AtomicInteger renewals = new AtomicInteger();

  @Test
  void goesOnAtAnotherNode() throws Exception {
    losesItsNode(EtcdNodes.start(clusters, null));
  }

  @Test
  void goesOnAtAnotherNodeWithTlsAndACertificate() throws Exception {
    losesItsNode(EtcdNodes.start(clusters, new ClusterTls(folder)));
  }

  private void losesItsNode(EtcdNodes nodes) throws Exception {
    ClusterNode leader = nodes.cluster().awaitLeader();
    try (Client client = connect(nodes, leader);
        Client rival = connect(nodes, leader);
        Watch.Watcher _ = watch(client)) {
      checkMembersAndSnapshot(nodes, client);
      long lease = client.getLeaseClient().grant(LEASE_SECONDS).get().getID();
      long rivalLease = rival.getLeaseClient().grant(60).get().getID();
      try (CloseableClient _ = keepAlive(client, lease)) {
        var _ = client.getKVClient().put(bytes("leased"), bytes("x"), with(lease)).get();
        ByteSequence lock = client.getLockClient().lock(LOCK, lease).get().getKey();
        LeaderKey elected =
            client.getElectionClient().campaign(ELECTION, lease, bytes("first")).get().getLeader();
        CompletableFuture<LockResponse> waiting = rival.getLockClient().lock(LOCK, rivalLease);
        write(client, 20);
        leader.kill();
        write(client, 20);
        awaitRenewals(2);
        assertEquals(1, client.getKVClient().get(bytes("leased")).get().getCount());
        handOverLock(client, lock, rival, waiting);
        handOverElection(client, elected, rival, rivalLease);
      }
      Await.until(ClusterProcesses.AGREEMENT, "all is told", () -> seen.size() >= written.size());
      assertEquals(List.copyOf(written), List.copyOf(seen));
    }
  }

  /** Returns a client that uses this node as long as it can. */
  private static Client connect(EtcdNodes nodes, ClusterNode first) throws IOException {
    ClientBuilder builder =
        Client.builder().endpoints(nodes.addresses(first)).loadBalancerPolicy("pick_first");
    ClusterTls tls = nodes.tls();
    if (tls != null) {
      builder.sslContext(
          context ->
              context
                  .trustManager(tls.cas().toFile())
                  .keyManager(tls.userCertificate().toFile(), tls.userKey().toFile()));
    }
    return builder.build();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static PutOption with(long lease) {
    return PutOption.builder().withLeaseId(lease).build();
  }

  private static void checkMembersAndSnapshot(EtcdNodes nodes, Client client) throws Exception {
    assertEquals(3, client.getClusterClient().listMember().get().getMembers().size());
    List<Long> leaders = new ArrayList<>();
    for (ClusterNode node : nodes.cluster().nodes()) {
      String address = nodes.address(node).toString();
      leaders.add(client.getMaintenanceClient().statusMember(address).get().getLeader());
    }
    assertEquals(1, leaders.stream().distinct().count(), leaders::toString);
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    assertEquals(client.getMaintenanceClient().snapshot(snapshot).get(), snapshot.size());
  }

  private Watch.Watcher watch(Client client) {
    CompletableFuture<Void> created = new CompletableFuture<>();
    Watch.Watcher watcher = watch(client, 0, created);
    created.join();
    return watcher;
  }

  /**
   * Watches the keys from a revision on. After an error, jetcd goes on or ends the watch, depending
   * on how the connection broke. So another watch follows in any case.
   */
  private Watch.Watcher watch(Client client, long from, CompletableFuture<Void> created) {
    return client
        .getWatchClient()
        .watch(
            bytes("w/"),
            WatchOption.builder().isPrefix(true).withCreateNotify(true).withRevision(from).build(),
            Watch.listener(
                response -> {
                  created.complete(null);
                  onEvents(response);
                },
                _ -> {
                  var _ = watch(client, next, created);
                }));
  }

  /** Records the events that no other watch has delivered before. */
  private synchronized void onEvents(WatchResponse response) {
    for (WatchEvent event : response.getEvents()) {
      long revision = event.getKeyValue().getModRevision();
      if (revision >= next) {
        seen.add(event.getKeyValue().getKey().toString());
        next = revision + 1;
      }
    }
  }

  private CloseableClient keepAlive(Client client, long lease) {
    return client
        .getLeaseClient()
        .keepAlive(lease, Observers.observer(_ -> renewals.incrementAndGet()));
  }

  private void awaitRenewals(int more) {
    int enough = renewals.get() + more;
    Await.until(ClusterProcesses.AGREEMENT, "renewals go on", () -> renewals.get() >= enough);
  }

  /** Creates keys. A creation whose outcome is unknown is repeated, and then changes nothing. */
  private void write(Client client, int keys) throws Exception {
    for (int i = 0; i < keys; i++) {
      String key = "w/" + written.size();
      ByteSequence name = bytes(key);
      var _ =
          repeated(
              () ->
                  client
                      .getKVClient()
                      .txn()
                      .If(new Cmp(name, Cmp.Op.EQUAL, CmpTarget.version(0)))
                      .Then(Op.put(name, bytes("x"), PutOption.DEFAULT))
                      .commit());
      written.add(key);
    }
  }

  /**
   * Repeats a request until a node answers it. If the connection breaks while jetcd writes the
   * request, it reports gRPC's own exception.
   */
  private static <T> T repeated(Supplier<CompletableFuture<T>> request) {
    return Await.value(
        ClusterProcesses.AGREEMENT,
        "an answer",
        () -> {
          try {
            return request.get().get(10, TimeUnit.SECONDS);
          } catch (ExecutionException error) {
            if (error.getCause() instanceof EtcdException
                || error.getCause() instanceof StatusRuntimeException) {
              throw new IOException(error);
            }
            throw new AssertionError(error);
          } catch (Exception late) {
            throw new AssertionError(late);
          }
        });
  }

  /** jetcd repeats the rival's request at another node. The rival keeps its place in the queue. */
  private static void handOverLock(
      Client owner, ByteSequence key, Client rival, CompletableFuture<LockResponse> waiting)
      throws Exception {
    assertFalse(waiting.isDone());
    var _ = owner.getLockClient().unlock(key).get();
    ByteSequence taken = waiting.get(10, TimeUnit.SECONDS).getKey();
    var _ = rival.getLockClient().unlock(taken).get();
  }

  private static void handOverElection(
      Client owner, LeaderKey elected, Client rival, long rivalLease) throws Exception {
    Election elections = rival.getElectionClient();
    assertEquals("first", leader(elections));
    var _ = owner.getElectionClient().resign(elected).get();
    var _ = elections.campaign(ELECTION, rivalLease, bytes("second")).get(10, TimeUnit.SECONDS);
    assertEquals("second", leader(elections));
  }

  private static String leader(Election elections) throws Exception {
    return elections.leader(ELECTION).get(10, TimeUnit.SECONDS).getKv().getValue().toString();
  }
}
