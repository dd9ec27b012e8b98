package io.raftkv.application.archive;

import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.command.Command;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the role of another site from the end of its continuous backup. Needs no key; blocks. */
final class ArchivedSite {
  private ArchivedSite() {}

  /** Returns the report of the store that has written last, except this one; null if none has. */
  static @Nullable SiteReport newest(List<Archive> archives, long ownId) throws IOException {
    SiteReport newest = null;
    for (Archive archive : archives) {
      SiteReport report = of(archive);
      if (report != null
          && report.storeId() != ownId
          && (newest == null || report.archivedMillis() > newest.archivedMillis())) {
        newest = report;
      }
    }
    return newest;
  }

  private static @Nullable SiteReport of(Archive archive) throws IOException {
    for (Chain chain : archive.chains().reversed()) {
      ChangeFile last = chain.last();
      if (last != null) {
        ChangeBatch batch = chain.header(last);
        return of(batch.storeId(), batch.end(), batch.to(), batch.completeMillis());
      }
      List<BaseBackup> backups = archive.backups(chain);
      if (!backups.isEmpty()) {
        BaseBackup base = backups.getLast();
        return of(base.storeId(), ChangeBatch.End.PARTIAL, base.position(), base.completeMillis());
      }
    }
    return null;
  }

  private static SiteReport of(long store, ChangeBatch.End end, ChangePosition at, long millis) {
    SiteReport.Writes writes =
        switch (end) {
          case CURRENT -> SiteReport.Writes.TAKEN;
          case PARTIAL -> SiteReport.Writes.UNDECIDED;
          case FINAL, RELAYED -> SiteReport.Writes.REFUSED;
        };
    return new SiteReport(
        store,
        writes,
        Command.NO_STORE_ID,
        at.first().revision(),
        at.hasShards(),
        0,
        SiteReport.NO_LAG,
        Math.max(1, millis));
  }
}
