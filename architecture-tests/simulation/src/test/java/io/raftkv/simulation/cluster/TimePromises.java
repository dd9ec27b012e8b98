package io.raftkv.simulation.cluster;

import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.model.SimulatedUser;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Writes keys and API keys with a time to live, and checks by the true time when they end. */
final class TimePromises {
  /** The events that show that the checks have had something to check. */
  static final List<String> EVENTS = List.of("expired", "corrected", "accepted", "refused");

  private static final long PRECISION_MILLIS = StoreClock.PRECISION.toMillis();

  private final SimulatedCluster cluster;
  private final SimulatedProcess client;
  private final Simulator simulator;
  private final SeededRandom random;
  private final ClockFaults faults;
  private final Consumer<String> count;

  /** The acknowledged keys that have not expired, each with the end that its writer asked for. */
  private final Map<Key, Asked> keys = new TreeMap<>();

  /** The texts of the API keys, each with the latest moment at which it may end. */
  private final List<Map.Entry<String, Long>> credentials = new ArrayList<>();

  private int written;
  private boolean isWriting = true;

  private record Asked(long endMillis, String where) {}

  TimePromises(
      SimulatedCluster cluster,
      SimulatedProcess client,
      ClockFaults faults,
      Consumer<String> count) {
    this.cluster = cluster;
    this.client = client;
    this.faults = faults;
    this.count = count;
    simulator = cluster.simulator();
    random = simulator.random();
  }

  void start() {
    simulator.every(Duration.ofMillis(1_300), () -> atAnyServer(this::put));
    simulator.every(Duration.ofSeconds(20), () -> atAnyServer(this::createApiKey));
    simulator.every(Duration.ofMillis(700), () -> atAnyServer(this::useApiKey));
    simulator.every(Duration.ofMillis(500), this::checkKeys);
  }

  /** Waits until all keys have expired. No error of a clock may keep one for long. Blocks. */
  void finish() {
    isWriting = false;
    for (int minutes = 0; minutes < 60 && !keys.isEmpty(); minutes++) {
      client.sleep(Duration.ofMinutes(1));
    }
    simulator.check(keys.isEmpty(), () -> "keys outlive their time by far: " + keys);
  }

  private void atAnyServer(Consumer<Server> action) {
    List<Server> running =
        cluster.servers().stream().filter(one -> one.process().isRunning()).toList();
    if (isWriting && !running.isEmpty()) {
      action.accept(random.pick(running));
    }
  }

  private Duration timeToLive() {
    return Duration.ofSeconds(random.oneOf(10, 30, 120, 300));
  }

  private void put(Server server) {
    Key key = Key.of((random.nextBoolean() ? "k" : "s") + written++);
    Duration life = timeToLive();
    Asked asked =
        new Asked(
            simulator.millis() + life.toMillis(), server.name() + " at " + simulator.millis());
    // Only a leader with the right time can correct the deadline of a node that was paused.
    boolean isPromised =
        !faults.isUnaware(server)
            || (cluster.map().live().isEmpty()
                && !server.name().equals(cluster.group(0).leaderName())
                && cluster.servers().size() == cluster.nodes().size());
    var _ =
        server
            .serve(
                SimulatedUser.ADMIN,
                Action.WRITE_KEYS,
                () -> "a put",
                granted -> {
                  long deadline = server.clock().millis() + life.toMillis();
                  Command.Put put = new Command.Put(key, Value.EMPTY, deadline, Precondition.NONE);
                  return granted.store().execute(new KvRequest.Put(put, null));
                })
            .thenAccept(
                reply -> {
                  if (isPromised && reply.orElse(null) instanceof WriteReply.Applied) {
                    keys.put(key, asked);
                  }
                });
  }

  private void checkKeys() {
    Map<Key, VersionedValue> stored = cluster.keys();
    for (Key key : List.copyOf(keys.keySet())) {
      VersionedValue version = stored.get(key);
      if (version == null) {
        Asked asked = Objects.requireNonNull(keys.remove(key));
        long early = asked.endMillis() - simulator.millis();
        count.accept("expired");
        simulator.check(
            early <= PRECISION_MILLIS,
            () ->
                "%s, written by %s, ends %s ms early, at %s"
                    .formatted(key.utf8(), asked.where(), early, simulator.millis()));
      } else if (version.version() > 1) {
        count.accept("corrected");
      }
    }
  }

  private void createApiKey(Server server) {
    Duration life = timeToLive();
    Accounts.NewKey wanted = new Accounts.NewKey("key" + written++, Role.READ, Scope.ALL, life);
    var _ =
        server
            .serve(
                SimulatedUser.ADMIN,
                Action.MANAGE_ACCESS,
                () -> "a new API key",
                granted -> server.accounts().addKey((Caller.Known) granted.caller(), wanted))
            .thenAccept(
                reply -> {
                  if (reply.orElse(null)
                      instanceof AccountReply.Done<Accounts.IssuedKey>(var issued)) {
                    credentials.add(Map.entry(issued.text(), simulator.millis() + life.toMillis()));
                  }
                });
  }

  private void useApiKey(Server server) {
    if (credentials.isEmpty()) {
      return;
    }
    Map.Entry<String, Long> key =
        random.pick(credentials.subList(Math.max(0, credentials.size() - 20), credentials.size()));
    server.process().pool().execute(() -> useApiKey(server, key.getKey(), key.getValue()));
  }

  private void useApiKey(Server server, String text, long endMillis) {
    Admission decision =
        server
            .admission()
            .admit(new Credentials.ApiKey(text), Server.ORIGIN, Action.READ_KEYS, "request");
    boolean isAccepted = decision instanceof Admission.Granted;
    count.accept(isAccepted ? "accepted" : "refused");
    boolean canKnow =
        !faults.isUnaware(server)
            && !faults.areAllLate()
            && server.clock().report().millis() != StoreClock.UNKNOWN;
    long late = simulator.millis() - endMillis;
    simulator.check(
        !(isAccepted && canKnow) || late <= PRECISION_MILLIS,
        () ->
            "%s accepts an API key %s ms after its end, at %s"
                .formatted(server.name(), late, simulator.millis()));
  }
}
