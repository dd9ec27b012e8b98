package io.raftkv.application.api.admin;

import io.raftkv.domain.standby.StandbyState;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The role of this cluster among two sites. Any node takes the calls. Thread-safe; all but {@link
 * #status} block.
 */
public interface Standby {
  /** The lag that is too much. An idle primary renews its continuous backup only every 10 s. */
  Duration LAG_MAX = Duration.ofSeconds(20);

  /**
   * The role as this node knows it.
   *
   * @param state null for a plain primary
   * @param lag the age of a following standby's data; otherwise null
   * @param problem why the last attempt to reach the other site has failed, or what is wrong with a
   *     primary's standby; only the leader knows that
   * @param isWaiting whether this node takes no writes, because the other site may be the primary
   */
  record Status(
      long storeId,
      long revision,
      @Nullable StandbyState state,
      @Nullable Duration lag,
      @Nullable String problem,
      boolean isWaiting) {

    /** Returns the role's name in the APIs and metrics. */
    public String role() {
      if (isWaiting) {
        return "waiting";
      }
      return state == null ? "primary" : state.role().name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether this cluster takes writes. Otherwise its reads may be stale. */
    public boolean takesWrites() {
      return state == null ? !isWaiting : state.role() == StandbyState.Role.PROMOTED;
    }
  }

  /** The kind of a promotion, which says what the standby waits for. */
  enum Promotion {
    /** The standby demotes the primary, and applies its last writes. */
    PLANNED,
    /** The standby applies the writes in the primary's continuous backup, if it follows that. */
    FORCED,
    /** The standby waits for nothing. */
    IMMEDIATE
  }

  /** The result of a change of the role. */
  sealed interface Reply {
    /**
     * The role is changed.
     *
     * @param completeMillis the time up to which the cluster had all writes of its primary before;
     *     0 if it had no primary
     */
    record Done(Status status, long completeMillis) implements Reply {}

    /** The change does not fit the roles or the settings. The text says what to do. */
    record Rejected(String why) implements Reply {}

    /** The change may be made in part. The same call completes it later. */
    record Failed(String why) implements Reply {}
  }

  /** Returns the role. This is cheap enough for every request. */
  Status status();

  /** Returns the report for the other site; null if no quorum confirms it. */
  default @Nullable SiteReport report() {
    return null;
  }

  /**
   * Makes this cluster the standby of the other site.
   *
   * @param discard whether the keys of this cluster may be replaced
   */
  Reply follow(boolean discard);

  /** Makes this cluster the primary. */
  Reply promote(Promotion kind);

  /**
   * Stops the writes of this cluster. It is rejected if the cluster is a standby, or has another
   * successor.
   *
   * @param storeId the identity that this store must have; 0 for any
   * @param successor the identity of the store that takes over; 0 if it is not known
   */
  Reply demote(long storeId, long successor);
}
