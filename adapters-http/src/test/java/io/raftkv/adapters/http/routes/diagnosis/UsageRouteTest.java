package io.raftkv.adapters.http.routes.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.HttpTestCase;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests of {@code /usage}. */
final class UsageRouteTest extends HttpTestCase {
  @Test
  void countsReplacedAndDeletedVersionsButNoChangeOfATimeToLive() throws IOException {
    put("/keys/a:b:1", "12345");
    put("/keys/a:b:1", "1");
    put("/keys/a:b:1/ttl?ttl=1h", "");
    put("/keys/other", "1");
    put("/keys/a:c", "1");
    delete("/keys/a:c");
    assertEquals(
        "{'total':{'keys':1,'bytes':6,'versions':2,'history_bytes':14},'entries':["
            + "{'key':'a:b:','kind':'folder','keys':1,'bytes':6,'versions':1,'history_bytes':10}],"
            + "'rest':{'keys':0,'bytes':0,'versions':1,'history_bytes':4},"
            + "'largest_keys':[{'key':'a:b:1','kind':'key','bytes':6}],'history_gaps':{}}",
        json(get("/usage?prefix=a:&delimiter=:&limit=1")).toString().replace('"', '\''));
    JsonNode newest = json(get("/usage?history=2"));
    assertEquals(4, newest.at("/total/history_bytes").asInt());
    assertTrue(newest.at("/history_gaps/limit").asText().contains("newest 2 changes"));
  }

  @Test
  void neitherBadNorFinishedRequestsKeepAPlace() throws IOException {
    for (int i = 0; i < 6; i++) {
      assertError(400, "invalid_query", get("/usage?history=-1"));
      assertEquals(200, get("/usage?history=all").status());
    }
  }
}
