package io.raftkv.operator.store;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A node's response to an HTTP request of the operator.
 *
 * @param status the HTTP status; 0 if the node did not respond
 */
public record Reply(int status, JsonNode body) {
  public boolean ok() {
    return status / 100 == 2;
  }

  /** Returns a field of the body as text; empty if it is missing. */
  public String text(String field) {
    return body.path(field).asText("");
  }

  /** Returns why the request failed, for people. */
  public String error() {
    return text("error").isEmpty() ? "the node answered with status " + status : text("error");
  }

  /**
   * Returns the body of a request that succeeded.
   *
   * @throws StoreException if the request failed
   */
  public JsonNode orThrow() {
    if (!ok()) {
      throw new StoreException(status, error());
    }
    return body;
  }

  /** Returns the texts of a JSON array. */
  public static Set<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
  }
}
