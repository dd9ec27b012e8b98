package io.raftkv.simulation.model;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.engine.Simulator;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules for a state that was built from the change log: that of a standby, or of a restored
 * moment.
 */
public final class PrefixRules {
  private final Simulator simulator;
  private final Timeline timeline;
  private final long clockErrorMillis;

  /**
   * The steps of the first and the last version that a key's value may be. They differ for an
   * absent key.
   */
  private record Steps(int first, int last, BitSet part) {}

  public PrefixRules(Simulator simulator, Timeline timeline, long clockErrorMillis) {
    this.simulator = simulator;
    this.timeline = timeline;
    this.clockErrorMillis = clockErrorMillis;
  }

  /** Checks that the keys are exactly those of a revision, in a store that never had a shard. */
  public void checkAt(long revision, Map<Key, VersionedValue> keys, String owner) {
    keys.keySet().forEach(timeline::of);
    for (KeyHistory history : timeline.of(KeyRange.ALL)) {
      simulator.check(
          history.isLeftBy(history.changeAt(revision), keys.get(history.key)),
          () ->
              owner
                  + " has "
                  + history.key.utf8()
                  + "="
                  + Descriptions.of(keys.get(history.key))
                  + " at revision "
                  + revision);
    }
  }

  /**
   * Checks that the keys have each step whole or not at all, a prefix of each shard's steps, and
   * all steps before a time.
   */
  public void check(Map<Key, VersionedValue> keys, long completeMillis, String owner) {
    keys.keySet().forEach(timeline::of);
    Map<Key, Steps> seen = new HashMap<>();
    timeline
        .of(KeyRange.ALL)
        .forEach(history -> seen.put(history.key, stepsOf(history, keys.get(history.key), owner)));
    Map<BitSet, Timeline.Step> firstMissing = new HashMap<>();
    for (int number = 1; number <= timeline.now(); number++) {
      Timeline.Step step = timeline.step(number);
      List<Steps> touched =
          step.versions.keySet().stream()
              .map(key -> Objects.requireNonNull(seen.get(key)))
              .toList();
      boolean isThere = touched.stream().anyMatch(steps -> steps.first() >= step.number);
      boolean isMissing = touched.stream().anyMatch(steps -> steps.last() < step.number);
      simulator.check(!(isThere && isMissing), () -> owner + " has a part of " + step);
      simulator.check(
          !isMissing || step.millis >= completeMillis - 2 * clockErrorMillis,
          () ->
              owner
                  + " is complete up to "
                  + completeMillis
                  + ", but lacks "
                  + step
                  + " of "
                  + step.millis);
      // A transaction over shards may stand anywhere while it holds its keys. So may its key that
      // leaves with a lease.
      for (Steps steps : step.isOverShards || step.revision == 0 ? List.<Steps>of() : touched) {
        Timeline.Step earlier =
            isMissing
                ? firstMissing.putIfAbsent(steps.part(), step)
                : firstMissing.get(steps.part());
        simulator.check(
            !isThere || earlier == null, () -> owner + " has " + step + " without " + earlier);
      }
    }
  }

  /**
   * Checks that a key has its primary's create revision, and no mod revision that means another
   * version there. A conditional write would then overwrite what its client has not seen.
   */
  private void checkRevisions(KeyHistory history, VersionedValue seen, String owner) {
    simulator.check(
        history.versions.stream()
                .anyMatch(
                    version ->
                        version.createRevision == seen.createRevision()
                            && version.hasContentOf(seen))
            && history.versions.stream()
                .allMatch(
                    version -> version.modRevision != seen.modRevision() || version.matches(seen)),
        () ->
            owner
                + " has misleading revisions in "
                + history.key.utf8()
                + "="
                + Descriptions.of(seen));
  }

  /** Compares no mod revisions, since a standby has its own if the primary has shards. */
  private Steps stepsOf(KeyHistory history, @Nullable VersionedValue seen, String owner) {
    IntSummaryStatistics steps =
        history.versions.stream()
            .filter(
                version ->
                    seen == null
                        ? !version.exists()
                        : version.version == seen.version() && version.hasContentOf(seen))
            .mapToInt(version -> version.step)
            .summaryStatistics();
    simulator.check(
        steps.getCount() > 0,
        () ->
            owner
                + " has "
                + history.key.utf8()
                + "="
                + Descriptions.of(seen)
                + ", which never existed");
    if (seen != null) {
      checkRevisions(history, seen, owner);
    }
    return new Steps(steps.getMin(), steps.getMax(), timeline.partOf(history.key));
  }
}
