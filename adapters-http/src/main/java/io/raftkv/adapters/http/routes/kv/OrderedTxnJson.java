package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.call.LongResponses;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.EntryJson;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.OrderedTxnReply.Chosen;
import io.raftkv.application.api.kv.OrderedTxnReply.Result;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Runs ordered transactions, and writes their results as JSON. */
final class OrderedTxnJson {
  private final Deadlines deadlines;

  OrderedTxnJson(Deadlines deadlines) {
    this.deadlines = deadlines;
  }

  /** Runs the transaction, and responds to the call. */
  void run(HttpCall call, OrderedTransaction transaction, @Nullable RequestId id) {
    Supplier<CompletableFuture<OrderedTxnReply>> run = () -> call.store().txn(transaction, id);
    ToLongFunction<OrderedTxnReply> size =
        reply ->
            reply instanceof OrderedTxnReply.Done done
                ? printedBytes(transaction, done.chosen())
                : 0;
    call.await(
        call.reservation().run(transaction, run, size),
        reply -> send(call, transaction, LongResponses.granted(reply)));
  }

  private void send(HttpCall call, OrderedTransaction transaction, OrderedTxnReply reply) {
    switch (reply) {
      case OrderedTxnReply.Done(long revision, Chosen chosen) ->
          TxnRoute.respond(
              call,
              printedBytes(transaction, chosen),
              json -> {
                json.writeBooleanField("succeeded", chosen.succeeded());
                json.writeNumberField("revision", revision);
                results(json, transaction, chosen);
              });
      case OrderedTxnReply.Unread(long revision, String reason) ->
          call.fail(RequestException.of(Problems.of(new TxnReply.Unread(revision, reason))));
      case OrderedTxnReply.Invalid invalid -> call.fail(RequestException.of(Problems.of(invalid)));
      case OrderedTxnReply.Failed(WriteReply.Applied(Outcome.KeyNotFound _)) ->
          call.fail(
              new RequestException(
                  404,
                  "key_not_found",
                  "nothing was done: keep_value and keep_lease need a key that exists"));
      case OrderedTxnReply.Failed(WriteReply why) ->
          call.fail(RequestException.of(Problems.of(why)));
    }
  }

  private static long printedBytes(OrderedTransaction transaction, Chosen chosen) {
    List<Operation> operations = transaction.chosen(chosen.succeeded());
    long bytes = TxnRoute.RESULT_BYTES;
    for (int i = 0; i < operations.size(); i++) {
      Key key = soleKey(operations.get(i));
      bytes += TxnRoute.RESULT_BYTES + (key == null ? 0 : EntryJson.printedBytes(key));
      if (chosen.results().get(i) instanceof Result.Read read) {
        bytes += EntryJson.printedBytes(read.entries());
      } else if (chosen.results().get(i) instanceof Result.Nested(Chosen inner)
          && operations.get(i) instanceof Operation.Nested(OrderedTransaction nested)) {
        bytes += printedBytes(nested, inner);
      }
    }
    return bytes;
  }

  private void results(JsonGenerator json, OrderedTransaction transaction, Chosen chosen)
      throws IOException {
    List<Operation> operations = transaction.chosen(chosen.succeeded());
    json.writeArrayFieldStart("results");
    for (int i = 0; i < operations.size(); i++) {
      json.writeStartObject();
      result(json, operations.get(i), chosen.results().get(i));
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void result(JsonGenerator json, Operation operation, Result result) throws IOException {
    Key key = soleKey(operation);
    if (key != null) {
      EntryJson.writeKey(json, key);
    }
    switch (result) {
      case Result.Written(long version) -> json.writeNumberField("version", version);
      case Result.Deleted(long keys) when key != null ->
          json.writeBooleanField("existed", keys > 0);
      case Result.Deleted(long keys) -> json.writeNumberField("deleted", keys);
      case Result.Read read when key != null -> {
        json.writeBooleanField("found", !read.entries().isEmpty());
        if (!read.entries().isEmpty()) {
          EntryJson.write(json, read.entries().getFirst().versioned(), deadlines);
        }
      }
      case Result.Read read -> range(json, operation, read);
      case Result.Nested(Chosen inner) -> {
        json.writeBooleanField("succeeded", inner.succeeded());
        if (operation instanceof Operation.Nested(OrderedTransaction nested)) {
          results(json, nested, inner);
        }
      }
    }
  }

  private void range(JsonGenerator json, Operation operation, Result.Read read) throws IOException {
    EntryJson.writeAll(json, "entries", read.entries(), deadlines);
    json.writeNumberField("count", read.entries().size());
    json.writeBooleanField("has_more", read.hasMore());
    if (operation instanceof Operation.Read asked && asked.counts()) {
      json.writeNumberField("total", read.total());
    }
  }

  /** Returns the key of a put, delete or get. Returns null for the other operations. */
  private static @Nullable Key soleKey(Operation operation) {
    return switch (operation) {
      case Operation.Write(Write.Put put) -> put.put().key();
      case Operation.Write(Write.Rewrite rewrite) -> rewrite.key();
      case Operation.Write(Write.Delete(KeyRange range)) -> range.soleKey();
      case Operation.Read read -> read.range().soleKey();
      case Operation.Nested _ -> null;
    };
  }
}
