package io.raftkv.adapters.http.routes.auth;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.problem.AccountProblems;
import io.raftkv.domain.access.AccessRefusal;
import io.undertow.util.HttpString;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Checks and responses that the routes below {@code /auth} share. */
public final class AuthResponses {
  private static final HttpString IDEMPOTENCY_KEY = new HttpString("Idempotency-Key");

  private AuthResponses() {}

  /** Refuses conditions and idempotency keys, which work only for writes of keys. */
  public static void refuseConditions(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    refuseIdempotencyKey(call);
  }

  static void refuseIdempotencyKey(HttpCall call) {
    if (call.requestHeaders().contains(IDEMPOTENCY_KEY)) {
      throw RequestException.badRequest(
          "invalid_request", "Idempotency-Key is for writes of keys; leave it out here");
    }
  }

  /** Returns the id in the path. A text that is no id gets the same response as an unknown id. */
  static UUID id(HttpCall call, AccessRefusal otherwise) {
    String text = PercentDecoding.utf8(call.rawKey());
    if (text != null && text.length() == 36) {
      try {
        return UUID.fromString(text);
      } catch (IllegalArgumentException _) {
        // answered below, like an unknown id
      }
    }
    throw RequestException.of(AccountProblems.of(otherwise));
  }

  /** Waits for the reply, then responds with its error or continues with its value. */
  static <T> void await(HttpCall call, CompletableFuture<AccountReply<T>> reply, Consumer<T> then) {
    call.await(reply, ended -> respond(call, ended, then));
  }

  /** Responds with the reply's error, or continues with its value. */
  static <T> void respond(HttpCall call, AccountReply<T> reply, Consumer<T> then) {
    if (reply instanceof AccountReply.Done<T>(T value)) {
      then.accept(value);
      return;
    }
    call.fail(RequestException.of(AccountProblems.of(reply)));
  }

  /** Writes the fields of one item of a list. */
  interface ItemWriter<T> {
    void write(JsonGenerator json, T item) throws IOException;
  }

  /** Responds on a worker with an array of objects, of approximately so many bytes. */
  static <T> void list(HttpCall call, long bytes, List<T> items, ItemWriter<T> fields) {
    call.onWorker(
        () ->
            LongResponses.jsonArray(
                call,
                bytes,
                json -> {
                  for (T item : items) {
                    json.writeStartObject();
                    fields.write(json, item);
                    json.writeEndObject();
                  }
                }));
  }
}
