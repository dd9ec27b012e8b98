package io.raftkv.simulation.clients;

import io.raftkv.application.admission.Admission;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.cluster.Settings;
import io.raftkv.simulation.cluster.SimulatedCluster;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.StoredSnapshot;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.Judge;
import io.raftkv.simulation.model.Operation;
import io.raftkv.simulation.model.SimulatedUser;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** All clients of one run, and what they share. */
public final class Workload {
  private static final int LEASES_SHARED = 4;

  final SimulatedProcess process;
  final Simulator simulator;
  final SeededRandom random;
  final Settings settings;
  final SimulatedCluster cluster;
  final Judge judge;

  /** The first number for values, leases and clients. Those of a restored store are below it. */
  private final long firstNumber;

  private final List<Client> clients = new ArrayList<>();
  private final Map<SimulatedUser, List<Long>> leases = new EnumMap<>(SimulatedUser.class);
  private final BackupClient backups = new BackupClient(this);
  private long numbers;
  private int running;
  private boolean isActive = true;

  /** Creates a workload whose clients run in a process that never fails. */
  public Workload(
      SimulatedProcess process,
      Settings settings,
      SimulatedCluster cluster,
      Judge judge,
      long firstNumber) {
    this.process = process;
    this.simulator = process.simulator();
    this.random = simulator.random();
    this.settings = settings;
    this.cluster = cluster;
    this.judge = judge;
    this.firstNumber = firstNumber;
  }

  /** Creates the users, and starts the clients. Blocks. */
  public void start() {
    List<SimulatedUser> owners = new ArrayList<>(List.of(SimulatedUser.ADMIN, SimulatedUser.ADMIN));
    if (settings.hasUsers()) {
      RightsClient rights = new RightsClient(this);
      rights.createUsers();
      owners.addAll(List.of(SimulatedUser.TENANT_X, SimulatedUser.TENANT_Y));
      clients.addAll(
          List.of(
              rights,
              new ApiKeyClient(this),
              new KeyClient(this, SimulatedUser.GUEST),
              new WatchClient(this, SimulatedUser.GUEST)));
    }
    for (SimulatedUser owner : owners) {
      clients.addAll(
          List.of(
              new KeyClient(this, owner),
              new LeaseClient(this, owner),
              new WatchClient(this, owner)));
    }
    clients.addAll(
        List.of(
            new KeyClient(this, SimulatedUser.ADMIN), new LockClient(this), new LockClient(this)));
    clients.addAll(List.of(new EtcdWatchClient(this), new CompactionClient(this), backups));
    clients.addAll(List.of(new PastClient(this), new UndoClient(this)));
    if (settings.hasShards()) {
      clients.add(new ShardAdminClient(this));
    }
    if (settings.hasLearner()) {
      clients.add(new LearnerClient(this));
    }
    if (settings.fills()) {
      clients.add(new FillClient(this));
    } else if (random.chance(0.3)) {
      clients.add(new BurstClient(this));
    } else if (settings.batchCommands() > 1) {
      clients.add(new GreedyClient(this));
    }
    clients.forEach(client -> process.start(() -> run(client)));
  }

  private void run(Client client) {
    running += client.isPassive() ? 0 : 1;
    while (isActive || client.isPassive()) {
      client.step();
    }
    running--;
  }

  /** Lets the clients end their rounds, and begins some last moves. Watches stay open. Blocks. */
  public void stop() {
    isActive = false;
    while (running > 0) {
      process.sleep(Duration.ofMillis(200));
    }
    // A move that some value blocks would end as soon as a client overwrites it. Now none does.
    for (int moves = settings.hasShards() ? 2 : 0; moves > 0; moves--) {
      new ShardAdminClient(this).step();
    }
  }

  boolean isActive() {
    return isActive;
  }

  /** Returns an event that a watch has not got yet. */
  public Optional<String> missing() {
    return clients.stream().flatMap(client -> client.missing().stream()).findFirst();
  }

  /**
   * Checks that a restored store, in which nothing has happened yet, has the keys of its backup.
   */
  public void checkRestoredFrom(Value backup) {
    backups.check(StoredSnapshot.of(backup.unsafeArray()), 0, true);
  }

  /** Returns the last backup that was taken; null if there is none. */
  public @Nullable Value lastBackup() {
    return backups.last();
  }

  /**
   * Checks that each node reads all keys, deletes some, and adds one unless the store is full.
   * Blocks.
   */
  public void checkService() {
    for (Server server : cluster.servers()) {
      checkServed(
          server,
          new KvRequest.Scan(
              new PageQuery(
                  KeyRange.ALL,
                  false,
                  Integer.MAX_VALUE,
                  Long.MAX_VALUE,
                  ReadConsistency.LINEARIZABLE)));
      checkServed(
          server,
          new KvRequest.DeleteRange(
              new RangeDeletion(List.of(KeyRange.prefix(new byte[] {'k'})), 0, 0), null));
      if (!settings.fills()) {
        Key key = SimulatedUser.ADMIN.key(random.nextInt(settings.keys()));
        checkServed(
            server,
            new KvRequest.Put(
                new Command.Put(key, value(1), Command.NO_DEADLINE, Precondition.NONE), null));
      }
    }
  }

  private void checkServed(Server server, KvRequest<?> request) {
    for (int attempt = 0; attempt < 5; attempt++) {
      Operation operation = judge.invoke(SimulatedUser.ADMIN, request, Duration.ZERO);
      var _ = process.await(send(operation, request, server, () -> 0), Duration.ofSeconds(30));
      if (operation.isDecided()) {
        return;
      }
      process.sleep(Duration.ofSeconds(1));
    }
    simulator.fail(
        new AssertionError(server.name() + " does not serve " + Descriptions.of(request)));
  }

  /** Returns a number that nothing else has. */
  long nextNumber() {
    return firstNumber + ++numbers;
  }

  /** Returns a value that begins with a new number, and has at least this size. */
  Value value(int bytes) {
    byte[] number =
        Long.toString(nextNumber(), Character.MAX_RADIX).getBytes(StandardCharsets.UTF_8);
    return Value.wrap(Arrays.copyOf(number, Math.max(bytes, number.length)));
  }

  /** Returns the latest leases of a user, some of which may have ended. */
  List<Long> leasesOf(SimulatedUser user) {
    return leases.computeIfAbsent(user, _ -> new ArrayList<>());
  }

  void share(SimulatedUser user, long lease) {
    leasesOf(user).add(lease);
    if (leasesOf(user).size() > LEASES_SHARED) {
      leasesOf(user).removeFirst();
    }
  }

  void think(double leastMillis, double mostMillis) {
    process.sleep(random.millis(leastMillis, mostMillis));
  }

  /** Returns a server that is up, as soon as there is one. It may be paused or cut off. */
  Server anyServer() {
    while (cluster.servers().isEmpty()) {
      think(50, 200);
    }
    return random.pick(cluster.servers());
  }

  /** Waits for a reply, but often less long than the server may take. */
  <T> Optional<T> await(CompletableFuture<Optional<T>> reply) {
    return process.await(reply, random.millis(20, 8_000)).flatMap(Function.identity());
  }

  /** Sends a request to any server, and returns its reply if one comes in time. */
  <T> Optional<T> call(
      SimulatedUser user,
      Action action,
      String name,
      BiFunction<Server, Admission.Granted, CompletableFuture<T>> use) {
    Server server = anyServer();
    return await(server.serve(user, action, () -> name, granted -> use.apply(server, granted)));
  }

  /** Makes one attempt of a request about keys. The judge gets the reply even if it comes late. */
  void attempt(Operation operation, Server server) {
    var _ = await(send(operation, operation.request(), server, () -> 0));
  }

  void attemptInBackground(Operation operation, Server server) {
    var _ = send(operation, operation.request(), server, () -> 0);
  }

  void attemptInBackground(
      Operation operation, Server server, ClientRequest.Connection connection) {
    var _ = send(operation, operation.request(), server, connection);
  }

  private <R> CompletableFuture<Optional<Boolean>> send(
      Operation operation,
      KvRequest<R> request,
      Server server,
      ClientRequest.Connection connection) {
    boolean onlyReads =
        request instanceof KvRequest.Read
            || (request instanceof KvRequest.OrderedTxn(var txn, _) && txn.onlyReads());
    return server
        .serve(
            operation.user(),
            connection,
            onlyReads ? Action.READ_KEYS : Action.WRITE_KEYS,
            operation::toString,
            granted -> execute(request, granted, server))
        .thenAccept(judge.attempt(operation, request, server.name()))
        .handle(
            (_, error) -> {
              if (error != null) {
                simulator.fail(error);
              }
              return Optional.of(true);
            });
  }

  private static <R> CompletableFuture<R> execute(
      KvRequest<R> request, Admission.Granted caller, Server server) {
    if (!(request instanceof KvRequest.Scan)) {
      return caller.store().execute(request);
    }
    return server
        .connections()
        .read(
            () -> caller.store().execute(request),
            reply ->
                reply instanceof PageReply.Page page
                    ? ResponseBudget.bytesOf(page.entries(), true)
                    : 0,
            reply -> reply instanceof PageReply page ? ResponseValues.of(page, true) : List.of())
        .thenApply(reply -> reply.orElseGet(() -> request.refused(Refusal.OVERLOADED)));
  }
}
