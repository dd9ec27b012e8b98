package io.raftkv.system.chaos;

import io.raftkv.history.Call;
import io.raftkv.history.Operation;
import io.raftkv.history.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The changes that a watcher of all keys received, with checks against the history. Each change
 * must arrive once and in order. Thread-safe.
 */
final class WatchedChanges {
  private static final int KEPT_MAX = 10;

  /** A change as the watcher received it. */
  record ReceivedChange(
      String key, String operation, String value, long version, long index, long term) {}

  private final NavigableMap<Long, List<ReceivedChange>> received = new TreeMap<>();
  private final List<ReceivedChange> begun =
      new ArrayList<>(); // the first changes of the next revision
  private final List<String> breaches = new ArrayList<>();
  private long upTo;
  private long gaps;

  /** Returns the last revision that was received or skipped. */
  synchronized long upTo() {
    return upTo;
  }

  /**
   * Records a received change.
   *
   * @param id the id of the event: the revision, and the number of the change unless it is the
   *     revision's last one
   */
  synchronized void receive(String id, ReceivedChange change) {
    int dot = id.indexOf('.');
    long revision = Long.parseLong(dot < 0 ? id : id.substring(0, dot));
    int number = begun.size() + 1;
    if (revision != upTo + 1 || (dot >= 0 && !id.substring(dot + 1).equals("" + number))) {
      breach("after " + number + " changes from revision " + upTo + " came " + id + ": " + change);
      begun.clear();
    }
    begun.add(change);
    if (dot < 0) {
      upTo = revision;
      received.put(revision, List.copyOf(begun));
      begun.clear();
    }
  }

  /** Skips the changes before this revision, which no node has any more. */
  synchronized void skipTo(long oldest) {
    if (oldest <= upTo + 1) {
      breach(
          "a node claims to lack changes up to "
              + (oldest - 1)
              + ", but "
              + upTo
              + " was received");
    }
    upTo = Math.max(upTo, oldest - 1);
    begun.clear();
    gaps++;
  }

  /** Returns how many times changes had to be skipped. */
  synchronized long gaps() {
    return gaps;
  }

  /** Records a response that breaks the API's contract. */
  synchronized void breach(String what) {
    if (breaches.size() < KEPT_MAX) {
      breaches.add(what);
    }
  }

  /** Returns the contradictions between the received changes and the clients' history. */
  synchronized List<String> violations(List<Operation<Call, Reply>> history) {
    List<String> violations = new ArrayList<>(breaches);
    for (Operation<Call, Reply> operation : history) {
      switch (operation.result()) {
        case Reply.Written(long version, long revision)
            when operation.call() instanceof Call.Put put ->
            compare(operation, revision, "put", put.value(), version, violations);
        case Reply.Deleted(Boolean existed, long revision) when Boolean.TRUE.equals(existed) ->
            compare(operation, revision, "delete", "", Reply.NOT_STATED, violations);
        case Reply.Found found ->
            compare(operation, found.revision(), "put", found.value(), found.version(), violations);
        case null, default -> {
          // the reply names no revision with a known change
        }
      }
    }
    return violations.subList(0, Math.min(violations.size(), KEPT_MAX));
  }

  private void compare(
      Operation<Call, Reply> operation,
      long revision,
      String kind,
      String value,
      long version,
      List<String> violations) {
    List<ReceivedChange> changes = received.get(revision);
    if (revision == Reply.NOT_STATED || revision == 0 || (changes == null && gaps > 0)) {
      return;
    }
    boolean same =
        changes != null
            && changes.stream()
                .anyMatch(
                    change ->
                        change.key().equals(operation.key())
                            && change.operation().equals(kind)
                            && change.value().equals(value)
                            && (version == Reply.NOT_STATED || change.version() == version));
    if (!same) {
      violations.add(
          "the change of revision "
              + revision
              + " was "
              + changes
              + ", but a client had "
              + operation);
    }
  }

  /** Returns the revisions of which the other watcher received a different change. */
  List<String> differences(WatchedChanges other) {
    NavigableMap<Long, List<ReceivedChange>> theirs = other.copy();
    List<String> differences = new ArrayList<>();
    copy()
        .forEach(
            (revision, change) -> {
              List<ReceivedChange> otherwise = theirs.get(revision);
              if (otherwise != null && !otherwise.equals(change) && differences.size() < KEPT_MAX) {
                differences.add(
                    "of revision "
                        + revision
                        + " one was told "
                        + change
                        + ", another "
                        + otherwise);
              }
            });
    return differences;
  }

  /** Returns the received changes by their revisions. */
  synchronized NavigableMap<Long, List<ReceivedChange>> copy() {
    return new TreeMap<>(received);
  }
}
