package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.KeyRange;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** {@code DELETE /keys}: deletes all keys with a prefix. */
public final class PrefixDeletionRoute {
  public static final Set<String> PARAMETERS =
      Set.of("prefix", "all", "previous", ValueEncoding.PARAMETER);

  /** The most bytes of JSON around the deleted keys. */
  private static final long FRAME_BYTES = 128;

  /** The greatest total size of the deleted values that are returned. */
  private static final long PREVIOUS_BYTES_MAX = 3L << 20;

  private final Deadlines deadlines;

  public PrefixDeletionRoute(Deadlines deadlines) {
    this.deadlines = deadlines;
  }

  public void delete(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    RequestId id = RequestParser.id(call);
    boolean previous = call.query().flag("previous");
    RangeDeletion deletion =
        new RangeDeletion(
            List.of(range(call.query(), call.options().storedKeyBytesMax())),
            0,
            previous ? PREVIOUS_BYTES_MAX : 0);
    call.await(
        call.reservation()
            .write(
                previous ? Long.MAX_VALUE : 0,
                () -> call.store().deleteRange(deletion, id),
                reply -> reply instanceof RangeDeletionReply.Done done ? printedBytes(done) : 0,
                ResponseValues::of),
        reply -> respond(call, LongResponses.granted(reply), previous));
  }

  private static long printedBytes(RangeDeletionReply.Done done) {
    return FRAME_BYTES + EntryJson.printedBytes(done.previous());
  }

  /** Returns the range to delete. A script whose variable is empty must not delete everything. */
  private static KeyRange range(Query query, int maxKeyBytes) {
    byte[] prefix = ListRoute.bound(query, "prefix", maxKeyBytes);
    boolean all = query.flag("all");
    if (prefix.length == 0 && !all) {
      throw RequestException.badRequest(
          "invalid_prefix",
          "prefix is missing or empty, which means all keys; to delete them all, send all=true");
    }
    return KeyRange.prefix(prefix);
  }

  private void respond(HttpCall call, RangeDeletionReply reply, boolean previous) {
    switch (reply) {
      case RangeDeletionReply.Done done when previous ->
          call.onWorker(() -> respondWithPrevious(call, done));
      case RangeDeletionReply.Done done -> call.json(200, json -> write(json, done));
      case RangeDeletionReply.Stopped stopped -> call.fail(RequestException.of(problem(stopped)));
    }
  }

  private void respondWithPrevious(HttpCall call, RangeDeletionReply.Done done) {
    LongResponses.json(
        call,
        printedBytes(done),
        json -> {
          write(json, done);
          EntryJson.writeAll(json, "previous", done.previous(), deadlines);
          json.writeBooleanField("has_all_previous", done.hasAllPrevious());
        });
  }

  private static void write(JsonGenerator json, RangeDeletionReply.Done done) throws IOException {
    json.writeNumberField("deleted", done.keys());
    json.writeNumberField("revision", done.revision());
  }

  /**
   * Returns the problem that ended the deletion. Most problems tell clients that nothing was
   * changed, which is wrong once some keys are deleted.
   */
  private static Problem problem(RangeDeletionReply.Stopped stopped) {
    Problem why = Problems.of(stopped.why());
    if (stopped.keys() == 0) {
      return why;
    }
    boolean denied = stopped.why() instanceof WriteReply.Denied;
    return new Problem(
        denied ? why.kind() : Problem.Kind.OUTCOME_UNKNOWN,
        denied ? why.code() : "outcome_unknown",
        "the deletion ended early, after "
            + stopped.keys()
            + " keys; repeat it to delete the rest: "
            + why.message(),
        why.remedy());
  }
}
