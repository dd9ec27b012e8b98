package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.call.Route;
import io.raftkv.adapters.http.call.Routes;
import io.raftkv.adapters.http.call.Rule;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.budget.ResponseSizes;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.undertow.util.Methods;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /copy} and {@code POST /rename}. A client's own transaction could neither hold the
 * largest values nor keep the exact deadline. Neither route overwrites a key, so a retry does no
 * harm.
 */
public final class CopyRoutes {
  private static final Set<String> FIELDS =
      Set.of("key", "key_base64", "to", "to_base64", "mod_revision");

  private CopyRoutes() {}

  public static void addTo(Routes routes) {
    routes.add(
        Route.at("/copy")
            .on(Methods.POST, Rule.WRITE_KEYS, "copy a key", call -> post(call, false)));
    routes.add(
        Route.at("/rename")
            .on(
                Methods.POST,
                Rule.WRITE_KEYS,
                "rename a key atomically",
                call -> post(call, true)));
  }

  private static void post(HttpCall call, boolean renames) {
    Preconditions.refuse(call.requestHeaders());
    int keyBytes = call.options().storedKeyBytesMax() + call.options().maxKeyBytes();
    call.body(
        call.options().maxRequestBytes() + UndoRoutes.ESCAPED_BYTES * keyBytes,
        bytes -> call.onWorker(() -> read(call, bytes, renames)));
  }

  private static void read(HttpCall call, byte[] bytes, boolean renames) {
    RequestParser.refuseEncoded(call);
    JsonNode body = Json.parseObject(bytes);
    RequestParser.refuseUnknown(body, FIELDS);
    Key from = RequestParser.storedKey(call, body);
    Key to =
        RequestParser.key(
            RequestParser.eitherBytes(body, "to", "to_base64"), call.options().maxKeyBytes());
    long expected = body.has("mod_revision") ? RequestParser.number(body, "mod_revision") : -1;
    if (from.equals(to)) {
      throw RequestException.badRequest("duplicate_key", "the new name is the same as the old one");
    }
    RequestId id = RequestParser.id(call, bytes);
    List<Key> written = renames ? List.of(to, from) : List.of(to);
    call.awaitOnWorker(
        call.reservation()
            .read(() -> KeyRoutes.read(call, from), ResponseSizes::of, ResponseValues::of),
        granted -> {
          ReadReply read = LongResponses.granted(granted);
          if (read instanceof ReadReply.NotFound) {
            unlessDone(call, id, written, () -> KeyRoutes.found(call, read));
            return;
          }
          VersionedValue found = KeyRoutes.found(call, read);
          if (found == null) {
            return;
          }
          if (expected >= 0 && expected != found.modRevision()) {
            Outcome changed =
                new Outcome.PreconditionFailed(0, found.version(), found.modRevision());
            RequestException error =
                RequestException.of(Problems.of(new WriteReply.Applied(changed)));
            unlessDone(call, id, written, () -> call.fail(error));
            return;
          }
          Command.Change put = put(call, to, found);
          Command.Change delete =
              new Command.Delete(from, new Precondition.RevisionIn(List.of(found.modRevision())));
          call.awaitOnWorker(
              call.store().batch(renames ? List.of(put, delete) : List.of(put), id),
              reply -> respond(call, reply, found.lease() != 0));
        });
  }

  /**
   * Fails a request whose old key is gone or has changed, unless an earlier attempt has succeeded.
   * A batch on the same keys, whose conditions never hold, gets the outcome of that attempt.
   */
  private static void unlessDone(
      HttpCall call, @Nullable RequestId id, List<Key> keys, Runnable fail) {
    if (id == null) {
      fail.run();
      return;
    }
    Precondition never = new Precondition.RevisionIn(List.of());
    List<Command.Change> changes =
        keys.stream().<Command.Change>map(key -> new Command.Delete(key, never)).toList();
    call.awaitOnWorker(
        call.store().batch(changes, id),
        reply -> {
          if (reply instanceof WriteReply.Applied(Outcome.PreconditionFailed _)) {
            fail.run();
          } else {
            respond(call, reply, false);
          }
        });
  }

  private static Command.Put put(HttpCall call, Key to, VersionedValue found) {
    Value value = Value.wrap(found.value().toByteArray()); // a value on disk belongs to its key
    Command.Put put =
        new Command.Put(
            to, value, found.deadlineMillis(), new Precondition.Absent(), found.lease());
    ImportRoutes.refuseTooLarge(call, put);
    return put;
  }

  private static void respond(HttpCall call, WriteReply reply, boolean isLeased) {
    call.responseHeaders().remove(KeyRoutes.REVISION); // that of the read
    if (reply instanceof WriteReply.Applied(Outcome.PreconditionFailed failed)
        && failed.change() == 0
        && failed.currentVersion() > 0) {
      throw new RequestException(
          409,
          "key_exists",
          "a key with the new name exists; choose another name, or delete that key");
    }
    if (isLeased && !(reply instanceof WriteReply.Applied(Outcome.BatchApplied _))) {
      Problem problem = Problems.of(reply);
      if (Set.of("forbidden", "lease_not_found").contains(problem.code())) {
        throw RequestException.of(problem)
            .adding(
                "; if the key's lease has another owner, or keys that you may not write,"
                    + " put the value under the new name without that lease");
      }
    }
    KeyRoutes.applied(call, reply, outcome -> ImportRoutes.respond(call, outcome));
  }
}
