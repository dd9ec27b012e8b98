package io.raftkv.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * All endpoints of a client, and the current one. Any endpoint serves any call, so the client stays
 * with the current one until it fails, or {@link NearestEndpoint} finds a better one. Thread-safe.
 */
final class Endpoints {
  private final List<Endpoint> all;
  private final AtomicInteger current;

  Endpoints(List<Endpoint> all) {
    this.all = List.copyOf(all);
    // A random start spreads the clients that have the same list.
    this.current = new AtomicInteger(ThreadLocalRandom.current().nextInt(all.size()));
  }

  /**
   * Returns the current endpoint, or the next one that was not tried yet; null if all were tried.
   */
  @Nullable Endpoint pick(Set<Endpoint> tried) {
    int first = current.get();
    for (int i = 0; i < all.size(); i++) {
      Endpoint endpoint = all.get((first + i) % all.size());
      if (!tried.contains(endpoint)) {
        return endpoint;
      }
    }
    return null;
  }

  /** Returns the number of endpoints that were not tried yet. */
  int untried(Set<Endpoint> tried) {
    int untried = 0;
    for (Endpoint endpoint : all) {
      untried += tried.contains(endpoint) ? 0 : 1;
    }
    return untried;
  }

  /** Makes the next endpoint the current one, if this one still is. */
  void failed(Endpoint endpoint) {
    current.compareAndSet(endpoint.index(), (endpoint.index() + 1) % all.size());
  }

  /** Replaces the index of the current endpoint. */
  void changeCurrent(IntUnaryOperator choice) {
    current.updateAndGet(choice);
  }

  List<Endpoint> all() {
    return all;
  }
}
