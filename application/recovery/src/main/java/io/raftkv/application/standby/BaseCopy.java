package io.raftkv.application.standby;

import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.domain.state.AuthStateCopy;
import io.raftkv.domain.state.RevisionBump;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes a standby equal to a backup of its primary, while the backup is read. Only the differences
 * are written, so an interrupted copy, or that of a former primary, has little to write. For one
 * thread; blocks.
 */
final class BaseCopy extends StateCheck {
  private static final int SCAN_KEYS = 1_000;

  /**
   * The steps that wait in memory. If they hold all differences, the standby stays usable until it
   * has the whole backup.
   */
  private static final int WAITING_STEPS_MAX = 32;

  private final StateMachine own;
  private final StandbySteps steps;
  private final ChangePosition position;
  private final long revision;
  private final Deque<StandbyCommand.Copy> waiting = new ArrayDeque<>();
  private final Set<Long> wantedLeases = new HashSet<>();
  private final List<ChangeEvent> events = new ArrayList<>();
  private final List<TransferredKey> keys = new ArrayList<>();
  private final Deque<KeyEntry> ownKeys =
      new ArrayDeque<>(); // the next ones after the backup's last key
  private @Nullable KeyRange unscanned = KeyRange.ALL;
  private long bytes;
  private boolean hasBegun;

  private BaseCopy(StateMachine own, StandbySteps steps, ChangePosition position) {
    this.position = position;
    // The standby of a store with shards is ahead of it, and needs a new revision so that its
    // watches end.
    long present = own.view().revision();
    this.revision =
        position.hasShards() || present > position.revision()
            ? RevisionBump.farAbove(present + 1, position.revision(), own.view().clockMillis())
            : position.revision();
    this.own = own;
    this.steps = steps;
  }

  /** Copies the backup, and lets the standby follow from its position. */
  static void run(ChangeSource.Backup base, StateMachine own, StandbySteps steps)
      throws IOException {
    BaseCopy copy = new BaseCopy(own, steps, base.position());
    try {
      if (steps.state().role() == StandbyState.Role.COPYING && !steps.hasRoom()) {
        copy.removeAllKeys();
      }
      base.load(copy);
      copy.finish();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    steps.take(
        StandbyCommand.Replay.NOTHING,
        StandbyState.Role.FOLLOWING,
        base.position(),
        base.completeMillis());
  }

  @Override
  public void add(Lease lease) {
    super.add(lease);
    wantedLeases.add(lease.id());
    write(new ChangeEvent.LeaseGranted(lease.id(), lease.timeToLiveMillis(), lease.owner()));
  }

  @Override
  protected void accept(Key key, VersionedValue versioned) {
    TransferredKey.Content content = versioned.content();
    KeyEntry next = removeOwnKeysBefore(key);
    VersionedValue known =
        next != null && next.key().equals(key) ? ownKeys.remove().versioned() : null;
    if (known == null
        || known.modRevision() < content.modRevision()
        || revision == position.revision()) {
      if (known == null || !has(known, content)) {
        write(new TransferredKey(key, content));
      }
    } else if (!has(known, modifiedAt(known.modRevision(), content))) {
      write(
          new TransferredKey(key, modifiedAt(revision, content))); // its revision must not go back
    }
  }

  /** Returns whether the version has this content. The copy replaces a damaged value. */
  private static boolean has(VersionedValue known, TransferredKey.Content content) {
    try {
      return known.content().equals(content);
    } catch (UnreadableValueException e) {
      return false;
    }
  }

  private static TransferredKey.Content modifiedAt(long revision, TransferredKey.Content content) {
    return new TransferredKey.Content(
        content.value(),
        content.version(),
        content.createRevision(),
        revision,
        content.deadlineMillis(),
        content.lease());
  }

  /**
   * Removes the keys that the backup lacks, up to a key or all of them. Returns the standby's next
   * key, if any.
   */
  private @Nullable KeyEntry removeOwnKeysBefore(@Nullable Key end) {
    KeyEntry next = nextOwnKey();
    while (next != null && (end == null || next.key().compareTo(end) < 0)) {
      write(new TransferredKey(ownKeys.remove().key(), null));
      next = nextOwnKey();
    }
    return next;
  }

  /** Makes room after an attempt that has added the new keys before it has reached the old ones. */
  private void removeAllKeys() throws IOException {
    var _ = removeOwnKeysBefore(null);
    endStep();
    takeWaiting();
  }

  private @Nullable KeyEntry nextOwnKey() {
    if (ownKeys.isEmpty() && unscanned != null) {
      own.keySpace()
          .scan(
              unscanned,
              Long.MAX_VALUE,
              false,
              entry -> ownKeys.add(entry) && ownKeys.size() < SCAN_KEYS);
      unscanned =
          ownKeys.size() < SCAN_KEYS ? null : KeyRange.ALL.from(ownKeys.getLast().key(), false);
    }
    return ownKeys.peek();
  }

  private void finish() throws IOException {
    if (steps.state().completeMillis() == 0
        && own.authState().hasAdmin()
        && !authState().hasAdmin()) {
      throw new IOException(
          "the primary has no admin, so nobody could manage its standby; give both sites the same auth settings");
    }
    var _ = removeOwnKeysBefore(null);
    endStep();
    own.leases().all().stream()
        .filter(lease -> !wantedLeases.contains(lease.id()))
        .forEach(lease -> write(new ChangeEvent.LeaseEnded(lease.id())));
    copyNoSplitRanges();
    endStep();
    takeWaiting();
    for (var step = nextAmendment();
        !step.added().isEmpty() || !step.removed().isEmpty();
        step = nextAmendment()) {
      steps.take(new StandbyCommand.CopyAuthState(step));
    }
  }

  private void copyNoSplitRanges() {
    Set<ShardEntry.NoSplitRange> missing = new LinkedHashSet<>(shardMap().noSplitRanges());
    for (ShardEntry.NoSplitRange known : own.ownership().map().noSplitRanges()) {
      if (!missing.remove(known)) {
        write(new ChangeEvent.SplitAllowed(known.range()));
      }
    }
    missing.forEach(range -> write(new ChangeEvent.KeptTogether(range)));
  }

  /**
   * Leaves out the revoked tokens that the standby would forget at once, or the copy would never
   * end.
   */
  private ShardCommand.AmendAuthState nextAmendment() {
    authState().forgetExpired(own.view().clockMillis());
    return AuthStateCopy.nextStep(
        own.authState().entries(), authState().entries(), steps.bytesMax());
  }

  private void write(ChangeEvent event) {
    makeRoom(event.approximateBytes());
    events.add(event);
  }

  private void write(TransferredKey key) {
    makeRoom(key.approximateBytes());
    keys.add(key);
  }

  private void makeRoom(int size) {
    if (bytes + size > steps.bytesMax()) {
      endStep();
      try {
        if (hasBegun || waiting.size() >= WAITING_STEPS_MAX) {
          takeWaiting();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e); // passes through the reader of the backup
      }
    }
    bytes += size;
  }

  private void endStep() {
    if (bytes > 0) {
      waiting.add(new StandbyCommand.Copy(events, keys));
    }
    events.clear();
    keys.clear();
    bytes = 0;
  }

  private void takeWaiting() throws IOException {
    if (!hasBegun) {
      begin();
    }
    while (!waiting.isEmpty()) {
      steps.take(waiting.remove());
    }
  }

  private void begin() throws IOException {
    steps.take(
        new StandbyCommand.BeginCopy(revision),
        StandbyState.Role.COPYING,
        position,
        steps.state().completeMillis());
    hasBegun = true;
  }
}
