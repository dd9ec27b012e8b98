package io.raftkv.system.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.Deleted;
import io.raftkv.client.HeldLock;
import io.raftkv.client.Operation;
import io.raftkv.client.Outcome;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.Transaction;
import io.raftkv.client.TxnResult;
import io.raftkv.client.Written;
import io.raftkv.domain.command.Precondition;
import io.raftkv.history.Call;
import io.raftkv.history.HistoryRecorder;
import io.raftkv.history.KeyModel;
import io.raftkv.history.LinearizabilityChecker;
import io.raftkv.history.LockHistory;
import io.raftkv.history.Reply;
import io.raftkv.history.SearchLimits;
import io.raftkv.history.Verdict;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.CuttingProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The Java client's calls are linearizable, and its locks have one holder, while leaders change.
 * One client goes straight to the leader, and the other through proxies that cut connections. Both
 * are busy enough to use streams of calls.
 */
final class JavaClientChaosIT {
  private static final int CALLERS = 4;

  @RegisterExtension final Clusters clusters = new Clusters();
  private final long seed = Long.getLong("raftkv.chaos.seed", System.nanoTime());
  private final HistoryRecorder recorder = new HistoryRecorder();
  private final LockHistory locks = new LockHistory("lock");
  private final ChaosKeys keys = new ChaosKeys();
  private final AtomicBoolean goOn = new AtomicBoolean(true);
  private final AtomicLong responses = new AtomicLong();

  @Test
  void callsAreLinearizableAndLocksHaveOneHolder() throws Exception {
    ClusterProcesses cluster = clusters.form(3, "--raft.election-timeout=1s");
    SplittableRandom random = new SplittableRandom(seed);
    List<CuttingProxy> proxies = new ArrayList<>();
    for (ClusterNode node : cluster.nodes()) {
      proxies.add(new CuttingProxy(node.addresses(), random.nextLong()));
    }
    List<Future<?>> callers = new ArrayList<>();
    try (RaftKvClient direct =
            client(cluster.nodes().stream().map(node -> node.addresses().grpcAddress()).toList());
        RaftKvClient proxied = client(proxies.stream().map(CuttingProxy::address).toList());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (RaftKvClient client : List.of(direct, proxied)) {
        for (int i = 0; i < CALLERS; i++) {
          SplittableRandom own = random.split();
          callers.add(threads.submit(() -> call(client, own)));
        }
        callers.add(threads.submit(() -> compete(client)));
      }
      try {
        changeLeaders(cluster);
        assertTrue(cluster.awaitLeader().client().get("/metrics").body().contains("KV/Multiplex"));
      } finally {
        goOn.set(false);
      }
    } finally {
      for (CuttingProxy proxy : proxies) {
        proxy.close();
      }
    }
    callers.forEach(ChaosRun::join);
    int cuts = proxies.stream().mapToInt(CuttingProxy::cuts).sum();
    String run =
        "seed %d: %d responses, %d holders, %d cuts"
            .formatted(seed, responses.get(), locks.holders(), cuts);
    System.out.println(run);
    Verdict verdict =
        LinearizabilityChecker.check(
            KeyModel.INSTANCE,
            recorder.history(),
            new SearchLimits(Duration.ofMinutes(2), 3_000_000));
    assertInstanceOf(Verdict.Linearizable.class, verdict, () -> run + "\n" + verdict.describe());
    assertEquals(List.of(), locks.violations(), run);
    assertTrue(cuts > 0 && locks.holders() > 1 && locks.writes() > 1, run);
  }

  private static RaftKvClient client(List<String> endpoints) {
    return RaftKvClient.builder().endpoints(endpoints).deadline(Duration.ofSeconds(5)).build();
  }

  private void changeLeaders(ClusterProcesses cluster) throws IOException {
    awaitResponses();
    ClusterNode leader = cluster.awaitLeader();
    leader.kill();
    awaitResponses();
    leader.restart();
    cluster.awaitReady(List.of(leader));
    leader = cluster.awaitLeader();
    leader.pause();
    awaitResponses();
    leader.resume();
    awaitResponses();
    leader = cluster.awaitLeader();
    assertEquals(0, leader.stop());
    awaitResponses();
  }

  private void awaitResponses() {
    long enough = responses.get() + 2_000;
    Await.until(ClusterProcesses.START, "the calls go on", () -> responses.get() >= enough);
  }

  private void call(RaftKvClient client, SplittableRandom random) {
    HistoryRecorder.ClientProcess process = recorder.process();
    while (goOn.get()) {
      String key = keys.pick(random);
      Call call =
          switch (random.nextInt(8)) {
            case 0 -> new Call.Delete(Precondition.NONE);
            case 1, 2, 3 -> new Call.Put(UUID.randomUUID().toString(), Precondition.NONE);
            default -> new Call.Read();
          };
      HistoryRecorder.Invocation invocation = process.invoke(key, call);
      try {
        invocation.answered(send(client, key, call));
        responses.incrementAndGet();
      } catch (RaftKvException failure) {
        if (call instanceof Call.Read || failure.outcome() == Outcome.NOT_DONE) {
          invocation.refused();
        } else {
          invocation.unknown();
        }
      }
    }
  }

  private static Reply send(RaftKvClient client, String key, Call call) {
    return switch (call) {
      case Call.Put put -> {
        Written written = client.put(key, put.value());
        yield new Reply.Written(written.version(), written.revision());
      }
      case Call.Delete _ -> {
        Deleted deleted = client.delete(key);
        yield new Reply.Deleted(deleted.existed(), deleted.revision());
      }
      case Call.Read _ ->
          client
              .get(key)
              .<Reply>map(
                  entry ->
                      new Reply.Found(
                          entry.utf8(), entry.version(), entry.modRevision(), Reply.NOT_STATED))
              .orElse(new Reply.Absent(Reply.NOT_STATED));
    };
  }

  private void compete(RaftKvClient client) {
    while (goOn.get()) {
      long invoked = recorder.nanos();
      try (HeldLock held =
          client
              .lock("lock")
              .timeToLive(Duration.ofSeconds(3))
              .tryAcquire(Duration.ofSeconds(2))
              .orElse(null)) {
        if (held != null) {
          locks.add(
              new LockHistory.Held(
                  UUID.randomUUID().toString(), held.token(), invoked, recorder.nanos()));
          TxnResult write =
              client.txn(Transaction.when(held.stillHeld()).then(Operation.put("resource", "")));
          if (write.succeeded()) {
            locks.add(new LockHistory.Guarded(held.token(), write.revision()));
          }
        }
      } catch (RaftKvException failure) {
        // The checks concern only what the servers have confirmed.
      }
    }
  }
}
