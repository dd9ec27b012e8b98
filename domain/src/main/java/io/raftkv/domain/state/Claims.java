package io.raftkv.domain.state;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Claim;
import io.raftkv.domain.shard.ShardEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The claims that transactions over several shards have in one group. The apply thread changes
 * them; any thread may call the public methods.
 */
public final class Claims {
  private static final ShardEntry.ClaimGate UNUSED = new ShardEntry.ClaimGate(0, 0);

  private final StateHash hash;
  private ShardEntry.ClaimGate gate = UNUSED;
  private volatile List<Claim> open = List.of();

  /** The open claims, and those whose edits readers cannot see yet. */
  private volatile List<Claim> forReaders = List.of();

  Claims(StateHash hash) {
    this.hash = hash;
  }

  /** Returns the claims that are not settled, and the records of committed transactions. */
  public List<Claim> open() {
    return open;
  }

  /** Returns the claim of the transaction; null if it has none here. */
  public @Nullable Claim find(UUID id) {
    return open.stream().filter(claim -> claim.id().equals(id)).findFirst().orElse(null);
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
        .filter(claim -> ranges.stream().anyMatch(claim::blocks))
        .map(Claim::id)
        .toList();
  }

  /** Lets readers pass the settled claims. Call this method after the view was published. */
  void publish() {
    forReaders = open;
  }

  /** Returns whether some key of the range is claimed. */
  boolean block(KeyRange range) {
    for (Claim claim : open) {
      if (claim.blocks(range)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether one of the keys is claimed. */
  public boolean blockAny(Iterable<Key> keys) {
    if (!open.isEmpty()) {
      for (Key key : keys) {
        if (block(KeyRange.of(key))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether a transaction that is not over has keys in the range. */
  boolean touch(KeyRange range) {
    return !touching(range).isEmpty();
  }

  /** Returns the transactions that are not over, and have keys in the range. */
  public List<UUID> touching(KeyRange range) {
    return open.stream()
        .filter(claim -> !claim.keys().intersect(range).isEmpty())
        .map(Claim::id)
        .toList();
  }

  void add(Claim claim) {
    hash.add(ShardDigest.of(claim));
    forReaders = Stream.concat(forReaders.stream(), Stream.of(claim)).toList();
    open = Stream.concat(open.stream(), Stream.of(claim)).toList();
  }

  void remove(Claim claim) {
    hash.remove(ShardDigest.of(claim));
    open = open.stream().filter(other -> !other.id().equals(claim.id())).toList();
  }

  ShardEntry.ClaimGate gate() {
    return gate;
  }

  void pauseUntil(long millis) {
    replace(new ShardEntry.ClaimGate(gate.granted(), millis));
  }

  void replace(ShardEntry.ClaimGate next) {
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
