package io.raftkv.application.standby;

import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.domain.command.Command;

/** The conclusion from the other site's report, for a node that has started as a primary. */
sealed interface SiteVerdict {
  /** A live site renews its continuous backup every 10 s. The rest allows for the clocks. */
  long ARCHIVE_AGE_MAX_MILLIS = 30_000;

  /** The advice for two sites that both could be the primary. */
  String CHOOSE = "; run kvcli standby follow here, or kvcli standby promote --force";

  /**
   * The node takes writes.
   *
   * @param isFinal whether the other site needs a promotion or a start to become a primary
   */
  record Serve(boolean isFinal) implements SiteVerdict {}

  /** A node that takes no writes yet goes on waiting. The text ends with advice. */
  record Wait(String why) implements SiteVerdict {}

  /** The cluster demotes itself. */
  record StepDown(String why) implements SiteVerdict {}

  /** Judges a report from the other site's cluster. */
  static SiteVerdict of(SiteReport own, SiteReport other) {
    if (other.storeId() == own.storeId()
        && own.storeId() != Command.NO_STORE_ID
        && other.writes() != SiteReport.Writes.REFUSED) {
      return new Wait(
          "standby.peer names this store itself, or a copy of its folders; correct that setting, or move the copy's folders away");
    }
    boolean namesThisStore = other.peer() == own.storeId();
    if (other.isEmpty()) {
      return new Serve(namesThisStore || !own.isEmpty());
    }
    return switch (other.writes()) {
      case TAKEN -> new StepDown("the other site is a primary");
      case UNDECIDED ->
          new Wait("the other site has keys, and has also started as a primary" + CHOOSE);
      case REFUSED ->
          own.isEmpty() || (namesThisStore && other.followedRevision() > own.revision())
              ? new StepDown("the other site has writes that this cluster lacks")
              : new Serve(namesThisStore);
    };
  }

  /**
   * Judges a report from the other site's continuous backup, which outlasts that site.
   *
   * @param isRestored whether this store's revisions are ahead by a restore, not by a promotion
   * @param hasAdvanced whether the report is newer than the one before, so that the site is alive
   */
  static SiteVerdict ofArchive(
      SiteReport own, SiteReport other, boolean isRestored, boolean hasAdvanced, long nowMillis) {
    if (other.isEmpty()) {
      return new Serve(!own.isEmpty());
    }
    if (own.isEmpty()) {
      return new StepDown("standby.from has keys, and this cluster has none");
    }
    if (other.writes() == SiteReport.Writes.REFUSED) {
      return new Serve(true);
    }
    boolean isPrimary = other.writes() == SiteReport.Writes.TAKEN;
    if (isPrimary && (other.revision() >= own.revision() || (isRestored && hasAdvanced))) {
      return new StepDown("standby.from shows that the other site is a primary");
    }
    return isRestored && nowMillis - other.archivedMillis() < ARCHIVE_AGE_MAX_MILLIS
        ? new Wait("standby.from shows that the other site was a primary a moment ago" + CHOOSE)
        : new Serve(isPrimary && !isRestored);
  }
}
