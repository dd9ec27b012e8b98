package io.raftkv.simulation.clients;

import io.raftkv.application.api.kv.HistoryReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.model.SimulatedUser;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads keys at past times, and their histories. */
record PastClient(Workload workload) implements Client {
  @Override
  public void step() {
    workload.think(50, 600);
    SimulatedUser user =
        workload.settings.hasUsers()
            ? workload.random.pick(List.of(SimulatedUser.values()))
            : SimulatedUser.ADMIN;
    Key key = user.key(workload.random.nextInt(workload.settings.keys()));
    long millis =
        workload.simulator.millis()
            - workload.random.between(0, workload.random.oneOf(20, 20, 5_000, 30_000));
    switch (workload.random.nextInt(3)) {
      case 0 -> get(user, key, millis);
      case 1 -> list(user == SimulatedUser.GUEST ? SimulatedUser.ADMIN : user, millis);
      default -> history(user, key);
    }
  }

  private <R> @Nullable R send(SimulatedUser user, KvRequest.Read<R> request) {
    return workload
        .call(
            user,
            Action.READ_KEYS,
            "a read of the past",
            (_, caller) -> caller.store().execute(request))
        .orElse(null);
  }

  private void get(SimulatedUser user, Key key, long millis) {
    ReadReply reply = send(user, new KvRequest.Get(key, 0, ReadConsistency.LINEARIZABLE, millis));
    if (reply != null && !(reply instanceof ReadFailure)) {
      workload
          .judge
          .past()
          .read(
              user, key, millis, reply instanceof ReadReply.Found found ? found.versioned() : null);
    }
  }

  /** Lists in short pages, each from any node. */
  private void list(SimulatedUser user, long millis) {
    List<Key> keys =
        IntStream.range(0, workload.settings.keys()).mapToObj(user::key).sorted().toList();
    KeyRange range = new KeyRange(keys.getFirst(), true, keys.getLast(), true);
    PageQuery query =
        new PageQuery(
                range, workload.random.chance(0.5), 5, Long.MAX_VALUE, ReadConsistency.LINEARIZABLE)
            .at(millis);
    Set<Key> absent = new TreeSet<>(keys);
    while (send(user, new KvRequest.Scan(query)) instanceof PageReply.Page page) {
      for (KeyEntry entry : page.entries()) {
        absent.remove(entry.key());
        workload.judge.past().read(user, entry.key(), millis, entry.versioned());
      }
      if (!page.hasMore()) {
        absent.forEach(key -> workload.judge.past().read(user, key, millis, null));
        return;
      }
      query = query.withRanges(query.rangesAfter(page.entries().getLast().key()));
    }
  }

  /**
   * Returns the first group's compacted revision if that group had the key then, and otherwise 0.
   */
  private long compacted(Key key) {
    StateMachine first = workload.cluster.first();
    ShardOwnership ownership = first.ownership();
    return ownership.journal().ownedAt(first.compacted(), ownership.ownedRanges()).contains(key)
        ? first.compacted()
        : 0;
  }

  private void history(SimulatedUser user, Key key) {
    long sentNanos = workload.simulator.nanos();
    long compacted = compacted(user.toStore(key));
    if (send(
            user,
            new KvRequest.History(
                key, Long.MAX_VALUE, Integer.MAX_VALUE, ReadConsistency.LINEARIZABLE))
        instanceof HistoryReply.Events found) {
      workload.judge.past().history(user, key, sentNanos, compacted, found);
    }
  }
}
