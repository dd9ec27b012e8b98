package io.raftkv.adapters.http.routes.admin;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.common.StreamedBody;
import io.raftkv.adapters.http.routes.kv.KeyRoutes;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.BackupEncryption;
import io.raftkv.application.api.admin.BackupEncryption.Download;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.problem.Problems;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.xnio.IoUtils;

/** The route {@code /admin/backup}, from which a client downloads a backup. */
public final class BackupRoute {
  /** The most downloads of backups at once. Each holds a file open while its client reads. */
  static final int BACKUPS_MAX = 4;

  private static final HttpString INDEX = new HttpString("X-Raft-Index");
  private static final HttpString QUORUM = new HttpString("X-Raft-Quorum");
  private static final HttpString ENCRYPTED = new HttpString("X-Raft-Encrypted");

  private final UseCases useCases;
  private final AtomicInteger backups = new AtomicInteger();

  public BackupRoute(UseCases useCases) {
    this.useCases = useCases;
  }

  public void get(HttpCall call) {
    ReadConsistency least = RequestParser.consistency(call.query());
    BackupEncryption encryption =
        call.query().flag("plain") ? BackupEncryption.NONE : useCases.backupEncryption();
    call.body(unwanted -> open(call, least, encryption));
  }

  /** Returns whether the cluster's state may be old although the caller has not asked for that. */
  static boolean isTooOld(Standby standby, ReadConsistency least) {
    return least != ReadConsistency.STALE && !standby.status().takesWrites();
  }

  private void open(HttpCall call, ReadConsistency least, BackupEncryption encryption) {
    if (isTooOld(useCases.standby(), least)) {
      call.refuse(Refusal.NOT_PRIMARY);
      return;
    }
    if (backups.incrementAndGet() > BACKUPS_MAX) {
      backups.decrementAndGet();
      throw RequestException.unavailable(
          "overloaded", BACKUPS_MAX + " backups are under way; retry when one of them has ended");
    }
    call.whenEnded(backups::decrementAndGet);
    call.await(
        useCases.snapshots().backup(call.worker(), least),
        reply -> {
          switch (reply) {
            case BackupReply.Opened backup ->
                call.onWorker(() -> send(call, backup, least, encryption));
            case BackupReply.Refused(var why) ->
                call.fail(RequestException.of(Problems.noBackup(why)));
            case BackupReply.Failed(String reason) -> call.fail(AdminRoutes.failed(reason));
          }
        });
  }

  private void send(
      HttpCall call,
      BackupReply.Opened backup,
      ReadConsistency least,
      BackupEncryption encryption) {
    if (isTooOld(useCases.standby(), least)) { // this node has learned of a demotion meanwhile
      IoUtils.safeClose(backup.contents());
      call.refuse(Refusal.NOT_PRIMARY);
      return;
    }
    Download download;
    try {
      download =
          encryption.encrypt(new Download(backup.contents(), backup.snapshot().bytes(), false));
    } catch (IOException e) {
      IoUtils.safeClose(backup.contents());
      throw AdminRoutes.failed("the backup could not be encrypted: " + e.getMessage());
    }
    describe(call, backup.snapshot(), backup.doubt() == null, download.isEncrypted());
    StreamedBody.send(call, 200, "application/octet-stream", download.bytes(), download.contents());
  }

  /** Adds the headers of a backup. It has no ETag: snapshots of one revision may differ. */
  private static void describe(
      HttpCall call, Snapshot snapshot, boolean hasQuorum, boolean isEncrypted) {
    call.header(KeyRoutes.REVISION, Long.toString(snapshot.revision()));
    call.header(INDEX, Long.toString(snapshot.index()));
    call.header(QUORUM, Boolean.toString(hasQuorum));
    call.header(ENCRYPTED, Boolean.toString(isEncrypted));
    call.header(
        Headers.CONTENT_DISPOSITION,
        "attachment; filename=\"raftkv-"
            + snapshot.revision()
            + (hasQuorum ? "" : "-noquorum")
            + (isEncrypted ? ".rkv.enc\"" : ".rkv\""));
  }
}
