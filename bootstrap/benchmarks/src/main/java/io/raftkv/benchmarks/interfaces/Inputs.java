package io.raftkv.benchmarks.interfaces;

import io.raftkv.client.Operation;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.Transaction;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Gatherers;

/** Writes the inputs of all features to an empty store, in one size. */
final class Inputs {
  private static final Duration LEASE = Duration.ofHours(1);
  private static final int KEYS_IN_TRANSACTION = 50;
  private static final int RANDOM_BYTES = 90;

  private final RaftKvClient store;
  private final int factor;
  private final Random random = new Random(1);
  private final Map<Feature, Input> written = new EnumMap<>(Feature.class);

  /** Creates inputs whose sizes are the small ones times a factor. */
  Inputs(RaftKvClient store, int factor) {
    this.store = store;
    this.factor = factor;
  }

  /** Returns a feature's input. An input that its feature uses up is written anew. */
  Input of(Feature feature) {
    return switch (feature) {
      case PUT, GET, TTL -> shared(Feature.PUT);
      case LIST, KEYS, COUNT, PAST, REPLAY, INITIAL, DIFF, USAGE, BACKUP -> shared(Feature.LIST);
      case HISTORY, CHANGES -> shared(Feature.HISTORY);
      case LOCKS, LOCK -> shared(Feature.LOCKS);
      case TRANSACTION, EXPORT, LEASES -> shared(feature);
      case DELETION, REVOCATION -> write(feature);
    };
  }

  private Input shared(Feature feature) {
    return written.computeIfAbsent(feature, this::write);
  }

  private Input write(Feature feature) {
    long lease = feature == Feature.REVOCATION || feature == Feature.LOCKS ? newLease() : 0;
    Input input = new Input(feature.name() + "/", feature.small * factor, 0, lease);
    switch (feature) {
      case PUT -> store.put(input.name(), input.value());
      case LIST -> {
        long revision = fill(input);
        var _ = fill(input);
        return new Input(input.name(), input.size(), revision, 0);
      }
      case HISTORY -> input.keys().forEach(key -> store.put(input.name(), key));
      case LEASES -> input.keys().forEach(_ -> newLease());
      case LOCKS -> input.keys().forEach(name -> store.lock(name).timeToLive(LEASE).acquire());
      default -> fill(input);
    }
    return input;
  }

  private long newLease() {
    return store.leases().grant(LEASE).id();
  }

  /** Gives all keys new values, and returns the last revision. */
  private long fill(Input input) {
    long revision = 0;
    for (List<String> keys :
        input.keys().stream().gather(Gatherers.windowFixed(KEYS_IN_TRANSACTION)).toList()) {
      Operation[] puts = keys.stream().map(key -> put(key, input)).toArray(Operation[]::new);
      revision = store.txn(Transaction.of(puts)).revision();
    }
    return revision;
  }

  private Operation put(String key, Input input) {
    byte[] bytes = new byte[RANDOM_BYTES];
    random.nextBytes(bytes);
    String value = HexFormat.of().formatHex(bytes);
    return input.lease() == 0
        ? Operation.put(key, value)
        : Operation.put(key, value, input.lease());
  }
}
