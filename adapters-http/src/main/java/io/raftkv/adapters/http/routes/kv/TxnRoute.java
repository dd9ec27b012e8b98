package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.Transaction.Operation;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.api.kv.TxnReply.Result;
import io.raftkv.application.budget.ResponseValues;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.mvcc.VersionedValue;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** {@code POST /txn}: compares, then applies one of two lists of operations, in one step. */
public final class TxnRoute {
  /** The most comparisons and operations of a transaction, all three lists together. */
  private static final int PARTS_MAX = 1000;

  /** The most bytes of JSON around an operation's key and value. */
  static final long RESULT_BYTES = 256;

  private static final Set<String> BODY_FIELDS = Set.of("compare", "then", "otherwise", "ordered");

  private final Deadlines deadlines;
  private final OperationParser operations;
  private final OrderedOperations orderedOperations;
  private final OrderedTxnJson orderedJson;

  public TxnRoute(Deadlines deadlines) {
    this.deadlines = deadlines;
    this.operations = new OperationParser(deadlines);
    this.orderedOperations = new OrderedOperations(deadlines, operations);
    this.orderedJson = new OrderedTxnJson(deadlines);
  }

  public void post(HttpCall call) {
    Preconditions.refuse(call.requestHeaders());
    KeyDetailRoutes.parseWrite(
        call,
        (body, id) -> {
          RequestParser.refuseUnknown(body, BODY_FIELDS);
          if (RequestParser.flag(body, "ordered")) {
            orderedJson.run(call, orderedOperations.transaction(call, body), id);
          } else {
            Transaction transaction = transaction(call, body);
            call.await(
                call.reservation()
                    .write(
                        transaction.readKeysAtMost(),
                        () -> call.store().txn(transaction, id),
                        reply ->
                            reply instanceof TxnReply.Done done
                                ? printedBytes(transaction, done)
                                : 0,
                        ResponseValues::of),
                reply -> respond(call, transaction, LongResponses.granted(reply)));
          }
        });
  }

  private Transaction transaction(HttpCall call, JsonNode body) {
    int parts = 0;
    for (String name : BODY_FIELDS) {
      parts += body.path(name).size();
    }
    if (parts > PARTS_MAX) {
      throw RequestException.badRequest(
          "too_many_operations",
          "a transaction has at most " + PARTS_MAX + " comparisons and operations, not " + parts);
    }
    Function<JsonNode, Operation> operation = element -> operations.operation(call, element);
    return new Transaction(
        OperationParser.list(body, "compare", element -> Comparisons.ofKey(call, element)),
        OperationParser.list(body, "then", operation),
        OperationParser.list(body, "otherwise", operation));
  }

  /**
   * Responds with the results of a transaction that has been applied. Long results are written on a
   * worker.
   *
   * @param bytes the approximate length of the JSON, which the call has reserved
   */
  static void respond(HttpCall call, long bytes, Json.Fields fields) {
    if (bytes >= HttpCall.WORKER_BYTES) {
      call.onWorker(() -> LongResponses.json(call, bytes, fields));
    } else {
      LongResponses.json(call, bytes, fields);
    }
  }

  private static long printedBytes(Transaction transaction, TxnReply.Done done) {
    List<Operation> chosen = transaction.chosen(done.succeeded());
    long bytes = RESULT_BYTES;
    for (int i = 0; i < chosen.size(); i++) {
      bytes += RESULT_BYTES + EntryJson.printedBytes(chosen.get(i).key());
      if (done.results().get(i) instanceof Result.Read(VersionedValue found) && found != null) {
        bytes += 4L * ((found.value().size() + 2) / 3);
      }
    }
    return bytes;
  }

  private void respond(HttpCall call, Transaction transaction, TxnReply reply) {
    switch (reply) {
      case TxnReply.Unread unread -> call.fail(RequestException.of(Problems.of(unread)));
      case TxnReply.Failed(var why) -> call.fail(RequestException.of(Problems.of(why)));
      case TxnReply.Done done -> {
        List<Operation> chosen = transaction.chosen(done.succeeded());
        respond(
            call,
            printedBytes(transaction, done),
            json -> {
              json.writeBooleanField("succeeded", done.succeeded());
              json.writeNumberField("revision", done.revision());
              json.writeArrayFieldStart("results");
              for (int i = 0; i < chosen.size(); i++) {
                json.writeStartObject();
                result(json, chosen.get(i), done.results().get(i));
                json.writeEndObject();
              }
              json.writeEndArray();
            });
      }
    }
  }

  private void result(JsonGenerator json, Operation operation, Result result) throws IOException {
    EntryJson.writeKey(json, operation.key());
    switch (result) {
      case Result.Put(long version) -> json.writeNumberField("version", version);
      case Result.Deleted(boolean existed) -> json.writeBooleanField("existed", existed);
      case Result.Read(VersionedValue found) -> {
        json.writeBooleanField("found", found != null);
        if (found != null) {
          EntryJson.write(json, found, deadlines);
        }
      }
    }
  }
}
