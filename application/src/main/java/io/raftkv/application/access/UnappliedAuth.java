package io.raftkv.application.access;

import io.raftkv.application.log.ReadGate;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthRevision;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.standby.StandbyCommand;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the log enables authentication. After a start, the state is that of the last
 * snapshot until there is a quorum, so it may not require the credentials that the node required
 * before. Thread-safe.
 */
final class UnappliedAuth {

  private final ReadGate readGate;
  private final BooleanSupplier hasAdmin;

  /** The one scan, since anybody can ask for it. Guarded by this. */
  private @Nullable CompletableFuture<Finding> scan;

  private enum Finding {
    UNCHANGED,
    /** The only change enables authentication, which fails unless the state has an admin. */
    ON_WITH_ADMIN,
    OFF,
    ON,
    UNKNOWN
  }

  UnappliedAuth(ReadGate readGate, BooleanSupplier hasAdmin) {
    this.hasAdmin = hasAdmin;
    this.readGate = readGate;
  }

  synchronized CompletableFuture<Boolean> mayBeEnabled() {
    if (readGate.hasCaughtUp()) {
      return CompletableFuture.completedFuture(false);
    }
    if (scan == null || scan.getNow(Finding.OFF) == Finding.UNKNOWN) {
      scan = read();
    }
    return scan.thenApply(found -> mayBeEnabled(found) && !readGate.hasCaughtUp());
  }

  /** Returns whether the entries that are unapplied now leave the auth state as it is. */
  CompletableFuture<Boolean> isUnchanged() {
    return readGate.hasCaughtUp()
        ? CompletableFuture.completedFuture(true)
        : read().thenApply(found -> found == Finding.UNCHANGED);
  }

  private CompletableFuture<Finding> read() {
    AtomicReference<Finding> last = new AtomicReference<>(Finding.UNCHANGED);
    return readGate
        .readUnapplied(
            batch -> batch.commands().forEach(command -> last.set(after(command, last.get()))))
        .handle((isWhole, error) -> error == null && isWhole ? last.get() : Finding.UNKNOWN);
  }

  private boolean mayBeEnabled(Finding found) {
    return switch (found) {
      case UNCHANGED, OFF -> false;
      case ON_WITH_ADMIN -> hasAdmin.getAsBoolean();
      case ON, UNKNOWN -> true;
    };
  }

  private static Finding after(Command command, Finding before) {
    return switch (command) {
      case Command.Wrapper wrapper -> after(wrapper.command(), before);
      case Command.ChangeAccess(AccessChange.EnableAuth _) ->
          before == Finding.UNCHANGED || before == Finding.ON_WITH_ADMIN
              ? Finding.ON_WITH_ADMIN
              : Finding.ON;
      case Command.ChangeAccess(AccessChange.DisableAuth _) -> Finding.OFF;
      case Command.ChangeAccess _ when before == Finding.UNCHANGED -> Finding.OFF;
      case Command.ChangeAccess _ when before == Finding.ON_WITH_ADMIN -> Finding.ON;
      case Command.StandbyOp(StandbyCommand.Advance(_, _, var step)) when copiesUsers(step) ->
          Finding.ON;
      default -> before;
    };
  }

  /** A standby enforces copied users, whether or not they come with the switch. */
  private static boolean copiesUsers(StandbyCommand.Step step) {
    return switch (step) {
      case StandbyCommand.CopyAuthState(var amendment) ->
          amendment.added().stream().anyMatch(entry -> !(entry instanceof AuthRevision));
      case StandbyCommand.Replay(var records, _) ->
          records.stream()
              .flatMap(one -> one.events().stream())
              .anyMatch(ChangeEvent.AccessChanged.class::isInstance);
      case StandbyCommand.BeginCopy _, StandbyCommand.Copy _ -> false;
    };
  }
}
