package io.raftkv.application.standby;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.port.changelog.ChangeSource;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateSink;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.Objects;

/**
 * Looks for proof that a primary has lost writes that its standby has. A rolled-back primary keeps
 * its identity, and uses revisions again. Changes nothing. For one thread; blocks.
 */
final class RollbackCheck implements StateSink {
  private final StateCheck check = new StateCheck();
  private final StateMachine own;
  private final long commonRevision; // 0 if the sites count different revisions
  private boolean isForked;

  private RollbackCheck(StateMachine own, long commonRevision) {
    this.own = own;
    this.commonRevision = commonRevision;
  }

  /** Checks a following standby whose primary has reported a gap. */
  static boolean isForked(ChangeSource source, StandbyState state, StateMachine own)
      throws IOException {
    ChangePosition position = Objects.requireNonNull(state.position());
    if (hasReusedRevision(source, state.peer(), position)) {
      return true;
    }
    try (ChangeSource.Backup base = source.base(state.peer())) {
      if (base.storeId() != state.peer()) {
        return false;
      }
      if (!base.position().covers(position)) {
        // A stored backup may simply be old.
        return !source.isArchive() && hasLowerRevision(base.position(), position);
      }
      long revision = own.view().revision();
      RollbackCheck keys =
          new RollbackCheck(
              own, state.hasOwnRevisions(revision) || base.position().hasShards() ? 0 : revision);
      base.load(keys);
      return keys.isForked;
    }
  }

  private static boolean hasLowerRevision(ChangePosition primary, ChangePosition standby) {
    return primary.cursors().entrySet().stream()
        .anyMatch(
            group ->
                group.getValue().revision()
                    < standby.cursors().getOrDefault(group.getKey(), group.getValue()).revision());
  }

  /** Reads the standby's last revision of each group again, and compares the times. */
  private static boolean hasReusedRevision(ChangeSource source, long primary, ChangePosition at)
      throws IOException {
    return source.read(primary, at.beforeLastRevisions())
            instanceof ChangeLog.Reply.Read(ChangeBatch batch)
        && batch.contradicts(at);
  }

  @Override
  public void add(
      Key key,
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease) {
    check.add(key, value, version, createRevision, modRevision, deadlineMillis, lease);
    VersionedValue known = own.keySpace().newest(key);
    if (known == null || known.isTombstone() || known.createRevision() != createRevision) {
      isForked |= createRevision <= commonRevision;
    } else {
      isForked |=
          version < known.version()
              || (modRevision <= commonRevision && modRevision != known.modRevision())
              || (version == known.version() && !value.equals(known.value().inMemory()));
    }
  }

  @Override
  public void add(Lease lease) {
    check.add(lease);
  }

  @Override
  public void add(AuthEntry entry) {
    check.add(entry);
  }

  @Override
  public void add(ClientSession client) {
    check.add(client);
  }

  @Override
  public void add(ShardEntry entry) {
    check.add(entry);
  }

  @Override
  public void compactedTo(long revision) {
    check.compactedTo(revision);
  }

  @Override
  public long keys() {
    return check.keys();
  }

  @Override
  public StateDigest hash() {
    return check.hash();
  }
}
