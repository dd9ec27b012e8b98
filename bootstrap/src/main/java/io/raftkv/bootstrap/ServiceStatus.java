package io.raftkv.bootstrap;

import io.raftkv.application.api.admin.NodeStatus;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** Follows a node's status for the programs that have started its process. All methods block. */
final class ServiceStatus {
  private static final Logger LOG = LogManager.getLogger(ServiceStatus.class);

  /** The time between two requests for more time. */
  private static final Duration EXTENSION = Duration.ofSeconds(10);

  private final Supplier<NodeStatus> status;
  private final BooleanSupplier hasPeers;

  ServiceStatus(Supplier<NodeStatus> status, BooleanSupplier hasPeers) {
    this.status = status;
    this.hasPeers = hasPeers;
  }

  /**
   * Runs a step that may take longer than systemd gives a start, such as a conversion.
   *
   * @param socket systemd's socket; null if it expects no message
   */
  static @Nullable String extendingStart(@Nullable String socket, Supplier<@Nullable String> step) {
    if (socket == null) {
      return step.get();
    }
    String message = "EXTEND_TIMEOUT_USEC=" + EXTENSION.multipliedBy(10).toNanos() / 1_000;
    try (ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory())) {
      var _ =
          timer.scheduleWithFixedDelay(
              () -> {
                var _ = SystemdSocket.send(socket, message);
              },
              EXTENSION.toSeconds(),
              EXTENSION.toSeconds(),
              TimeUnit.SECONDS);
      return step.get();
    }
  }

  /**
   * Tells systemd when the node is ready.
   *
   * @param socket systemd's socket; null if it expects no message
   * @param asEtcd whether to log the lines for which scripts around etcd wait
   */
  void announceOnceReady(@Nullable String socket, boolean asEtcd) {
    if ((socket == null && !asEtcd) || !awaitReady(null)) {
      return;
    }
    if (asEtcd) {
      if (hasPeers.getAsBoolean()) {
        // Bitnami's scripts wait without end for these words, or for those of a removal.
        LOG.info("established TCP streaming connection with remote peer");
      }
      LOG.info("ready to serve client requests");
    }
    if (socket != null && !SystemdSocket.send(socket, "READY=1")) {
      LOG.warn("systemd could not be told at {} that the node is ready", socket);
    }
  }

  /**
   * Waits until the node is ready. Returns false if it was removed instead.
   *
   * @param advice a warning to log every ten seconds meanwhile; null for none
   */
  boolean awaitReady(@Nullable String advice) {
    for (long polls = 1; status.get().notReady() != null; polls++) {
      if (isRemoved()) {
        return false;
      }
      if (advice != null && polls % 200 == 0) {
        LOG.warn(advice);
      }
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
    return true;
  }

  /** Waits until only a restart helps the node, and returns the reason. */
  NodeStatus.FatalCondition awaitFailure() {
    while (true) {
      NodeStatus.FatalCondition fatal = status.get().fatalCondition();
      // Also after a failure, so that the other members get a report with the reason.
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
      if (fatal != null) {
        return fatal;
      }
    }
  }

  void awaitRemoval() {
    while (!isRemoved()) {
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }
    LOG.warn("this node stops: the member has been permanently removed from the cluster");
  }

  private boolean isRemoved() {
    NodeStatus.NotReady why = status.get().notReady();
    return why != null && why.code().equals("removed");
  }
}
