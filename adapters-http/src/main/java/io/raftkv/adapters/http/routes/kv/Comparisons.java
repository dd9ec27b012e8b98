package io.raftkv.adapters.http.routes.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.LeaseId;
import io.raftkv.adapters.http.routes.common.Ranges;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.Comparison.Relation;
import io.raftkv.domain.command.TxnTree;
import java.util.List;
import java.util.Set;

/** Parses the comparisons of transactions. All methods throw {@link RequestException} 400. */
final class Comparisons {
  private static final List<String> OPERANDS =
      List.of("version", "create_revision", "mod_revision", "lease");
  private static final Set<String> FIELDS =
      Set.of(
          "key",
          "key_base64",
          "relation",
          "version",
          "create_revision",
          "mod_revision",
          "value",
          "value_base64");
  private static final Set<String> ORDERED_FIELDS =
      Ranges.fieldsAnd(
          "key",
          "key_base64",
          "relation",
          "version",
          "create_revision",
          "mod_revision",
          "lease",
          "value",
          "value_base64");

  private Comparisons() {}

  /** Parses a comparison of one key. */
  static Comparison ofKey(HttpCall call, JsonNode comparison) {
    Ranges.refuseUnordered(comparison, "prefix", "from", "to", "lease");
    RequestParser.refuseUnknown(comparison, FIELDS);
    return new Comparison(
        RequestParser.storedKey(call, comparison),
        relation(comparison),
        operand(comparison, FIELDS));
  }

  /** Parses a condition of an ordered transaction, which can compare all keys of a range. */
  static TxnTree.Condition ofRange(HttpCall call, JsonNode comparison) {
    RequestParser.refuseUnknown(comparison, ORDERED_FIELDS);
    return new TxnTree.Condition(
        Ranges.ofKeys(call, comparison), relation(comparison), operand(comparison, ORDERED_FIELDS));
  }

  private static Relation relation(JsonNode comparison) {
    String word = RequestParser.text(comparison, "relation");
    return switch (word == null ? "equal" : word) {
      case "equal" -> Relation.EQUAL;
      case "not_equal" -> Relation.NOT_EQUAL;
      case "less" -> Relation.LESS;
      case "greater" -> Relation.GREATER;
      default ->
          throw RequestException.badRequest(
              "invalid_request", "relation is equal, not_equal, less or greater");
    };
  }

  private static Operand operand(JsonNode comparison, Set<String> known) {
    boolean value = comparison.has("value") || comparison.has("value_base64");
    List<String> given = OPERANDS.stream().filter(comparison::has).toList();
    if (given.size() + (value ? 1 : 0) != 1) {
      throw RequestException.badRequest(
          "invalid_request",
          "give one of version, create_revision, mod_revision, "
              + (known.contains("lease") ? "lease, " : "")
              + "value and value_base64");
    }
    if (value) {
      return new Operand.Content(RequestParser.value(comparison, "value", "value_base64"));
    }
    return switch (given.getFirst()) {
      case "version" -> new Operand.Version(RequestParser.number(comparison, "version"));
      case "create_revision" ->
          new Operand.CreateRevision(RequestParser.number(comparison, "create_revision"));
      case "mod_revision" ->
          new Operand.ModRevision(RequestParser.number(comparison, "mod_revision"));
      default -> new Operand.Lease(LeaseId.compared(comparison));
    };
  }
}
