package io.raftkv.adapters.http.routes.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

final class LockRoutesTest extends HttpTestCase {
  private JsonNode acquire(String body) throws IOException {
    RawHttp.Response response = post("/locks/jobs%2Fnightly", body);
    assertEquals(200, response.status(), response.text());
    return json(response);
  }

  private JsonNode queue() throws IOException {
    return json(get("/locks/jobs%2Fnightly"));
  }

  private void awaitWaiting(int waiters) throws IOException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (queue().path("waiting").asInt() != waiters) {
      assertTrue(System.nanoTime() < end, () -> "not " + waiters + " waiters");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  private CompletableFuture<RawHttp.Response> waiter(RawHttp connection, String body) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return connection.call(
                "POST",
                "/locks/jobs%2Fnightly",
                body.getBytes(java.nio.charset.StandardCharsets.UTF_8));
          } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
          }
        });
  }

  @Test
  void aLockIsHeldUntilItIsReleased() throws IOException {
    JsonNode held = acquire("{\"ttl\":\"30s\",\"value\":\"me\"}");
    String lease = held.path("lease").asText();
    assertEquals("jobs/nightly/" + lease.replaceFirst("^0+", ""), held.path("key").asText());
    assertEquals("30s", held.path("ttl").asText());
    assertEquals(held.path("token").asLong(), queue().path("holder").path("token").asLong());
    assertError(409, "lock_taken", post("/locks/jobs%2Fnightly", "{\"ttl\":\"30s\"}"));
    assertEquals(0, queue().path("waiting").asInt());
    assertEquals(
        held.path("token").asLong(),
        acquire("{\"lease\":\"" + lease + "\"}").path("token").asLong());
    assertTrue(json(delete("/locks/jobs%2Fnightly?lease=" + lease)).path("released").asBoolean());
    assertFalse(json(delete("/locks/jobs%2Fnightly?lease=" + lease)).path("released").asBoolean());
    assertTrue(queue().path("holder").isMissingNode());
    assertError(
        409,
        "lock_lost",
        put("/locks/jobs%2Fnightly", "{\"lease\":\"" + lease + "\",\"value\":\"x\"}"));
  }

  @Test
  void theTokenOfAnEarlierHoldChangesNothing() throws IOException {
    JsonNode first = acquire("{\"ttl\":\"30s\"}");
    String lease = first.path("lease").asText();
    String release = "/locks/jobs%2Fnightly?lease=" + lease + "&token=";
    String proclaim = "{\"lease\":\"" + lease + "\",\"value\":\"x\",\"token\":";
    assertTrue(json(delete(release + first.path("token"))).path("released").asBoolean());
    JsonNode second = acquire("{\"lease\":\"" + lease + "\"}");
    assertFalse(json(delete(release + first.path("token"))).path("released").asBoolean());
    assertError(
        409, "lock_lost", put("/locks/jobs%2Fnightly", proclaim + first.path("token") + "}"));
    assertEquals(200, put("/locks/jobs%2Fnightly", proclaim + second.path("token") + "}").status());
    assertError(400, "invalid_request", delete(release + "0"));
    assertError(400, "invalid_request", put("/locks/jobs%2Fnightly", proclaim + "0}"));
  }

  @Test
  void aWaiterGetsTheLockWhenTheHolderLeaves() throws Exception {
    String lease = acquire("{\"ttl\":\"30s\"}").path("lease").asText();
    try (RawHttp second = server.connect()) {
      CompletableFuture<RawHttp.Response> waits =
          waiter(second, "{\"ttl\":\"30s\",\"wait\":\"1m\"}");
      awaitWaiting(1);
      assertEquals(200, delete("/leases/" + lease).status());
      RawHttp.Response response = waits.get(20, TimeUnit.SECONDS);
      assertEquals(200, response.status(), response.text());
      assertEquals(200, second.call("GET", "/locks/jobs%2Fnightly", NO_BODY).status(), "reusable");
    }
  }

  @Test
  void aWaiterWhoseClientLeavesIsRemoved() throws Exception {
    var _ = acquire("{\"ttl\":\"30s\"}");
    try (RawHttp second = server.connect()) {
      var _ = waiter(second, "{\"ttl\":\"30s\",\"wait\":\"1m\"}");
      awaitWaiting(1);
    }
    awaitWaiting(0);
  }

  @Test
  void badRequestsAreRefused() throws IOException {
    assertError(400, "invalid_request", post("/locks/a", "{}"));
    assertError(400, "invalid_request", post("/locks/a", "{\"ttl\":\"1s\",\"lease\":\"1\"}"));
    assertError(400, "invalid_wait", post("/locks/a", "{\"ttl\":\"1s\",\"wait\":\"-1s\"}"));
    assertError(404, "lease_not_found", post("/locks/a", "{\"lease\":\"1\"}"));
    assertError(400, "invalid_lease", delete("/locks/a"));
    assertError(400, "invalid_request", get("/locks/a?wait=1s"));
    assertError(400, "invalid_revision", get("/locks/a?seen=x"));
  }

  @Test
  void aNegativeLeaseHoldsALockButAKeyThatOnlyLooksSoDoesNot() throws IOException {
    assertEquals(201, put("/keys/jobs%2Fnightly%2F-1", "data").status());
    assertEquals(201, post("/leases", "{\"ttl\":\"30s\",\"id\":\"ffffffffffffffe6\"}").status());
    assertEquals(
        "jobs/nightly/-1a", acquire("{\"lease\":\"ffffffffffffffe6\"}").path("key").asText());
    assertError(409, "lock_taken", post("/locks/jobs%2Fnightly", "{\"ttl\":\"30s\"}"));
    assertTrue(
        json(delete("/locks/jobs%2Fnightly?lease=ffffffffffffffe6")).path("released").asBoolean());
  }

  @Test
  void anOrdinaryKeyNeitherHoldsALockNorIsHarmedByIt() throws IOException {
    String key = "/keys/jobs/nightly/42";
    put(key, "an order");
    assertTrue(queue().path("holder").isMissingNode());
    assertFalse(json(delete("/locks/jobs%2Fnightly?lease=42")).path("released").asBoolean());
    assertFalse(
        json(delete("/locks/jobs%2Fnightly?lease=42&token=1")).path("released").asBoolean());
    post("/leases", "{\"ttl\":\"1h\",\"id\":\"42\"}");
    assertError(409, "key_exists", post("/locks/jobs%2Fnightly", "{\"lease\":\"42\"}"));
    put("/keys/jobs/nightly/db?lease=42", "attached to another lease than its name says");
    assertEquals(3, acquire("{\"ttl\":\"30s\"}").path("token").asLong());
    assertEquals("an order", get(key).text());
  }
}
