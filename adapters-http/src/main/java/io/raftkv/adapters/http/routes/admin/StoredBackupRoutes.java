package io.raftkv.adapters.http.routes.admin;

import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.problem.Problems;
import java.time.Instant;

/**
 * Routes of {@code /admin/backups}, for the backups in the backup store that {@code backup.to}
 * names.
 */
public final class StoredBackupRoutes {
  private final Backups backups;
  private final Standby standby;

  public StoredBackupRoutes(Backups backups, Standby standby) {
    this.standby = standby;
    this.backups = backups;
  }

  public void get(HttpCall call) {
    respond(call, 200, backups.state());
  }

  public void take(HttpCall call) {
    if (BackupRoute.isTooOld(standby, RequestParser.consistency(call.query()))) {
      throw RequestException.of(Problems.of(Refusal.NOT_PRIMARY));
    }
    call.body(unwanted -> call.await(backups.takeNow(), state -> taken(call, state)));
  }

  private static void taken(HttpCall call, Backups.State state) {
    if (state.location().isEmpty()) {
      call.fail(
          new RequestException(
              409,
              "no_backup_place",
              "this node has no place for backups; set backup.to, or download a backup by GET"
                  + " /admin/backup"));
    } else if (state.failure() != null) {
      call.fail(
          new RequestException(
              500,
              "backup_failed",
              "the backup to " + state.location() + " failed: " + state.failure()));
    } else {
      respond(call, 201, state);
    }
  }

  private static void respond(HttpCall call, int status, Backups.State state) {
    call.json(
        status,
        json -> {
          json.writeStringField("place", state.location());
          Backups.Stored newest = state.newest();
          if (newest != null) {
            json.writeStringField("newest", newest.name());
            json.writeStringField(
                "taken_at", Instant.ofEpochMilli(newest.takenAtMillis()).toString());
          }
          if (state.failure() != null) {
            json.writeStringField("failure", state.failure());
          }
          Backups.Continuous continuous = state.continuous();
          if (continuous != null) {
            json.writeObjectFieldStart("continuous");
            json.writeBooleanField("writer", continuous.isWriter());
            if (continuous.isWriter()) {
              json.writeNumberField("lag_seconds", continuous.lagMillis() / 1e3);
            }
            if (continuous.completeMillis() != 0) {
              json.writeStringField(
                  "complete_at", Instant.ofEpochMilli(continuous.completeMillis()).toString());
            }
            if (continuous.failure() != null) {
              json.writeStringField("failure", continuous.failure());
            }
            json.writeEndObject();
          }
        });
  }
}
