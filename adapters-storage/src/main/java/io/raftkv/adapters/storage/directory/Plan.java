package io.raftkv.adapters.storage.directory;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The decision whether a data folder may be used for a purpose. */
public sealed interface Plan {
  /** The folder may be used. A converted node first creates a cluster of these members. */
  record Proceed(Map<String, String> initialMembers) implements Plan {}

  /** The folder must stay as it is. */
  record Refused(Obstacle obstacle, DataDirectory found, Purpose purpose) implements Plan {
    /** Returns why, and what to do. */
    public String reason() {
      return obstacle.reason(found, purpose);
    }
  }

  /** Decides, without using the disk. */
  static Plan of(DataDirectory found, Purpose purpose) {
    for (Obstacle obstacle : Obstacle.to(purpose)) {
      if (obstacle.isIn(found, purpose)) {
        return new Refused(obstacle, found, purpose);
      }
    }
    boolean creates = purpose == Purpose.SERVE_IN_CLUSTER && !found.has(DataDirectory.MEMBER);
    return new Proceed(creates ? found.seedMark().members() : Map.of());
  }

  /** Returns the reason of a refusal; null if the folder may be used. */
  default @Nullable String rejectionReason() {
    return this instanceof Refused refused ? refused.reason() : null;
  }
}
