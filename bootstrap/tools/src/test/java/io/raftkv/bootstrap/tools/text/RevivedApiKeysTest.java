package io.raftkv.bootstrap.tools.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.KeyDigest;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RevivedApiKeysTest {
  private static final User ANN =
      new User(new UUID(0, 1), "ann", "$hash", Role.ADMIN, Scope.ALL, false, false, 0, 1, 1);

  private final StateMachine machine =
      new StateMachine(new Retention(1, 1 << 10), ChangeListener.NONE);

  private void apply(AccessChange change) {
    var _ =
        machine.apply(
            new LogEntry(
                machine.view().appliedIndex() + 1,
                new CommandBatch(1, List.of(new Command.ChangeAccess(change)))));
  }

  private void add(int number, String name) {
    byte[] digest = new byte[KeyDigest.BYTES];
    digest[0] = (byte) number;
    apply(
        new AccessChange.AddKey(
            new ApiKey(
                new UUID(0, 0xa0 + number),
                KeyDigest.wrap(digest),
                ANN.id(),
                name,
                Role.READ,
                Scope.ALL,
                number,
                ApiKey.NEVER,
                0)));
  }

  @Test
  void eachKeyIsListedWithTheCommandToRevokeIt() {
    assertEquals(List.of(), RevivedApiKeys.lines(machine.authState()));
    apply(new AccessChange.CreateFirstAdmin(ANN, null));
    String tokens = "All users must log in again: no earlier token is valid";
    assertEquals(List.of(tokens), RevivedApiKeys.lines(machine.authState()));
    add(1, "ci\nrm");
    assertEquals(
        List.of(
            tokens,
            "1 API key will be valid again, even if revoked since the backup; to revoke one once"
                + " the server runs:",
            "  kvcli apikey revoke 00000000-0000-0000-0000-0000000000a1  # ann: ci\\nrm"),
        RevivedApiKeys.lines(machine.authState()));
  }

  @Test
  void onlyTheFirstKeysAreListed() {
    apply(new AccessChange.CreateFirstAdmin(ANN, null));
    for (int i = 0; i < 90; i++) {
      add(i, "key " + i);
    }
    List<String> lines = RevivedApiKeys.lines(machine.authState());
    assertEquals(23, lines.size());
    assertEquals("  and 70 more, which kvcli apikey list shows as well", lines.getLast());
  }
}
