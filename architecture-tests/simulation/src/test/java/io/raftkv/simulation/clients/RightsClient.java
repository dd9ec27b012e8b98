package io.raftkv.simulation.clients;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import io.raftkv.simulation.model.SimulatedUser;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The admin who creates the users, and takes the guest's rights away and gives them back. */
final class RightsClient implements Client {
  private static final Scope KEYS = Scope.of(List.of(Key.of("k")));

  private final Workload workload;

  /** A request of the admin about accounts. */
  private interface Change
      extends BiFunction<Accounts, Caller.Known, CompletableFuture<AccountReply<User>>> {}

  RightsClient(Workload workload) {
    this.workload = workload;
  }

  /** Creates the users that do not exist. Blocks. */
  void createUsers() {
    for (SimulatedUser user : SimulatedUser.values()) {
      Scope scope = user.isTenant() ? Scope.rootedAt(Key.of(user.root())) : KEYS;
      while (find(user) == null) {
        workload.think(50, 200);
        if (user != SimulatedUser.ADMIN) {
          add(user.userName(), scope);
        }
      }
    }
  }

  private @Nullable User find(SimulatedUser user) {
    return workload.cluster.first().authState().user(user.userName());
  }

  private void add(String name, Scope scope) {
    var _ =
        make(
            "adds " + name,
            (accounts, admin) ->
                accounts.addUser(admin, new Accounts.NewUser(name, null, Role.WRITE, scope)));
  }

  @Override
  public void step() {
    workload.think(200, 4_000);
    User guest = Objects.requireNonNull(find(SimulatedUser.GUEST));
    UUID id = guest.id();
    if (guest.disabled()) {
      var _ =
          make("enables the guest", (accounts, admin) -> accounts.setDisabled(admin, id, false));
    } else if (!guest.scope().equals(KEYS)) {
      var _ =
          make("widens the guest's scope", (accounts, admin) -> accounts.setScope(admin, id, KEYS));
    } else if (guest.role() == Role.READ) {
      var _ =
          make(
              "lets the guest write", (accounts, admin) -> accounts.setRole(admin, id, Role.WRITE));
    } else {
      switch (workload.random.nextInt(4)) {
        case 0 ->
            revoke(
                "disables the guest",
                true,
                (accounts, admin) -> accounts.setDisabled(admin, id, true));
        case 1 ->
            revoke(
                "narrows the guest's scope",
                true,
                (accounts, admin) -> accounts.setScope(admin, id, Scope.of(List.of(Key.of("z")))));
        case 2 ->
            revoke(
                "lets the guest only read",
                false,
                (accounts, admin) -> accounts.setRole(admin, id, Role.READ));
        default -> addLargeUsers();
      }
    }
  }

  /** Lets the auth state outgrow an entry of a shard's log. */
  private void addLargeUsers() {
    for (int i = 0; i < 3; i++) {
      add(
          "u" + workload.nextNumber(),
          Scope.of(List.of(Key.of("z".repeat(workload.settings.entryBytes() / 8)))));
    }
  }

  private void revoke(String what, boolean alsoReading, Change change) {
    long sentNanos = workload.simulator.nanos();
    if (make(what, change)) {
      workload.judge.rights().revoked(sentNanos, alsoReading);
    }
  }

  /** Returns whether the change is acknowledged. */
  private boolean make(String what, Change change) {
    boolean isDone =
        workload
                .call(
                    SimulatedUser.ADMIN,
                    Action.MANAGE_ACCESS,
                    what,
                    (server, admin) ->
                        change.apply(server.accounts(), (Caller.Known) admin.caller()))
                .orElse(null)
            instanceof AccountReply.Done;
    workload.simulator.trace().cluster(() -> "the admin " + what + (isDone ? "" : ", perhaps"));
    return isDone;
  }
}
