package io.raftkv.domain.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.access.Access;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.User;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.shard.ShardCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A copy of the auth state follows in steps, whichever nodes take them. */
final class AuthStateCopyTest {
  private final Random random = new Random(1);
  private final AuthState first = new AuthState(new StateHash());

  private AccessChange anyChange() {
    User user = Access.user(random.nextInt(8), "u" + random.nextInt(6), Role.READ);
    String role = "r" + random.nextInt(3);
    return switch (random.nextInt(10)) {
      case 0, 1 -> new AccessChange.AddUser(user);
      case 2 -> new AccessChange.DeleteUser(user.id());
      case 3 -> new AccessChange.AddKey(Access.apiKey(100 + random.nextInt(8), user, Role.READ));
      case 4 -> new AccessChange.DeleteKey(Access.id(100 + random.nextInt(8)));
      case 5 -> new AccessChange.AddRole(new NamedRole(role, List.of()));
      case 6 -> new AccessChange.DeleteRole(role);
      case 7 ->
          new AccessChange.Revoke(
              new RevokedToken(Access.id(200 + random.nextInt(8)), user.id(), 9));
      default -> new AccessChange.GrantRole(user.id(), role, 1);
    };
  }

  @Test
  void stepsOfSeveralNodesLeadToTheNewestAuthState() {
    StateHash hash = new StateHash();
    AuthState copy = new AuthState(hash);
    List<ShardCommand.AmendAuthState> sent = new ArrayList<>();
    for (int round = 0; round < 2_000; round++) {
      for (int i = random.nextInt(12); i > 0; i--) {
        var _ = first.apply(anyChange(), false);
      }
      // Most rounds are left unfinished, and a step of an earlier round may arrive late.
      for (int i = round % 10 == 0 ? 99 : 2; i > 0 && copy.revision() < first.revision(); i--) {
        sent.add(AuthStateCopy.nextStep(copy.entries(), first.entries(), 1));
        copy =
            AuthStateCopy.amended(
                copy, sent.get(Math.max(0, sent.size() - 1 - random.nextInt(3))), hash);
        copy = AuthStateCopy.amended(copy, sent.getLast(), hash);
      }
      if (round % 10 == 0 || copy.revision() == first.revision()) {
        assertEquals(first.entries(), copy.entries());
      }
    }
    StateHash expected = new StateHash();
    copy.entries().forEach(expected::added);
    assertEquals(expected.current(), hash.current());
  }
}
