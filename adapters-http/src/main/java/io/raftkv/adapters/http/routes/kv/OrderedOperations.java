package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.Ranges;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.domain.command.TxnTree.Lifetime;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.Set;

/** Parses ordered transactions in a JSON body. All methods throw {@link RequestException} 400. */
final class OrderedOperations {
  private static final Set<String> TXN_FIELDS = Set.of("op", "compare", "then", "otherwise");
  private static final Set<String> PUT_FIELDS =
      Set.of(
          "op",
          "key",
          "key_base64",
          "value",
          "value_base64",
          "keep_value",
          "ttl",
          "lease",
          "keep_lease");
  private static final Set<String> RANGE_FIELDS =
      Ranges.fieldsAnd("op", "limit", "reverse", "count");
  private static final Set<String> DELETE_FIELDS = Ranges.fieldsAnd("op", "all");

  private final Deadlines deadlines;
  private final OperationParser operations;

  OrderedOperations(Deadlines deadlines, OperationParser operations) {
    this.deadlines = deadlines;
    this.operations = operations;
  }

  /** Parses the three lists of a transaction, whose other fields the caller has checked. */
  OrderedTransaction transaction(HttpCall call, JsonNode body) {
    return new OrderedTransaction(
        OperationParser.list(body, "compare", each -> Comparisons.ofRange(call, each)),
        OperationParser.list(body, "then", each -> operation(call, each)),
        OperationParser.list(body, "otherwise", each -> operation(call, each)));
  }

  private Operation operation(HttpCall call, JsonNode operation) {
    return switch (String.valueOf(RequestParser.text(operation, "op"))) {
      case "put" -> new Operation.Write(put(call, operation));
      case "delete" -> new Operation.Write(new Write.Delete(soleKey(call, operation)));
      case "get" -> new Operation.Read(soleKey(call, operation), false, 1, false);
      case "range" -> range(call, operation);
      case "delete_range" -> new Operation.Write(new Write.Delete(deleted(call, operation)));
      case "txn" -> {
        RequestParser.refuseUnknown(operation, TXN_FIELDS);
        yield new Operation.Nested(transaction(call, operation));
      }
      default ->
          throw RequestException.badRequest(
              "invalid_request", "op is put, delete, get, range, delete_range or txn");
    };
  }

  private static KeyRange soleKey(HttpCall call, JsonNode operation) {
    RequestParser.refuseUnknown(operation, OperationParser.KEY_FIELDS);
    return KeyRange.of(RequestParser.storedKey(call, operation));
  }

  private Write put(HttpCall call, JsonNode operation) {
    RequestParser.refuseUnknown(operation, PUT_FIELDS);
    boolean keepsValue = RequestParser.flag(operation, "keep_value");
    boolean keepsLease = RequestParser.flag(operation, "keep_lease");
    if (!keepsValue && !keepsLease) {
      return new Write.Put(operations.put(call, operation));
    }
    if (keepsValue && (operation.has("value") || operation.has("value_base64"))) {
      throw RequestException.badRequest("invalid_request", "give either a value or keep_value");
    }
    if (keepsLease && (operation.has("ttl") || operation.has("lease"))) {
      throw RequestException.badRequest(
          "invalid_request", "keep_lease also keeps the time to live: leave out ttl and lease");
    }
    Key key = RequestParser.key(call, operation);
    Value value = keepsValue ? null : RequestParser.value(operation, "value", "value_base64");
    Duration ttl = RequestParser.timeToLive(RequestParser.durationText(operation, "ttl"));
    return new Write.Rewrite(
        key, value, keepsLease ? null : new Lifetime(deadlines.after(ttl), LeaseId.of(operation)));
  }

  private static Operation range(HttpCall call, JsonNode operation) {
    RequestParser.refuseUnknown(operation, RANGE_FIELDS);
    int limit =
        operation.has("limit")
            ? ListRoute.limit(RequestParser.number(operation, "limit"))
            : ListRoute.LIMIT_DEFAULT;
    return new Operation.Read(
        Ranges.of(call, operation),
        RequestParser.flag(operation, "reverse"),
        limit,
        RequestParser.flag(operation, "count"));
  }

  /** Returns the range to delete. A script whose variable is empty must not delete everything. */
  private static KeyRange deleted(HttpCall call, JsonNode operation) {
    RequestParser.refuseUnknown(operation, DELETE_FIELDS);
    KeyRange range = Ranges.of(call, operation);
    if (range.equals(KeyRange.ALL) && !RequestParser.flag(operation, "all")) {
      throw RequestException.badRequest(
          "invalid_prefix", "this would delete all keys; to do that, add \"all\":true");
    }
    return range;
  }
}
