package io.raftkv.adapters.http.routes.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.auth.AuthResponses;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.admin.StoredValues;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.syntax.Revisions;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import java.util.Set;

/** Routes below {@code /admin}: snapshots, compaction, erasure and revision bumps. */
public final class AdminRoutes {

  private static final Set<String> COMPACT_FIELDS = Set.of("revision", "all");
  private static final Set<String> BUMP_FIELDS = Set.of("above");

  private final Snapshots snapshots;
  private final StoredValues storedValues;

  public AdminRoutes(Snapshots snapshots, StoredValues storedValues) {
    this.storedValues = storedValues;
    this.snapshots = snapshots;
  }

  public void snapshot(HttpCall call) {
    call.await(
        snapshots.take(),
        reply -> {
          switch (reply) {
            case SnapshotReply.Taken(Snapshot taken) ->
                call.json(
                    200,
                    json -> {
                      json.writeStringField("snapshot", taken.name());
                      json.writeStringField("message", "snapshot created successfully");
                    });
            case SnapshotReply.Refused(var why) -> call.refuse(why);
            case SnapshotReply.Failed(String reason) -> call.fail(failed(reason));
          }
        });
  }

  /** Begins an erasure, which may take longer than any client waits. */
  public void erase(HttpCall call) {
    call.await(storedValues.requestDurableErasure(), begins -> confirmErasure(call, begins));
  }

  private static void confirmErasure(HttpCall call, boolean begins) {
    if (!begins) {
      throw RequestException.badRequest(
          "values_in_memory",
          "this node keeps its values in memory; set storage.disk_quota_bytes to erase values");
    }
    call.json(
        202,
        json -> json.writeStringField("message", "the erasure begins; the log says when it ends"));
  }

  /** Drops the history before a revision, or all history, in all groups and on all nodes. */
  public static void compact(HttpCall call) {
    AuthResponses.refuseConditions(call);
    KeyDetailRoutes.parseBody(
        call,
        COMPACT_FIELDS,
        body -> {
          KvRequest.CompactAll request = new KvRequest.CompactAll(revisionToCompact(body));
          call.await(call.store().execute(request), reply -> compacted(call, reply));
        });
  }

  private static long revisionToCompact(JsonNode body) {
    if (RequestParser.flag(body, "all")) {
      if (body.has("revision")) {
        throw RequestException.badRequest("invalid_request", "give either revision or all");
      }
      return KvRequest.CompactAll.NEWEST;
    }
    String text = body.path("revision").asText();
    long revision =
        text.startsWith(Revisions.ETCD)
            ? RequestParser.revision("revision", text)
            : RequestParser.number(body, "revision");
    if (revision == 0) {
      throw RequestException.badRequest("invalid_revision", "revision is a positive number");
    }
    return Math.min(revision, KvRequest.CompactAll.NEWEST - 1); // stays a future revision
  }

  private static void compacted(HttpCall call, WriteReply reply) {
    if (reply instanceof WriteReply.Applied(Outcome.Compacted(long revision))) {
      call.json(200, json -> json.writeNumberField("oldest_revision", revision));
    } else {
      call.fail(RequestException.of(Problems.of(reply)));
    }
  }

  /** Bumps the revision far above those of a store from which clients move here. */
  public static void bumpRevision(HttpCall call) {
    AuthResponses.refuseConditions(call);
    KeyDetailRoutes.parseBody(
        call,
        BUMP_FIELDS,
        body -> {
          long above = RequestParser.number(body, "above");
          if (above > Command.BumpRevision.ABOVE_MAX) {
            throw RequestException.badRequest(
                "invalid_revision",
                "above is a revision, at most " + Command.BumpRevision.ABOVE_MAX);
          }
          call.await(call.store().bumpRevision(above), reply -> bumped(call, reply));
        });
  }

  private static void bumped(HttpCall call, WriteReply reply) {
    if (reply instanceof WriteReply.Applied(Outcome.Compacted(long revision))) {
      call.json(200, json -> json.writeNumberField("revision", revision));
    } else {
      call.fail(RequestException.of(Problems.of(reply)));
    }
  }

  static RequestException failed(String reason) {
    Problem problem = Problems.snapshotFailed(reason);
    // Not 503, after which many clients send the same request again at once.
    return new RequestException(500, problem.code(), problem.message());
  }
}
