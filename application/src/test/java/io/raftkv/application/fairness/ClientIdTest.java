package io.raftkv.application.fairness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.domain.access.Actor;
import io.raftkv.domain.access.Credential;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests which callers get a share of their own. */
final class ClientIdTest {
  private static Object userOf(Scope scope, int key) {
    Actor actor = new Actor(new UUID(1, 1), new Credential.Key(new UUID(2, key)));
    Principal principal =
        new Principal(actor, "ann", scope, Rights.of(Role.WRITE, scope), false, null);
    return ClientId.of(new Caller.Known(principal, 1, Long.MAX_VALUE, Origin.of("a", true, "r")))
        .user();
  }

  @Test
  void eachApiKeyTakesItsOwnTurnsUnlessItIsATenants() {
    assertNotEquals(userOf(Scope.ALL, 1), userOf(Scope.ALL, 2));
    Scope tenant = Scope.rootedAt(Key.of("acme/"));
    assertEquals(userOf(tenant, 1), userOf(tenant, 2));
  }
}
