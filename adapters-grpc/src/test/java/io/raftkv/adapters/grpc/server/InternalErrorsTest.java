package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Status;
import io.raftkv.domain.key.UnreadableValueException;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InternalErrorsTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDamagedValueIsNamedWithoutItsFile(boolean isPassing) {
    var cause = new UnreadableValueException("/data/values/1", new IOException(), isPassing);
    Status status = InternalErrors.statusOf(new CompletionException(cause));
    String text = String.valueOf(status.getDescription());
    assertEquals(Status.Code.INTERNAL, status.getCode());
    assertEquals(!isPassing, text.contains("damaged value"), text);
    assertFalse(text.contains("/data"), text);
  }
}
