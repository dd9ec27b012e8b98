package io.raftkv.client.cli.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HttpReplyTest {
  @ParameterizedTest
  @CsvSource({
    "405, method_not_allowed, this path takes GET, true",
    "400, invalid_query, there is an unknown query parameter, true",
    "400, invalid_query, limit is a number, false"
  })
  void aRequestThatTheServerDoesNotKnowAsksForItsUpgrade(
      int status, String code, String error, boolean asks) {
    String json = "{\"code\":\"" + code + "\",\"error\":\"" + error + "\"}";
    var reply =
        new HttpReply(
            status,
            HttpHeaders.of(Map.of(), (_, _) -> true),
            new HttpReply.Body(json.getBytes(StandardCharsets.UTF_8)));
    assertEquals(
        (asks ? "the server seems to be older than this kvcli, so upgrade it; it says: " : "")
            + error,
        reply.error().getMessage());
  }
}
