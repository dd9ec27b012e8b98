package io.raftkv.application.backup;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangePosition;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The search for backups that have this store's identity, but come from another history. The caller
 * lists the backup store first, so that a backup of this history cannot be ahead of the store. For
 * one thread; blocks.
 */
public final class ForkCheck {
  private final ChangeLog changes;
  private final boolean isStandalone;
  private final Set<String> latestMarks = new HashSet<>();
  private Instant latest; // the time of the newest known backups, which have those marks
  private boolean hasListed;

  /**
   * Creates the check of a node.
   *
   * @param isStandalone whether no other node takes backups of this store
   */
  public ForkCheck(ChangeLog changes, boolean isStandalone, Instant started) {
    this.changes = changes;
    this.isStandalone = isStandalone;
    this.latest = started;
  }

  /** Notes a backup that is no sign of another server. */
  void accept(BackupName name) {
    if (name.takenAt().isAfter(latest)) {
      latest = name.takenAt();
      latestMarks.clear();
    }
    latestMarks.add(name.mark());
  }

  /** Returns why one of these backups is of another history; null if nothing shows that. */
  @Nullable String evidence(List<BackupName> listed) {
    if (!hasListed) {
      listed.forEach(this::accept);
      hasListed = true;
    }
    long revision = listed.isEmpty() ? 0 : Collections.max(changes.revisions().values());
    for (BackupName name : listed) {
      if (name.revision() > revision) {
        return name.text() + " existed while a store was at revision " + revision;
      }
      if (isStandalone && !name.takenAt().isBefore(latest) && !latestMarks.contains(name.mark())) {
        return name.text() + " was taken by a second standalone server";
      }
    }
    return null;
  }

  /** Returns why a stored position is of another history; null if nothing shows that. */
  public static @Nullable String evidence(ChangeLog changes, long storeId, ChangePosition stored) {
    Map<Long, Long> revisions = changes.revisions();

    for (Map.Entry<Long, ChangeCursor> group : stored.cursors().entrySet()) {
      ChangeCursor at = group.getValue();
      long revision = revisions.getOrDefault(group.getKey(), Long.MAX_VALUE);
      if (at.revision() > revision) {
        return "the continuous backup had revision "
            + at.revision()
            + " while a store was at revision "
            + revision;
      }
    }
    // The first read compares the hashes, and the second the times of the last revisions.
    for (ChangePosition from : List.of(stored, stored.beforeLastRevisions())) {
      if (changes.read(storeId, from) instanceof ChangeLog.Reply.Read(ChangeBatch own)
          && own.contradicts(stored)) {
        return "a store had other writes than the continuous backup up to revision "
            + stored.revision();
      }
    }
    return null;
  }
}
