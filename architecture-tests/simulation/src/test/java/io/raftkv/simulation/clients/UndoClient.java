package io.raftkv.simulation.clients;

import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.RevisionReply;
import io.raftkv.application.folder.SpaceUsage;
import io.raftkv.application.folder.UsageCounter;
import io.raftkv.application.folder.UsageWalk;
import io.raftkv.application.plan.Cursor;
import io.raftkv.application.plan.Difference;
import io.raftkv.application.plan.KeyRules;
import io.raftkv.application.plan.PlanWriter;
import io.raftkv.application.plan.Planner;
import io.raftkv.application.plan.Reads;
import io.raftkv.application.plan.WriteLimits;
import io.raftkv.application.undo.Diff;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.ClockCorrection;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.SimulatedUser;
import io.raftkv.simulation.model.UndoRules;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares some keys with their past, and reverts them while other clients write. */
record UndoClient(Workload workload) implements Client {
  @Override
  public void step() {
    workload.think(200, 3_000);
    SimulatedUser user =
        workload.settings.hasUsers() && workload.random.nextBoolean()
            ? SimulatedUser.TENANT_X
            : SimulatedUser.ADMIN;
    int first = workload.random.nextInt(workload.settings.keys());
    List<Key> keys =
        IntStream.range(first, Math.min(first + 10, workload.settings.keys()))
            .mapToObj(user::key)
            .toList();
    long millis = workload.simulator.millis() - workload.random.between(100, 5_000);
    listChanges(user, keys.getFirst());
    countUsage(user, keys);
    UndoRules rules = workload.judge.undo(user);
    List<Difference> plan =
        diff(user, new KeyRange(keys.getFirst(), true, keys.getLast(), true), millis, "");
    if (plan == null) {
      return;
    }
    rules.diffed(keys, millis, plan);
    List<PlanWriter.Write> changes = plan.stream().map(UndoClient::write).toList();
    // A revert may be repeated, even after its reply.
    for (int attempts = workload.random.between(1, 2); attempts > 0; attempts--) {
      workload.think(1, 1_000);
      revert(user, changes, rules);
    }
  }

  /** Pages may come from different groups while the keys move, but none may repeat a key. */
  private void countUsage(SimulatedUser user, List<Key> keys) {
    KeyRange range = new KeyRange(keys.getFirst(), true, keys.getLast(), true);
    var request = new KvRequest.ListSizes(List.of(range), 4, ReadConsistency.STALE);
    Optional<UsageWalk.Reply> reply =
        workload.call(
            user,
            Action.READ_KEYS,
            "a count of the usage",
            (server, caller) ->
                new UsageWalk(
                        caller.store(),
                        request,
                        8,
                        new UsageCounter(new byte[0], "", UsageCounter.LIMIT_MAX),
                        server.process().pool(),
                        () -> CompletableFuture.completedFuture(true))
                    .run());
    if (reply.orElse(null) instanceof UsageWalk.Counted(SpaceUsage usage, _)) {
      List<Key> counted = usage.largestKeys().stream().map(SpaceUsage.Entry::name).toList();
      workload.simulator.check(
          counted.stream().distinct().count() == counted.size()
              && usage.entries().stream().allMatch(entry -> range.contains(entry.name())),
          () -> "the usage has a key twice, or one outside of its range: " + usage);
    }
  }

  private void listChanges(SimulatedUser user, Key key) {
    long sentNanos = workload.simulator.nanos();
    var request =
        new KvRequest.ListChanges(
            List.of(KeyRange.of(key)),
            ChangesReply.Position.after(Long.MAX_VALUE),
            0,
            1,
            10,
            ReadConsistency.LINEARIZABLE,
            null);
    Optional<ChangesReply> reply =
        workload.call(
            user,
            Action.READ_KEYS,
            "a list of changes",
            (server, caller) -> caller.store().execute(request));
    if (reply.orElse(null) instanceof ChangesReply.Rows rows) {
      workload.judge.past().changes(user, key, sentNanos, rows);
      rows.rows().stream().limit(1).forEach(row -> readRevision(user, key, row.position()));
    }
  }

  private void readRevision(SimulatedUser user, Key key, ChangesReply.Position at) {
    var request =
        new KvRequest.ReadRevision(List.of(KeyRange.of(key)), at.group(), at.revision(), 0);
    Optional<RevisionReply> reply =
        workload.call(
            user,
            Action.READ_KEYS,
            "a read of a revision",
            (server, caller) -> caller.store().execute(request));
    if (reply.orElse(null) instanceof RevisionReply.Part part) {
      workload.judge.past().revision(user, key, at.revision(), part);
    }
  }

  /** Reads each page from any node. Returns null after a failure. */
  private @Nullable List<Difference> diff(
      SimulatedUser user, KeyRange range, long millis, String cursor) {
    Optional<Reads.Reply<Planner.Page>> reply =
        workload.call(
            user,
            Action.READ_KEYS,
            "a diff",
            (server, caller) ->
                new Planner(
                        new Cursor(cursor),
                        from -> new Diff(from, range, 0, millis, false),
                        new KeyRules(caller.store(), WriteLimits.NONE, true),
                        null)
                    .page(new Reads(caller.store(), server.process().pool())));
    if (!(reply.orElse(null) instanceof Reads.Done<Planner.Page>(Planner.Page page))) {
      return null;
    }
    String next = page.next();
    List<Difference> rest = next == null ? List.of() : diff(user, range, millis, next);
    return rest == null
        ? null
        : Stream.concat(page.lines().stream().map(Planner.Line::difference), rest.stream())
            .toList();
  }

  private static PlanWriter.Write write(Difference difference) {
    VersionedValue old = difference.wanted();
    Command.Change change =
        old == null
            ? new Command.Delete(difference.key(), Precondition.NONE)
            : new Command.Put(
                difference.key(),
                old.value().inMemory(),
                old.deadlineMillis(),
                Precondition.NONE,
                old.lease());
    return new PlanWriter.Write(difference.key(), change, difference.modRevision());
  }

  private void revert(SimulatedUser user, List<PlanWriter.Write> plan, UndoRules rules) {
    int began = workload.judge.timeline().now();
    Server server = workload.anyServer();
    // A clock that is far off changes a deadline by some milliseconds. ScenarioTest has that case.
    // With shards, any node may pass the write on.
    boolean isFarOff =
        (workload.settings.hasShards() ? workload.cluster.servers() : List.of(server))
            .stream()
                .map(
                    each ->
                        ClockCorrection.between(each.clock().millis(), workload.simulator.millis()))
                .anyMatch(correction -> correction.millis() != 0);
    List<PlanWriter.Write> step =
        plan.stream()
            .filter(
                write ->
                    !(isFarOff
                        && write.change() instanceof Command.Put put
                        && put.deadlineMillis() != 0))
            .toList();
    List<Command.Change> changes =
        step.stream().map(write -> Objects.requireNonNull(write.change())).toList();
    workload
        .await(
            server.serve(
                user,
                Action.WRITE_KEYS,
                () -> "a revert",
                caller ->
                    new PlanWriter(
                            new Reads(
                                new JudgedStore(
                                    workload, user, server.name(), caller.store(), changes),
                                server.process().pool()),
                            WriteLimits.NONE,
                            null)
                        .writeEach(step, key -> caller.callerShards().groupOf(KeyRange.of(key)))))
        .ifPresent(result -> rules.reverted(began, changes, result));
  }

  /** Shows a revert's requests to the judge, which then checks their preconditions and effects. */
  private record JudgedStore(
      Workload workload,
      SimulatedUser user,
      String node,
      KeyValueStore store,
      List<Command.Change> plan)
      implements KeyValueStore {
    @Override
    public <R> CompletableFuture<R> execute(KvRequest<R> request) {
      workload.simulator.check(
          request instanceof KvRequest.Scan
              || (request instanceof KvRequest.OrderedTxn txn
                  && txn.transaction()
                      .accesses()
                      .allMatch(
                          access ->
                              plan.stream()
                                  .anyMatch(
                                      change -> change.key().equals(access.range().soleKey())))),
          () -> "a revert leaves its plan: " + Descriptions.of(request));
      Consumer<Optional<R>> judge =
          workload.judge.attempt(
              workload.judge.invoke(user, request, Duration.ZERO), request, node);
      return store
          .execute(request)
          .thenApply(
              reply -> {
                judge.accept(Optional.of(reply));
                return reply;
              });
    }

    @Override
    public Leases leases() {
      return store.leases();
    }

    @Override
    public Deadlines deadlines() {
      return store.deadlines();
    }
  }
}
