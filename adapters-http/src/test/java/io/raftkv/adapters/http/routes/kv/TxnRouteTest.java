package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TxnRouteTest extends HttpTestCase {
  private String txn(String body, int status) throws IOException {
    RawHttp.Response response = post("/txn", body);
    assertEquals(status, response.status(), response.text());
    return response.text();
  }

  @Test
  void appliesOneOfTwoLists() throws IOException {
    String lock =
        "{\"compare\":[{\"key\":\"lock\",\"version\":0}],"
            + "\"then\":[{\"op\":\"put\",\"key\":\"lock\",\"value\":\"me\",\"ttl\":\"10s\"},"
            + "{\"op\":\"delete\",\"key\":\"none\"}],"
            + "\"otherwise\":[{\"op\":\"get\",\"key\":\"lock\"},{\"op\":\"get\",\"key\":\"none\"}]}";
    assertEquals(
        "{\"succeeded\":true,\"revision\":1,\"results\":[{\"key\":\"lock\",\"version\":1},"
            + "{\"key\":\"none\",\"existed\":false}]}\n",
        txn(lock, 200));
    assertEquals(
        "{\"succeeded\":false,\"revision\":1,\"results\":[{\"key\":\"lock\",\"found\":true,"
            + "\"value_base64\":\"bWU=\",\"version\":1,\"mod_revision\":1,\"create_revision\":1,"
            + "\"ttl_seconds\":10},{\"key\":\"none\",\"found\":false}]}\n",
        txn(lock, 200));
  }

  @Test
  void everyPropertyCanBeCompared() throws IOException {
    txn("{\"then\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"m\"}]}", 200);
    for (String holds :
        new String[] {
          "\"version\":1",
          "\"relation\":\"not_equal\",\"version\":2",
          "\"mod_revision\":1",
          "\"create_revision\":1",
          "\"relation\":\"less\",\"create_revision\":2",
          "\"relation\":\"greater\",\"value\":\"l\"",
          "\"value_base64\":\"bQ==\"",
        }) {
      String text = txn("{\"compare\":[{\"key\":\"a\"," + holds + "}]}", 200);
      assertTrue(text.startsWith("{\"succeeded\":true,\"revision\":1,"), holds + ": " + text);
    }
    assertTrue(
        txn("{\"compare\":[{\"key\":\"a\",\"value\":\"n\"}]}", 200)
            .startsWith("{\"succeeded\":false"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"then\":1} | then must be an array",
        "{\"then\":[1]} | then[0]: it must be an object",
        "{\"otherwise\":[{\"op\":\"get\",\"key\":\"a\"},{\"op\":\"x\"}]} | otherwise[1]: op is put,",
        "{\"then\":[{\"op\":\"get\",\"key\":\"a\",\"ttl\":\"1s\"}]} | unknown field, ttl",
        "{\"compare\":[{\"key\":\"a\"}]} | compare[0]: give one of version,",
        "{\"compare\":[{\"key\":\"a\",\"version\":1,\"value\":\"\"}]} | compare[0]: give one of",
        "{\"compare\":[{\"version\":1}]} | compare[0]: key is missing",
        "{\"compare\":[{\"key\":\"a\",\"version\":1,\"relation\":\"like\"}]} | relation is equal",
        "{\"iff\":[]} | unknown field, iff",
      })
  void invalidPartIsNamed(String body, String message) throws IOException {
    assertTrue(txn(body, 400).contains(message), txn(body, 400));
  }

  @Test
  void tooManyOperationsAreRefused() throws IOException {
    String part = "{\"op\":\"get\",\"key\":\"a\"},";
    String parts = part.repeat(501);
    String list = "[" + parts.substring(0, parts.length() - 1) + "]";
    assertTrue(
        txn("{\"then\":" + list + ",\"otherwise\":" + list + "}", 400)
            .contains("\"code\":\"too_many_operations\""));
  }

  @Test
  void transactionWithTooLongResultsIsRefusedBeforeItWrites() throws IOException {
    String value = "v".repeat(40_000);
    StringBuilder gets = new StringBuilder();
    for (int i = 0; i < 100; i++) {
      assertEquals(201, put("/keys/k" + i, value).status());
      gets.append(i == 0 ? "" : ",").append("{\"op\":\"get\",\"key\":\"k").append(i).append("\"}");
    }
    String write = "{\"op\":\"delete\",\"key\":\"k0\"},";
    for (String kind : new String[] {"", "\"ordered\":true,"}) {
      String text = txn("{" + kind + "\"then\":[" + write + gets + "]}", 413);
      assertTrue(text.contains("\"code\":\"too_many_keys\""), text);
      assertEquals(200, get("/keys/k0").status());
    }
    String range = "{\"op\":\"range\",\"prefix\":\"k\"}";
    String page = txn("{\"ordered\":true,\"then\":[" + write + range + "]}", 200);
    assertTrue(page.contains("\"count\":78,\"has_more\":true"), "the range ends at 3 MiB");
  }
}
