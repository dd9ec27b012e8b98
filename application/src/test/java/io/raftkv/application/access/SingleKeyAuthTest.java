package io.raftkv.application.access;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.port.RealTime;
import io.raftkv.application.port.auth.AuditLog;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SingleKeyAuthTest {
  private static final Origin LOCAL = Origin.of("127.0.0.1", true, "r");

  private final SingleKeyAuth access =
      new SingleKeyAuth(
          new Credentials.ApiKey("only this"),
          new NoAuth(
              _ -> {
                throw new AssertionError("no store is asked for");
              },
              (_, _) -> {
                throw new AssertionError("nothing is watched");
              },
              AuditLog.NONE,
              RealTime.SCHEDULER));

  @Test
  void admitsOnlyTheHolderOfTheKey() {
    for (Credentials other :
        List.of(
            Credentials.NONE,
            new Credentials.ApiKey("only thi"),
            new Credentials.ApiKey(""),
            new Credentials.Bearer("only this"),
            new Credentials.Certificate("only this"))) {
      assertInstanceOf(AuthReply.Rejected.class, access.authenticate(other, LOCAL));
      assertInstanceOf(AuthReply.Rejected.class, access.authenticateFresh(other, LOCAL));
    }
    Credentials key = new Credentials.ApiKey("only this");
    assertInstanceOf(AuthReply.Admitted.class, access.authenticate(key, LOCAL));
    assertInstanceOf(AuthReply.Admitted.class, access.authenticateFresh(key, LOCAL));
  }
}
