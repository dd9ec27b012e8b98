package io.raftkv.application.api.kv;

import io.raftkv.domain.label.ChangeId;
import io.raftkv.domain.label.ChangeLabel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Some changes of the history: those with the ids, and those at the revisions. */
public record ChangeSelection(List<ChangeId> ids, List<Revisions> revisions) {
  /** The revisions of one group from the first to the last. */
  public record Revisions(long group, long first, long last) {}

  public ChangeSelection {
    ids = List.copyOf(ids);
    revisions = List.copyOf(revisions);
  }

  /** Returns whether the revision of a group is selected. */
  public boolean contains(long group, long revision, @Nullable ChangeLabel label) {
    return (label != null && label.id() != null && ids.contains(label.id()))
        || revisions.stream()
            .anyMatch(one -> one.group == group && one.first <= revision && revision <= one.last);
  }

  /** Returns the selection for one group, which calls itself the group 0. */
  public ChangeSelection within(long group) {
    return new ChangeSelection(
        ids,
        revisions.stream()
            .filter(one -> one.group == group)
            .map(one -> new Revisions(0, one.first, one.last))
            .toList());
  }

  public boolean isEmpty() {
    return ids.isEmpty() && revisions.isEmpty();
  }

  /** Returns whether at most one revision is selected. */
  public boolean isSingle() {
    return ids.isEmpty() && revisions.size() == 1 && firstRevision() == lastRevision();
  }

  /** Returns the lowest of the revisions; the maximum if there is none. */
  public long firstRevision() {
    return revisions.stream().mapToLong(Revisions::first).min().orElse(Long.MAX_VALUE);
  }

  /** Returns the highest of the revisions; 0 if there is none. */
  public long lastRevision() {
    return revisions.stream().mapToLong(Revisions::last).max().orElse(0);
  }

  /** Returns a time before all writes with the ids; the maximum if there is none. */
  public long earliestMillis() {
    return ids.stream().mapToLong(ChangeId::earliestMillis).min().orElse(Long.MAX_VALUE);
  }
}
