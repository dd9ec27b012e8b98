package io.raftkv.bootstrap.standby;

import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.api.admin.SiteReport;
import io.raftkv.application.backup.port.ChangeSource;
import io.raftkv.domain.changelog.ChangePosition;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A site whose changes come from its continuous backup, while a demotion goes to its cluster. */
public record ArchiveWithPeer(ChangeSource archive, ChangeSource peer) implements ChangeSource {
  @Override
  public Backup base(long storeId) throws IOException {
    return archive.base(storeId);
  }

  @Override
  public ChangeLog.Reply read(long storeId, ChangePosition after) throws IOException {
    return archive.read(storeId, after);
  }

  @Override
  public boolean isArchive() {
    return true;
  }

  @Override
  public Demotion demote(long storeId, long successor) throws IOException {
    return peer.demote(storeId, successor);
  }

  @Override
  public ChangeSource cluster() {
    return peer;
  }

  @Override
  public boolean admitsAnybody(long storeId) throws IOException {
    return peer.admitsAnybody(storeId);
  }

  @Override
  public @Nullable SiteReport report(long ownId) throws IOException {
    SiteReport report;
    try {
      report = peer.report(ownId);
    } catch (IOException e) {
      report = archive.report(ownId);
      if (report == null) {
        throw e;
      }
    }
    return report == null ? archive.report(ownId) : report;
  }
}
