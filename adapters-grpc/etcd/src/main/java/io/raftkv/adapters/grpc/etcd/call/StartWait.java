package io.raftkv.adapters.grpc.etcd.call;

import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.port.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The wait of gRPC connections for a node that starts. Their clients use other nodes meanwhile. */
public final class StartWait {
  /** The first wait. After it, a node without a leader must answer calls about members. */
  private static final Duration FOR_LEADER = Duration.ofSeconds(8);

  /** The further wait for a node that catches up. gRPC's clients give a connection 20 s in all. */
  private static final Duration FOR_ENTRIES = Duration.ofSeconds(10);

  /** The time between two checks, which are costly while their code is cold. */
  private static final Duration PERIOD = Duration.ofMillis(100);

  private static final Set<String> CATCHING_UP = Set.of("recovering", "catching_up");

  /** The reasons for which a node is not ready in a normal start. */
  private static final Set<String> STARTING =
      Set.of("recovering", "joining", "no_leader", "catching_up", "founding");

  private StartWait() {}

  /** Returns a future that completes when the connections have waited long enough. */
  public static CompletableFuture<?> begin(
      Supplier<NodeStatus.@Nullable NotReady> notReady, Scheduler scheduler) {
    BoundedWait started =
        new BoundedWait(() -> isNoneOf(STARTING, notReady.get()), PERIOD, FOR_LEADER, scheduler);
    BoundedWait caughtUp =
        new BoundedWait(
            () -> isNoneOf(CATCHING_UP, notReady.get()), PERIOD, FOR_ENTRIES, scheduler);
    return started.whenMet().thenCompose(_ -> caughtUp.whenMet());
  }

  private static boolean isNoneOf(Set<String> codes, NodeStatus.@Nullable NotReady why) {
    return why == null || !codes.contains(why.code());
  }
}
