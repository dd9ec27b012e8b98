package io.raftkv.application.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.KeyRange;
import java.util.List;

/**
 * The keys that a caller may watch. They can change during the watch. Only the watch thread uses a
 * permit.
 */
public interface WatchPermit {
  /** A permit for all keys, which never changes. */
  WatchPermit FULL = full(ClientId.INTERNAL);

  /** Returns a client's permit for all keys. */
  static WatchPermit full(ClientId client) {
    return new WatchPermit() {
      @Override
      public boolean isCurrent() {
        return true;
      }

      @Override
      public Verdict authorize(KeyRange requested) {
        return new Verdict.Visible(List.of(requested));
      }

      @Override
      public ClientId client() {
        return client;
      }
    };
  }

  /** Returns the client whose turns the watch uses. Any thread may ask before the watch begins. */
  default ClientId client() {
    return ClientId.INTERNAL;
  }

  /** Returns whether the last verdict still holds for what this node has applied. Cheap. */
  boolean isCurrent();

  /** Returns which part of the range the caller may see now. */
  Verdict authorize(KeyRange requested);

  /** Returns a permit for the same caller, for a watch that goes on elsewhere. */
  default WatchPermit another() {
    return this;
  }

  /** The verdict on a range. */
  sealed interface Verdict {
    /**
     * The caller may see these parts of the range, which are ascending and disjoint. There may be
     * none.
     */
    record Visible(List<KeyRange> ranges) implements Verdict {}

    /** The caller may see nothing. */
    record Denied(Denial why) implements Verdict {}

    /** The caller's credential has expired. */
    record Expired() implements Verdict {}

    /** The node does not serve the watch, and another one may. */
    record Refused(Refusal why) implements Verdict {}
  }
}
