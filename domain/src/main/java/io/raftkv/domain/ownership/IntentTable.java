package io.raftkv.domain.ownership;

import io.raftkv.domain.hash.ShardDigest;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TxnIntent;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The intents (key locks of two-phase commit) that transactions over several shards have in one
 * group. The apply thread changes them; any thread may call the public methods.
 */
public final class IntentTable {
  private static final ShardEntry.PrepareGate UNUSED = new ShardEntry.PrepareGate(0, 0);

  private final StateHash hash;
  private ShardEntry.PrepareGate gate = UNUSED;
  private volatile List<TxnIntent> open = List.of();

  /** The open intents, and those whose mutations readers cannot see yet. */
  private volatile List<TxnIntent> forReaders = List.of();

  IntentTable(StateHash hash) {
    this.hash = hash;
  }

  /** Returns the intents that are not resolved, and the records of committed transactions. */
  public List<TxnIntent> open() {
    return open;
  }

  /** Returns the intent of the transaction; null if it has none here. */
  public @Nullable TxnIntent find(UUID id) {
    return open.stream().filter(intent -> intent.id().equals(id)).findFirst().orElse(null);
  }

  /** Returns whether no reader has to wait. Cheap. */
  public boolean isQuiet() {
    return forReaders.isEmpty();
  }

  /**
   * Returns the transactions for which a reader of the ranges has to wait, because other groups may
   * show their writes already.
   */
  public List<UUID> pending(List<KeyRange> ranges) {
    return forReaders.stream()
        .filter(intent -> ranges.stream().anyMatch(intent::blocks))
        .map(TxnIntent::id)
        .toList();
  }

  /** Lets readers pass the resolved intents. Call this method after the view was published. */
  public void publish() {
    forReaders = open;
  }

  /** Returns whether some key of the range has an intent. */
  public boolean blocks(KeyRange range) {
    for (TxnIntent intent : open) {
      if (intent.blocks(range)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether one of the keys has an intent. */
  public boolean blocksAny(Iterable<Key> keys) {
    if (!open.isEmpty()) {
      for (Key key : keys) {
        if (blocks(KeyRange.of(key))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether a transaction that is not over has keys in the range. */
  public boolean touches(KeyRange range) {
    return !touching(range).isEmpty();
  }

  /** Returns the transactions that are not over, and have keys in the range. */
  public List<UUID> touching(KeyRange range) {
    return open.stream()
        .filter(intent -> !intent.keys().intersect(range).isEmpty())
        .map(TxnIntent::id)
        .toList();
  }

  public void add(TxnIntent intent) {
    hash.add(ShardDigest.of(intent));
    forReaders = Stream.concat(forReaders.stream(), Stream.of(intent)).toList();
    open = Stream.concat(open.stream(), Stream.of(intent)).toList();
  }

  public void remove(TxnIntent intent) {
    hash.remove(ShardDigest.of(intent));
    open = open.stream().filter(other -> !other.id().equals(intent.id())).toList();
  }

  public ShardEntry.PrepareGate gate() {
    return gate;
  }

  public void pauseUntil(long millis) {
    replace(new ShardEntry.PrepareGate(gate.granted(), millis));
  }

  public void replace(ShardEntry.PrepareGate next) {
    if (!gate.equals(UNUSED)) {
      hash.remove(ShardDigest.of(gate));
    }
    gate = next;
    if (!gate.equals(UNUSED)) {
      hash.add(ShardDigest.of(gate));
    }
  }

  /** Returns the entries for a snapshot. */
  List<ShardEntry> entries() {
    List<ShardEntry> entries = new ArrayList<>(open);
    if (!gate.equals(UNUSED)) {
      entries.add(gate);
    }
    return entries;
  }
}
