package io.raftkv.adapters.raft.gossip;

import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.PeerStatus.Sample;
import io.raftkv.domain.hash.AppliedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Compares the state of this replica with those of the other nodes after the same entries. Each
 * node keeps the hash of its state after every 64th entry for a while, and sends the newest hashes
 * with its report. The state computes its hash anyway, so a sample costs one write to an array.
 */
public final class DivergenceDetector {
  private static final Logger LOG = LogManager.getLogger(DivergenceDetector.class);

  /** The number of entries between two samples. It must be the same on all nodes. */
  private static final int SAMPLE_INTERVAL = 64;

  private static final int SAMPLES_KEPT = 4_096;
  private static final int SAMPLES_SENT = 4;

  private final AtomicReferenceArray<@Nullable Sample> kept =
      new AtomicReferenceArray<>(SAMPLES_KEPT);
  private volatile @Nullable Sample newest;
  private volatile long newestKept = -1;

  /** The last differing hash of each node whose state differs from this one, by the node's name. */
  private final Map<String, Sample> different = new HashMap<>(); // guarded by itself

  private final Map<String, Long> same = new HashMap<>(); // guarded by different
  private volatile int mismatches;

  /** The result of a comparison. */
  enum Verdict {
    /** This node's state is right, or nothing is known against it. */
    FINE,
    /** This node's state is wrong. */
    WRONG
  }

  /** Notes the hash of the state after an entry. Called on the apply thread. */
  public void applied(AppliedState view) {
    Sample sample = new Sample(view.appliedIndex(), view.hash().high(), view.hash().low());
    newest = sample;
    if (view.appliedIndex() % SAMPLE_INTERVAL == 0) {
      kept.set(slot(view.appliedIndex()), sample);
      newestKept = view.appliedIndex();
    }
  }

  private static int slot(long index) {
    return (int) (index / SAMPLE_INTERVAL % SAMPLES_KEPT);
  }

  /** Returns the newest samples, for this node's report. */
  List<Sample> samples() {
    List<Sample> samples = new ArrayList<>();
    long index = newestKept;
    for (int i = 0; i < SAMPLES_SENT && index >= 0; i++, index -= SAMPLE_INTERVAL) {
      Sample sample = kept.get(slot(index));
      if (sample != null && sample.index() == index) {
        samples.add(sample);
      }
    }
    Sample last = newest;
    if (last != null) {
      samples.add(last);
    }
    return samples;
  }

  private @Nullable Sample at(long index) {
    Sample last = newest;
    if (last != null && last.index() == index) {
      return last;
    }
    Sample sample = index % SAMPLE_INTERVAL == 0 ? kept.get(slot(index)) : null;
    return sample != null && sample.index() == index ? sample : null;
  }

  /**
   * Compares the report of a peer with this node's samples.
   *
   * @param voters the number of members
   * @param fromLeader whether the peer leads
   */
  Verdict compare(PeerStatus report, int voters, boolean fromLeader) {
    for (Sample theirs : report.samples()) {
      Sample mine = at(theirs.index());
      if (mine != null) {
        Verdict verdict = compare(report.nodeId(), mine, theirs, voters, fromLeader);
        if (verdict == Verdict.WRONG) {
          return verdict;
        }
      }
    }
    return Verdict.FINE;
  }

  private Verdict compare(
      String nodeId, Sample mine, Sample theirs, int voters, boolean fromLeader) {
    synchronized (different) {
      if (mine.equals(theirs)) {
        same.merge(nodeId, theirs.index(), Math::max);
        Sample before = different.get(nodeId);
        if (before != null && before.index() <= theirs.index()) {
          different.remove(nodeId); // its state was replaced since
          mismatches = different.size();
        }
        return Verdict.FINE;
      }
      if (!different.containsKey(nodeId)) {
        LOG.error(
            "the state after entry {} differs between this node and {}: {}{} here, {}{} there",
            mine.index(),
            nodeId,
            Long.toHexString(mine.high()),
            Long.toHexString(mine.low()),
            Long.toHexString(theirs.high()),
            Long.toHexString(theirs.low()));
      }
      different.put(nodeId, theirs);
      same.remove(nodeId);
      mismatches = different.size();
      boolean outvoted = 2 * different.size() > voters;
      boolean supported = 2 * (same.size() + 1) > voters;
      return outvoted || (fromLeader && !supported) ? Verdict.WRONG : Verdict.FINE;
    }
  }

  /** Forgets a node that has left the cluster, since its state says nothing about the members. */
  void forget(String nodeId) {
    synchronized (different) {
      different.remove(nodeId);
      same.remove(nodeId);
      mismatches = different.size();
    }
  }

  /** Returns the number of other nodes whose state differs from this one. */
  public int mismatches() {
    return mismatches;
  }
}
