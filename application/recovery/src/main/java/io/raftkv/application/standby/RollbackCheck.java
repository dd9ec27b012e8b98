package io.raftkv.application.standby;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.standby.StandbyState;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.Objects;

/**
 * Looks for proof that a primary has lost writes that its standby has. A rolled-back primary keeps
 * its identity, and uses revisions again. Changes nothing. For one thread; blocks.
 */
final class RollbackCheck extends StateCheck {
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
      if (base.position().contradicts(position)) {
        return true;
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
      // A key that the backup lacks was deleted only if the backup has a later revision.
      return keys.isForked
          || (keys.commonRevision == base.position().revision() && keys.keys() < own.view().keys());
    }
  }

  private static boolean hasLowerRevision(ChangePosition primary, ChangePosition standby) {
    return primary.cursors().entrySet().stream()
        .anyMatch(
            group ->
                group.getValue().revision()
                    < standby.cursors().getOrDefault(group.getKey(), group.getValue()).revision());
  }

  /** Reads the standby's last revision of each group again, and compares the times and hashes. */
  private static boolean hasReusedRevision(ChangeSource source, long primary, ChangePosition at)
      throws IOException {
    return source.read(primary, at.beforeLastRevisions())
            instanceof ChangeLog.Reply.Read(ChangeBatch batch)
        && batch.contradicts(at);
  }

  @Override
  protected void accept(Key key, VersionedValue theirs) {
    VersionedValue known = own.keySpace().newest(key);
    if (known == null || known.isTombstone() || known.createRevision() != theirs.createRevision()) {
      isForked |= theirs.createRevision() <= commonRevision;
    } else {
      isForked |=
          theirs.version() < known.version()
              || (theirs.modRevision() <= commonRevision
                  && theirs.modRevision() != known.modRevision())
              || (theirs.version() == known.version()
                  && !theirs.value().equals(known.value().inMemory()));
    }
  }
}
