package io.raftkv.system.kvcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A lock with all clients that have ever held it. None of them knows that it has lost the lock. */
final class ModelledLock {
  private final String name;
  private final Calls server;
  private final List<JsonNode> holders = new ArrayList<>();

  /** Sends a request, whose body has apostrophes for quotes, and returns the response. */
  interface Calls {
    JsonNode call(String method, String target, String body) throws IOException;
  }

  ModelledLock(String name, Calls server) {
    this.name = name;
    this.server = server;
  }

  /** Lets a new client take the lock. If the lock is taken, its holder releases it instead. */
  void turn() throws IOException {
    String lease = holder();
    if (lease.isEmpty()) {
      JsonNode reply = server.call("POST", "/locks/" + name, "{'ttl':'1h','value':'holder'}");
      assertTrue(reply.has("token"), reply::toString);
      holders.add(reply);
    } else {
      JsonNode reply = server.call("DELETE", "/locks/" + name + "?lease=" + lease, "");
      assertEquals("", reply.path("code").asText());
    }
  }

  private String holder() throws IOException {
    return server.call("GET", "/locks/" + name, "").at("/holder/lease").asText();
  }

  /**
   * Tries to take the last holder's key off its lease, which would free the lock but keep the
   * token.
   */
  void overwrite() throws IOException {
    if (!holders.isEmpty() && passes(holders.getLast())) {
      String key = holders.getLast().path("key").asText();
      assertEquals(
          "key_of_lock", server.call("PUT", "/keys/" + key, "holder").path("code").asText());
    }
  }

  /** Checks that only the last holder's token passes, and only while the lock's queue names it. */
  void check() throws IOException {
    String lease = holder();
    for (JsonNode holder : holders) {
      assertEquals(holder.path("lease").asText().equals(lease), passes(holder), holder::toString);
    }
    assertTrue(lease.isEmpty() || holders.getLast().path("lease").asText().equals(lease), lease);
  }

  private boolean passes(JsonNode holder) throws IOException {
    String fence =
        "{'compare':[{'key':%s,'create_revision':%s}]}"
            .formatted(holder.get("key"), holder.get("token"));
    return server.call("POST", "/txn", fence).get("succeeded").asBoolean();
  }
}
