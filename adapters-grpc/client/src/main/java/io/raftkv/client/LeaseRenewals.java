package io.raftkv.client;

import io.raftkv.protocol.v1.KeepAliveRequest;
import io.raftkv.protocol.v1.KeepAliveResponse;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LeaseStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The renewals of all leases of a client. Leases that are due within some milliseconds share a
 * request. Each request has a short stream of its own, and is retried as other calls are.
 * Thread-safe.
 */
final class LeaseRenewals {
  /** The most leases that a server renews for one request. */
  private static final int LEASES_MAX = 1_000;

  /** The time for which the first lease of a request waits for others. */
  private static final Duration GATHERING = Duration.ofMillis(5);

  private final ClientCore core;
  private final ReentrantLock lock = new ReentrantLock(); // guards the list
  private List<Due> due = new ArrayList<>();

  /** Takes the result of a lease's renewal. Exactly one method is called, and must not block. */
  interface Listener {
    void renewed(long sentAt, LeaseState state);

    /** Reports that the lease does not exist. */
    default void gone() {}

    default void failed(RaftKvException why) {}
  }

  private record Due(long id, long timeoutNanos, Listener listener) {}

  LeaseRenewals(ClientCore core) {
    this.core = core;
  }

  /** Renews the lease with this id. */
  void add(long id, long timeoutNanos, Listener listener) {
    boolean first;
    lock.lock();
    try {
      first = due.isEmpty();
      due.add(new Due(id, timeoutNanos, listener));
    } finally {
      lock.unlock();
    }
    if (first) {
      var unused = core.threads().after(GATHERING, this::send);
    }
  }

  /** Sends the renewals that are due, if there are any. */
  void send() {
    List<Due> all;
    lock.lock();
    try {
      all = due;
      due = new ArrayList<>();
    } finally {
      lock.unlock();
    }
    for (int i = 0; i < all.size(); i += LEASES_MAX) {
      send(all.subList(i, Math.min(all.size(), i + LEASES_MAX)));
    }
  }

  private void send(List<Due> leases) {
    KeepAliveRequest.Builder request = KeepAliveRequest.newBuilder();
    long timeout = Long.MAX_VALUE;
    for (Due each : leases) {
      request.addIds(each.id());
      timeout = Math.min(timeout, each.timeoutNanos());
    }
    long sentAt = System.nanoTime();
    CallSpec<KeepAliveRequest, KeepAliveResponse, KeepAliveResponse> spec =
        CallSpec.read(LeaseGrpc.getKeepAliveMethod(), request.build(), response -> response);
    var unused =
        RetriedCall.start(core, spec, Duration.ofNanos(timeout))
            .own()
            .whenComplete((response, failure) -> deliver(leases, sentAt, response, failure));
  }

  private static void deliver(
      List<Due> leases,
      long sentAt,
      @Nullable KeepAliveResponse response,
      @Nullable Throwable failure) {
    Map<Long, LeaseStatus> renewed = new HashMap<>();
    if (response != null) {
      response.getRenewedList().forEach(status -> renewed.put(status.getId(), status));
    }
    for (Due each : leases) {
      LeaseStatus status = renewed.get(each.id());
      if (status != null) {
        each.listener().renewed(sentAt, AsyncLeases.state(status));
      } else if (response != null) {
        each.listener().gone();
      } else if (failure instanceof RaftKvException why) {
        each.listener().failed(why);
      }
    }
  }
}
