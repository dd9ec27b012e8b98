package io.raftkv.simulation.cluster;

import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.application.archive.Archive;
import io.raftkv.application.archive.ArchiveSource;
import io.raftkv.application.archive.Replay;
import io.raftkv.application.archive.RestorePoints;
import io.raftkv.application.backup.RetentionPolicy;
import io.raftkv.application.backup.port.BackupFormat;
import io.raftkv.application.backup.port.BackupObserver;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.application.backup.port.Decryptor;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.bootstrap.core.BackupPorts;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.StoredSnapshot;
import io.raftkv.simulation.model.PrefixRules;
import io.raftkv.testkit.backup.MemoryBackupStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The continuous backup of a cluster. Each moment that it restores must be a state that existed.
 */
public final class ContinuousBackup {
  private static final ChangeCodec CODEC = new ChangeLogCodec();
  private static final Decryptor PLAIN = (stored, _) -> stored;

  private final MemoryBackupStore files = new MemoryBackupStore();
  private final SimulatedCluster cluster;
  private final Simulator simulator;
  private final PrefixRules rules;
  private final Duration window;
  private boolean hasFaults = true;

  private record PlainFormat() implements BackupFormat {
    @Override
    public Encryption encryption() {
      return Encryption.NONE;
    }

    @Override
    public void write(InputStream snapshot, OutputStream out) throws IOException {
      snapshot.transferTo(out);
    }
  }

  private record Unobserved() implements BackupObserver {
    @Override
    public void found(Optional<Instant> newest, int count) {}

    @Override
    public void advanced(long bytes) {}

    @Override
    public void kept(String name, long bytes, Duration took) {}

    @Override
    public void removed(int count) {}

    @Override
    public void spared(int count) {}

    @Override
    public void refused(String why) {}

    @Override
    public void failed(IOException error) {}
  }

  /** Switches the backup on, in a cluster that has not started yet. */
  public ContinuousBackup(SimulatedCluster cluster, PrefixRules rules) {
    this.cluster = cluster;
    this.simulator = cluster.simulator();
    this.rules = rules;
    this.window = Duration.ofSeconds(simulator.random().oneOf(20, 3_600));
    cluster.backUpBy(this::create);
    simulator.every(Duration.ofSeconds(3), this::checkRandomMoment);
  }

  private BackupPorts create(SimulatedProcess process) {
    return new BackupPorts(
        new SimulatedBucket(files, process, () -> hasFaults),
        new PlainFormat(),
        out -> out,
        new RetentionPolicy(1, 0),
        Duration.ofSeconds(25),
        Optional.of(window),
        new Unobserved(),
        IOException::toString);
  }

  public void stopFaults() {
    hasFaults = false;
  }

  /** Returns the backup as the other site of a standby's server. */
  ChangeSource source(SimulatedProcess process) {
    simulator.count(RareEvent.STANDBY_BEHIND_BUCKET);
    return new ArchiveSource(
        new SimulatedBucket(files, process, () -> hasFaults),
        CODEC,
        PLAIN,
        SnapshotContents::load,
        process::nanoTime,
        () -> false);
  }

  private void checkRandomMoment() {
    try {
      for (Archive archive : Archive.all(files, CODEC)) {
        RestorePoints points = new RestorePoints(archive, PLAIN);
        simulator.countIf(points.spans().size() > 1, RareEvent.CONTINUOUS_BACKUP_HAS_GAP);
        if (!points.spans().isEmpty()) {
          RestorePoints.Span span = simulator.random().pick(points.spans());
          simulator.check(
              span.gap() == null || !span.gap().contains("is missing"),
              () -> "a chain is broken: " + span.gap());
          checkMoment(
              points, span, simulator.random().nextLong(span.fromMillis(), span.toMillis() + 1));
        }
      }
    } catch (IOException e) {
      simulator.fail(e);
    }
  }

  private void checkMoment(RestorePoints points, RestorePoints.Span span, long millis)
      throws IOException {
    Replay replay;
    try {
      replay = points.toTime(millis);
    } catch (IOException e) {
      // The first backup of a span may have a write that another clock has dated later.
      simulator.check(
          millis - span.fromMillis() <= 2L * cluster.settings().clockErrorMillis(),
          () -> e + " in " + span);
      return;
    }
    simulator.count(RareEvent.MOMENT_RESTORED);
    var _ = restore(replay);
  }

  private Map<Key, VersionedValue> restore(Replay replay) throws IOException {
    StateMachine base = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
    try (InputStream in = files.read(replay.base().name().text())) {
      StoredSnapshot.of(in.readAllBytes()).installInto(ReplicatedState.of(base));
    }
    Map<Key, VersionedValue> keys = new TreeMap<>();
    base.keySpace()
        .scan(
            KeyRange.ALL,
            Long.MAX_VALUE,
            false,
            entry -> keys.put(entry.key(), entry.versioned()) == null);
    long[] revision = {base.view().revision()};
    replay.run(
        PLAIN,
        record -> {
          revision[0] = record.end().revision();
          for (KeyWrite write : record.keys()) {
            TransferredKey.Content now = write.content();
            keys.compute(
                write.key(),
                (_, _) ->
                    now == null
                        ? null
                        : VersionedValue.copy(
                            now.value(),
                            now.version(),
                            now.createRevision(),
                            now.modRevision(),
                            now.deadlineMillis(),
                            now.lease()));
          }
        },
        Runnable::run);
    rules.check(keys, replay.millis(), "a restored moment");
    if (cluster.first().ownership().isUndivided()) {
      rules.checkAt(revision[0], keys, "a restored moment");
    }
    return keys;
  }

  /** Returns why the backup does not yet restore a cluster that is at rest. */
  public Optional<String> missing() {
    try {
      RestorePoints points =
          new RestorePoints(Archive.of(files, CODEC, cluster.first().view().storeId()), PLAIN);
      return contents(restore(points.toLatest())).equals(contents(cluster.keys()))
          ? Optional.empty()
          : Optional.of("the continuous backup has other keys");
    } catch (IOException e) {
      return Optional.of(e.toString());
    }
  }

  private static List<TransferredKey> contents(Map<Key, VersionedValue> keys) {
    return keys.entrySet().stream()
        .map(key -> new TransferredKey(key.getKey(), key.getValue().content()))
        .toList();
  }
}
