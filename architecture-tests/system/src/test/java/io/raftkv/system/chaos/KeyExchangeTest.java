package io.raftkv.system.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.domain.command.Precondition;
import io.raftkv.history.Call;
import io.raftkv.history.Reply;
import io.raftkv.system.chaos.KeyExchange.Ending;
import io.raftkv.system.harness.NodeResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how responses become replies. A mistake here would blame a correct store. */
final class KeyExchangeTest {
  private static final Call READ = new Call.Read();
  private static final Call PUT = new Call.Put("v", Precondition.NONE);
  private static final Call CAS = new Call.Put("v", new Precondition.VersionIs(3));
  private static final Call DELETE = new Call.Delete(Precondition.NONE);
  private static final String MISMATCH =
      "{\"success\":false,\"current_version\":%d,\"code\":\"version_mismatch\"}";

  private static NodeResponse response(int status, String body, String... headers) {
    Map<String, String> map = new HashMap<>();
    for (int i = 0; i < headers.length; i += 2) {
      map.put(headers[i], headers[i + 1]);
    }
    return new NodeResponse(status, body, map);
  }

  private static NodeResponse error(int status, String code) {
    return response(status, "{\"error\":\"text\",\"code\":\"" + code + "\"}\n");
  }

  private static void assertReply(Reply expected, Call call, NodeResponse response) {
    assertEquals(new Ending.Answered(expected), KeyExchange.ending(call, response));
  }

  @Test
  void repliesHaveTheNumbersOfTheHeaders() {
    assertReply(
        new Reply.Found("x", 2, 7, 9),
        READ,
        response(200, "x", "ETag", "\"7\"", "X-Raft-Version", "2", "X-Raft-Revision", "9"));
    assertReply(
        new Reply.Absent(9),
        READ,
        response(404, "{\"code\":\"key_not_found\"}", "X-Raft-Revision", "9"));
    assertReply(
        new Reply.Written(2, 7), PUT, response(201, "", "ETag", "\"7\"", "X-Raft-Version", "2"));
    assertReply(new Reply.Deleted(null, Reply.NOT_STATED), DELETE, response(204, ""));
    assertReply(
        new Reply.Written(4, Reply.NOT_STATED),
        CAS,
        response(200, "{\"success\":true,\"version\":4}"));
  }

  @Test
  void aFailedConditionIsAReply() {
    assertReply(new Reply.Failed(0, 0), PUT, error(412, "precondition_failed"));
    assertReply(
        new Reply.Failed(Reply.NOT_STATED, 7),
        DELETE,
        response(412, "{\"code\":\"precondition_failed\"}", "ETag", "\"7\""));
    assertReply(new Reply.Failed(5, Reply.NOT_STATED), CAS, response(409, MISMATCH.formatted(5)));
    assertReply(new Reply.Failed(0, 0), CAS, response(409, MISMATCH.formatted(0)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "overloaded",
        "no_leader",
        "timeout",
        "recovering",
        "removed",
        "diverged",
        "disk_full",
        "log_stalled",
        "log_failed",
        "shutting_down"
      })
  void refusalsPromiseThatNothingChanged(String code) {
    assertEquals(new Ending.Refused(code), KeyExchange.ending(PUT, error(503, code)));
    assertEquals(new Ending.Refused(code), KeyExchange.ending(READ, error(503, code)));
  }

  @Test
  void anUnknownOutcomeIsUnknown() {
    assertInstanceOf(Ending.Unknown.class, KeyExchange.ending(PUT, error(503, "outcome_unknown")));
  }

  @Test
  void answersOutsideTheContractAreUnexpected() {
    for (NodeResponse strange :
        List.of(
            error(503, "something_else"),
            error(500, "internal"),
            error(404, "not_found"),
            error(409, "idempotency_key_expired"),
            response(200, ""))) {
      for (Call call : List.of(PUT, CAS, DELETE)) {
        assertInstanceOf(
            Ending.Unexpected.class, KeyExchange.ending(call, strange), strange::toString);
      }
    }
    assertInstanceOf(
        Ending.Unexpected.class, KeyExchange.ending(READ, error(404, "no_such_route")));
  }
}
