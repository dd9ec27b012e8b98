package io.raftkv.client.cli.migrate.raftkv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.migrate.KeyState;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WriteRequestsTest {
  private static KeyState key(ByteString name, String value) {
    return new KeyState(name, ByteString.copyFromUtf8(value), 0, 0);
  }

  @Test
  void eachRequestFitsTheLimit() {
    KeyState zeros = key(ByteString.copyFromUtf8("z"), "\0".repeat(300));
    KeyState text = key(ByteString.copyFromUtf8("a/b"), "v".repeat(1_000));
    KeyState binary = key(ByteString.copyFrom(new byte[] {-1}), "v".repeat(1_000));
    List<WriteRequests.Request> requests =
        WriteRequests.of(
            List.of(zeros, zeros, zeros, text, binary, zeros), new ImportLimits(1_000, 10, 0));
    assertEquals(
        List.of("/batch", "/batch", "/keys/a%2Fb", "/import", "/batch"),
        requests.stream().map(WriteRequests.Request::target).toList());
    assertTrue(
        requests.stream()
            .allMatch(each -> each.target().equals("/import") || each.body().size() <= 1_000));
  }
}
