package io.raftkv.application.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.load.Client;
import io.raftkv.application.load.Cost;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.load.LoadOrder;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClusterLoadTest {
  private long now;
  private final LoadAccount account = new LoadAccount(() -> now);
  private final SlowRequests slow = new SlowRequests(Duration.ofSeconds(1), () -> now);
  private final ClusterLoad alone =
      new ClusterLoad("n1", account, slow, List::of, ShardTransport.NONE);

  private static Caller from(String address) {
    return new Caller.Unchecked(Origin.of(address, false, "id"));
  }

  private void keep(String address, int port) {
    ClientRequest request = ClientRequest.untracked(port);
    request.timer().sentBy(from(address));
    now++;
    slow.keep(request, "GET", "200", 1);
  }

  @Test
  void addsUpTheNodesAndNamesTheMissingOnes() {
    account.addRequest(from("a"), () -> 1);
    Map<String, ShardResponse> responses =
        Map.of("n2", alone.local(), "idle", new ShardResponse.NoReplica());
    List<Cluster.Member> members =
        Stream.of("n1", "n2", "idle", "down")
            .map(
                id ->
                    new Cluster.Member(
                        id, id, true, "follower", null, null, 0, 0, 0, null, null, Map.of()))
            .toList();
    ShardTransport peers =
        (address, _, _) ->
            CompletableFuture.completedFuture(
                responses.getOrDefault(address, new ShardResponse.NoResponse(true, "")));
    ClusterLoad.Report report =
        new ClusterLoad("n1", account, slow, () -> members, peers)
            .top(LoadOrder.COST, 5, Runnable::run)
            .join();
    assertEquals(List.of("n1", "n2"), report.nodes());
    assertEquals(
        Map.of("idle", "it does not serve now", "down", "it did not answer within a second"),
        report.missing());
    assertEquals(Map.of(new Client(null, "a", 0), new Cost(30, 0, 0, 0)), report.load().clients());
  }

  @Test
  void aFloodOfSlowRequestsHidesNoOtherClientOrConnection() {
    keep("quiet", 1);
    keep("shared", 1);
    for (int i = 0; i < 1_000; i++) {
      keep("shared", 2);
    }
    assertEquals(
        List.of(
            new Client(null, "shared", 2),
            new Client(null, "shared", 1),
            new Client(null, "quiet", 1)),
        alone.top(LoadOrder.COST, 3, Runnable::run).join().slow().stream()
            .map(seen -> seen.request().client())
            .toList());
  }

  @Test
  void slowRequestsAreBoundedInNumberAndAge() {
    for (int i = 0; i < 2_000; i++) {
      keep("client" + i / 50, i);
    }
    assertEquals(256, slow.latest("n1").size());
    now += Duration.ofMinutes(15).toNanos();
    assertEquals(List.of(), slow.latest("n1"));
  }
}
