package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code POST /txn} with {@code "ordered": true}. */
final class OrderedTxnTest extends HttpTestCase {
  @BeforeEach
  void putThreeKeys() throws IOException {
    for (String key : List.of("a%2F1", "a%2F2", "b")) {
      assertEquals(201, put("/keys/" + key, "old").status());
    }
  }

  private RawHttp.Response ordered(String lists) throws IOException {
    return post("/txn", "{\"ordered\":true," + lists + "}");
  }

  private JsonNode done(String lists) throws IOException {
    RawHttp.Response response = ordered(lists);
    assertEquals(200, response.status(), response.text());
    return json(response);
  }

  @Test
  void readsSeeOnlyTheWritesBeforeThem() throws IOException {
    RawHttp.Response response =
        ordered(
            "\"then\":["
                + "{\"op\":\"get\",\"key\":\"b\"},"
                + "{\"op\":\"put\",\"key\":\"b\",\"value\":\"new\"},"
                + "{\"op\":\"get\",\"key\":\"b\"},"
                + "{\"op\":\"delete\",\"key\":\"none\"},"
                + "{\"op\":\"get\",\"key\":\"none\"}]");
    assertEquals(
        "{\"succeeded\":true,\"revision\":4,\"results\":["
            + "{\"key\":\"b\",\"found\":true,\"value_base64\":\"b2xk\",\"version\":1,"
            + "\"mod_revision\":3,\"create_revision\":3},"
            + "{\"key\":\"b\",\"version\":2},"
            + "{\"key\":\"b\",\"found\":true,\"value_base64\":\"bmV3\",\"version\":2,"
            + "\"mod_revision\":4,\"create_revision\":3},"
            + "{\"key\":\"none\",\"existed\":false},"
            + "{\"key\":\"none\",\"found\":false}]}\n",
        response.text());
  }

  @Test
  void rangesAreReadAndDeleted() throws IOException {
    JsonNode results =
        done("\"then\":["
                + "{\"op\":\"range\",\"prefix\":\"a/\",\"limit\":1,\"reverse\":true,\"count\":true},"
                + "{\"op\":\"delete_range\",\"from\":\"a/2\",\"to\":\"b\"},"
                + "{\"op\":\"range\",\"prefix\":\"\"}]")
            .path("results");
    assertEquals(
        "{\"entries\":[{\"key\":\"a/2\",\"value_base64\":\"b2xk\",\"version\":1,"
            + "\"mod_revision\":2,\"create_revision\":2,\"ttl_seconds\":null}],"
            + "\"count\":1,\"has_more\":true,\"total\":2}",
        results.path(0).toString());
    assertEquals("{\"deleted\":1}", results.path(1).toString());
    assertEquals(List.of("a/1", "b"), results.path(2).findValuesAsText("key"));
    assertTrue(results.path(2).path("total").isMissingNode());
  }

  @Test
  void nestedTransactionsHaveTheirOwnConditionsAndResults() throws IOException {
    JsonNode response =
        done(
            "\"compare\":[{\"prefix\":\"a/\",\"version\":1}],\"then\":["
                + "{\"op\":\"txn\",\"compare\":[{\"key\":\"b\",\"value\":\"x\"}],"
                + "\"then\":[{\"op\":\"delete\",\"key\":\"b\"}],"
                + "\"otherwise\":[{\"op\":\"put\",\"key\":\"c\",\"value\":\"1\"}]}]");
    assertEquals(
        "{\"succeeded\":false,\"results\":[{\"key\":\"c\",\"version\":1}]}",
        response.at("/results/0").toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"prefix\":\"a/\",\"mod_revision\":3,\"relation\":\"less\"}",
        "{\"from\":\"a/1\",\"to\":\"b\",\"create_revision\":0,\"relation\":\"greater\"}",
        "{\"from\":\"b\",\"mod_revision\":3}",
        "{\"to\":\"a/2\",\"mod_revision\":1}",
        "{\"prefix\":\"\",\"lease\":\"0\"}",
        "{\"prefix\":\"none\",\"version\":0}",
        "{\"key\":\"b\",\"value_base64\":\"b2xk\"}",
      })
  void comparisonHoldsForEachKeyOfARange(String comparison) throws IOException {
    assertTrue(done("\"compare\":[" + comparison + "]").path("succeeded").asBoolean());
    assertEquals(201, put("/keys/a%2F1", "new").status());
    assertEquals(201, post("/leases", "{\"ttl\":\"1h\",\"id\":\"ab\"}").status());
    assertEquals(
        200, post("/batch", "{\"operations\":[{\"op\":\"delete\",\"key\":\"none\"}]}").status());
    assertEquals(
        false,
        done("\"compare\":[" + comparison + ",{\"key\":\"b\",\"lease\":\"ab\"}]")
            .path("succeeded")
            .asBoolean());
  }

  @Test
  void putCanKeepTheValueOrTheLifetime() throws IOException {
    assertEquals(201, post("/leases", "{\"ttl\":\"1h\",\"id\":\"ab\"}").status());
    JsonNode attached =
        done(
            "\"then\":[{\"op\":\"put\",\"key\":\"b\",\"keep_value\":true,\"lease\":\"ab\","
                + "\"ttl\":\"1h\"},{\"op\":\"get\",\"key\":\"b\"}]");
    assertEquals("b2xk", attached.at("/results/1/value_base64").asText());
    assertEquals("00000000000000ab", attached.at("/results/1/lease").asText());
    JsonNode kept =
        done(
            "\"compare\":[{\"key\":\"b\",\"lease\":\"ab\"}],\"then\":[{\"op\":\"put\",\"key\":\"b\","
                + "\"value\":\"new\",\"keep_lease\":true},{\"op\":\"get\",\"key\":\"b\"}]");
    assertEquals("bmV3", kept.at("/results/1/value_base64").asText());
    assertEquals("00000000000000ab", kept.at("/results/1/lease").asText());
    assertEquals(3600, kept.at("/results/1/ttl_seconds").asInt());
    RawHttp.Response absent =
        ordered("\"then\":[{\"op\":\"put\",\"key\":\"none\",\"keep_value\":true}]");
    assertError(404, "key_not_found", absent);
    assertTrue(absent.text().contains("keep_value"), absent.text());
    assertError(
        404,
        "lease_not_found",
        ordered("\"then\":[{\"op\":\"put\",\"key\":\"b\",\"value\":\"\",\"lease\":\"9\"}]"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"op\":\"x\"} | op is put, delete, get, range, delete_range or txn",
        "{\"op\":\"range\"} | give one of prefix, and from with to",
        "{\"op\":\"range\",\"prefix\":\"a\",\"to\":\"b\"} | give one of prefix, and from with to",
        "{\"op\":\"range\",\"from\":\"b\",\"to\":\"a\"} | from must come before to",
        "{\"op\":\"range\",\"from\":\"b\",\"to\":\"b\"} | from must come before to",
        "{\"op\":\"range\",\"prefix\":1} | prefix must be a string",
        "{\"op\":\"range\",\"prefix\":\"a\",\"limit\":\"1\"} | limit must be an integer",
        "{\"op\":\"range\",\"prefix\":\"a\",\"limit\":-1} | limit must not be negative",
        "{\"op\":\"range\",\"prefix\":\"a\",\"reverse\":1} | reverse must be true or false",
        "{\"op\":\"range\",\"prefix\":\"a\",\"count\":\"yes\"} | count must be true or false",
        "{\"op\":\"range\",\"key\":\"a\"} | unknown field, key",
        "{\"op\":\"delete_range\",\"prefix\":\"\"} | add \\\"all\\\":true",
        "{\"op\":\"delete_range\",\"from\":\"\",\"to\":\"\"} | add \\\"all\\\":true",
        "{\"op\":\"put\",\"key\":\"a\",\"keep_value\":true,\"value\":\"\"} | either a value or",
        "{\"op\":\"put\",\"key\":\"a\",\"keep_value\":1} | keep_value must be true or false",
        "{\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"keep_lease\":true,\"ttl\":\"1s\"} | leave out",
        "{\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"lease\":\"x\"} | hexadecimal",
        "{\"op\":\"put\",\"key\":\"a\"} | give one of value and value_base64",
        "{\"op\":\"txn\",\"then\":[{\"op\":\"get\"}]} | then[0]: then[0]: key is missing",
        "{\"op\":\"txn\",\"ordered\":true} | unknown field, ordered",
      })
  void invalidOperationIsNamed(String operation, String message) throws IOException {
    RawHttp.Response response = ordered("\"then\":[" + operation + "]");
    assertEquals(400, response.status(), response.text());
    assertTrue(response.text().contains("then[0]: "), response.text());
    assertTrue(response.text().contains(message), response.text());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"version\":1} | give one of key, prefix, and from with to",
        "{\"key\":\"a\",\"prefix\":\"a\",\"version\":1} | give one of key, prefix,",
        "{\"key\":\"a\"} | give one of version, create_revision, mod_revision, lease, value",
        "{\"key\":\"a\",\"lease\":\"x\"} | hexadecimal",
        "{\"key\":\"a\",\"lease\":null} | hexadecimal",
      })
  void invalidComparisonIsNamed(String comparison, String message) throws IOException {
    RawHttp.Response response = ordered("\"compare\":[" + comparison + "]");
    assertEquals(400, response.status(), response.text());
    assertTrue(response.text().contains("compare[0]: "), response.text());
    assertTrue(response.text().contains(message), response.text());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"then\":[{\"op\":\"range\",\"prefix\":\"a\"}]",
        "\"then\":[{\"op\":\"delete_range\",\"prefix\":\"a\"}]",
        "\"otherwise\":[{\"op\":\"txn\"}]",
        "\"then\":[{\"op\":\"put\",\"key\":\"a\",\"keep_value\":true}]",
        "\"then\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"\",\"keep_lease\":true}]",
        "\"compare\":[{\"prefix\":\"a\",\"version\":1}]",
        "\"compare\":[{\"from\":\"a\",\"version\":1}]",
        "\"compare\":[{\"key\":\"a\",\"lease\":\"1\"}]",
      })
  void otherTransactionsAreToldWhichFieldToSet(String lists) throws IOException {
    for (String start : List.of("{", "{\"ordered\":false,")) {
      RawHttp.Response response = post("/txn", start + lists + "}");
      assertError(400, "invalid_request", response);
      String message = json(response).path("error").asText();
      assertTrue(message.contains("add \"ordered\":true to the request"), message);
    }
    assertError(400, "invalid_request", post("/txn", "{\"ordered\":1," + lists + "}"));
  }

  @Test
  void impossibleTransactionsAreRefused() throws IOException {
    String put = "{\"op\":\"put\",\"key\":\"a/9\",\"value\":\"\"}";
    assertError(400, "duplicate_key", ordered("\"then\":[" + put + "," + put + "]"));
    assertError(
        400,
        "duplicate_key",
        ordered("\"then\":[" + put + ",{\"op\":\"delete_range\",\"prefix\":\"a\"}]"));
    String gets = "{\"op\":\"get\",\"key\":\"a\"},".repeat(129);
    assertError(
        400,
        "too_many_operations",
        ordered("\"then\":[" + gets.substring(0, gets.length() - 1) + "]"));
    String nested = "{\"op\":\"get\",\"key\":\"a\"}";
    for (int i = 0; i < 20; i++) {
      nested = "{\"op\":\"txn\",\"then\":[" + nested + "]}";
    }
    assertError(400, "invalid_json", ordered("\"then\":[" + nested + "]"));
  }
}
