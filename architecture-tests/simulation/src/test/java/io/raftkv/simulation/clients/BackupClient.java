package io.raftkv.simulation.clients;

import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.StoredSnapshot;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.SimulatedUser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes backups, reads them with the real reader, and has them judged. */
final class BackupClient implements Client {
  private final Workload workload;
  private @Nullable Value last;
  private int steps;

  BackupClient(Workload workload) {
    this.workload = workload;
  }

  @Nullable Value last() {
    return last;
  }

  @Override
  public void step() {
    workload.think(300, 6_000);
    int invoked = workload.judge.timeline().now();
    Server server = workload.anyServer();
    ReadConsistency least = ++steps % 3 == 0 ? ReadConsistency.LINEARIZABLE : ReadConsistency.STALE;
    CompletableFuture<Optional<BackupReply>> reply =
        server.serve(
            SimulatedUser.ADMIN,
            Action.COPY_STATE,
            () -> "a backup",
            _ -> server.snapshots().backup(server.process()::start, least));
    if (workload
            .process
            .await(reply, Duration.ofSeconds(15))
            .flatMap(Function.identity())
            .orElse(null)
        instanceof BackupReply.Opened opened) {
      workload
          .simulator
          .trace()
          .cluster(
              () ->
                  server.name()
                      + " has taken a backup since state "
                      + invoked
                      + "; doubt: "
                      + opened.doubt());
      workload.simulator.check(
          least == ReadConsistency.STALE || opened.doubt() == null,
          () -> "a backup without a quorum that nobody has asked for");
      try (InputStream contents = opened.contents()) {
        StoredSnapshot backup = StoredSnapshot.of(contents.readAllBytes());
        check(backup, invoked, opened.doubt() == null);
        last = backup.file();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  void check(StoredSnapshot backup, int invoked, boolean hasQuorum) {
    StateMachine state = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
    backup.installInto(ReplicatedState.of(state));
    Map<Key, VersionedValue> keys = new TreeMap<>();
    state
        .keySpace()
        .scan(
            KeyRange.ALL,
            Long.MAX_VALUE,
            false,
            entry -> keys.put(entry.key(), entry.versioned()) == null);
    Simulator simulator = workload.simulator;
    simulator.countIf(!hasQuorum, RareEvent.BACKUP_WITHOUT_QUORUM);
    simulator.countIf(!state.ownership().map().live().isEmpty(), RareEvent.BACKUP_WITH_SHARDS);
    simulator.check(
        state.ownership().ownedRanges().isAll(),
        () -> "a backup has only " + Descriptions.of(state.ownership().ownedRanges()));
    workload.judge.reads().checkBackup(keys, invoked, hasQuorum);
  }
}
