package io.raftkv.domain.snapshot;

import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.history.HistoryImage;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.OwnedKeys;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.standby.StandbyState;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory snapshot of the whole state at one log index, which stays readable while writes
 * continue.
 *
 * <p>The history since that view is kept until the image is closed, so close it soon. If this takes
 * more memory than {@link Retention#imageBytes}, the image {@linkplain #isVoid becomes void}. An
 * image is created on the apply thread, read by any one thread and closed by any.
 */
public final class StateImage implements StateSource, OwnedKeys {
  private final KeySpace keySpace;
  private final ChangeHistory history;
  private final HistoryImage blocks;
  private final KeySpace.Pin pin;
  private final AppliedState view;
  private final List<Lease> leases;
  private final long compacted;
  private final int longestKeyBytes;
  private final List<AuthEntry> authEntries;
  private final List<ClientSession> clients;
  private final List<ShardEntry> shards;
  private final @Nullable StandbyState standby;
  private volatile boolean spoiled;
  private volatile boolean onlyOwned;

  public StateImage(
      KeySpace keySpace,
      ChangeHistory history,
      HistoryImage blocks,
      AppliedState view,
      List<Lease> leases,
      long compacted,
      List<AuthEntry> authEntries,
      List<ClientSession> clients,
      List<ShardEntry> shards,
      @Nullable StandbyState standby) {
    this.standby = standby;
    this.keySpace = keySpace;
    this.history = history;
    this.view = view;
    this.leases = leases;
    this.compacted = compacted;
    this.longestKeyBytes = keySpace.longestKeyBytes();
    this.authEntries = authEntries;
    this.clients = clients;
    this.shards = shards;
    this.blocks = blocks;
    this.pin = keySpace.pin(view.revision(), this::spoil);
  }

  @Override
  public AppliedState view() {
    return view;
  }

  @Override
  public long compacted() {
    return compacted;
  }

  @Override
  public int longestKeyBytes() {
    return longestKeyBytes;
  }

  @Override
  public boolean isVoid() {
    return spoiled || !keySpace.holds(view.revision());
  }

  /**
   * Says that only the {@linkplain #ownedRanges owned} keys will be read. The image then stays good
   * while other keys arrive, and while the group gives keys away.
   */
  public StateImage forOwnedKeys() {
    onlyOwned = true;
    return this;
  }

  private boolean spoil(Key key, VersionedValue next) {
    boolean keepsPast = next.previous() != null && next.modRevision() > view.revision();
    if (!onlyOwned || (!keepsPast && ownedRanges().contains(key))) {
      spoiled = true;
    }
    return spoiled;
  }

  /** Returns whether the image is void because keys moved to this group or from it. */
  public boolean isSpoiled() {
    return spoiled;
  }

  @Override
  public List<ShardEntry> shards() {
    return shards;
  }

  @Override
  public List<Lease> leases() {
    return leases;
  }

  @Override
  public void scan(Predicate<KeyEntry> visitor) {
    scan(KeyRange.ALL, visitor);
  }

  @Override
  public KeyRanges ownedRanges() {
    for (ShardEntry entry : shards) {
      if (entry instanceof ShardEntry.OwnedRanges(KeyRanges ownedRanges, long _)) {
        return ownedRanges;
      }
    }
    return KeyRanges.ALL;
  }

  @Override
  public long index() {
    return view.appliedIndex();
  }

  @Override
  public long revision() {
    return view.revision();
  }

  @Override
  public void scan(KeyRange range, Predicate<KeyEntry> visitor) {
    keySpace.scan(range, view.revision(), false, visitor);
  }

  @Override
  public List<AuthEntry> authEntries() {
    return authEntries;
  }

  @Override
  public List<ClientSession> clients() {
    return clients;
  }

  /** Returns the history that has led to this state. */
  public HistoryImage history() {
    return blocks;
  }

  /**
   * Returns the changes in the heap that have led to this state, the newest first. They end at the
   * last move of keys to or from the group, since every move skips a revision.
   */
  public List<Changes> changes() {
    return history.backFrom(view.revision());
  }

  @Override
  public @Nullable StandbyState standby() {
    return standby;
  }

  /** Releases the history. Closing an image again has no effect. */
  @Override
  public void close() {
    pin.close();
  }
}
