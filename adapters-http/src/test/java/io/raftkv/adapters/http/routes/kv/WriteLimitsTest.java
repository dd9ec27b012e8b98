package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.ServedStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every route that writes a key holds its fields to the limits of a plain put. */
final class WriteLimitsTest extends HttpTestCase {
  private static final String PUT =
      "{'op':'put','key':'$KEY','value':'$VALUE','ttl':'$TTL','lease':'$LEASE'}";

  private record Field(String name, String valid, List<String> invalid) {}

  private static final List<Field> FIELDS =
      List.of(
          new Field("$KEY", "k".repeat(4096), List.of("k".repeat(4097))),
          new Field("$NAME", "k".repeat(4079), List.of("k".repeat(4080))),
          new Field("$VALUE", "v", List.of("v".repeat(ServedStore.REQUEST_BYTES_MAX + 1))),
          new Field("$TTL", "2562047h", List.of("2562048h", "-1s")),
          new Field(
              "$DEADLINE", "9000000000000", List.of("12000000000000", "" + Long.MAX_VALUE, "-1")),
          new Field("$LEASE", "7", List.of("8", "8000000000000000")));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PUT /keys/$KEY?ttl=$TTL&lease=$LEASE $VALUE",
        "POST /keys/$KEY/cas {'expected_version':0,'new_value':'$VALUE','ttl':'$TTL','lease':'$LEASE'}",
        "POST /batch {'operations':[" + PUT + "]}",
        "POST /txn {'then':[" + PUT + "]}",
        "POST /txn {'ordered':true,'then':[{'op':'txn','then':[" + PUT + "]}]}",
        "POST /import " + PUT,
        "POST /revert {'changes':[{'key':'$KEY','mod_revision':0,'old':"
            + "{'value':'$VALUE','deadline_millis':$DEADLINE,'lease':'$LEASE'}}]}",
        "POST /locks/$NAME {'value':'$VALUE','lease':'$LEASE'}",
        "POST /locks/$NAME {'ttl':'$TTL'}"
      })
  void onlyARequestWithinAllLimitsWrites(String request) throws IOException {
    assertEquals(201, post("/leases", "{\"ttl\":\"1h\",\"id\":\"7\"}").status());
    for (Field field : FIELDS.stream().filter(one -> request.contains(one.name())).toList()) {
      for (String invalid : field.invalid()) {
        assertEquals(0, keysAfter(request.replace(field.name(), invalid)), field.name());
      }
    }
    assertEquals(1, keysAfter(request));
  }

  private int keysAfter(String template) throws IOException {
    String request = template.replace('\'', '"');
    for (Field field : FIELDS) {
      request = request.replace(field.name(), field.valid());
    }
    String[] parts = request.split(" ", 3);
    try (var connection = server.connect()) { // a body that is too long closes it
      var response = connection.call(parts[0], parts[1], parts[2].getBytes(StandardCharsets.UTF_8));
      assertTrue(response.status() < 500, response.text());
    }
    return json(get("/keys")).get("count").asInt();
  }
}
