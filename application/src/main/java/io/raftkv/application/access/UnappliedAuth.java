package io.raftkv.application.access;

import io.raftkv.application.log.ReadGate;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.command.Command;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the log enables authentication. After a start, the state is that of the last
 * snapshot until there is a quorum, so it may not require the credentials that the node required
 * before. Thread-safe.
 */
final class UnappliedAuth {

  private final ReadGate readGate;

  /** The one scan, since anybody can ask for it. Guarded by this. */
  private @Nullable CompletableFuture<Finding> scan;

  private enum Finding {
    OFF,
    ON,
    UNKNOWN
  }

  UnappliedAuth(ReadGate readGate) {
    this.readGate = readGate;
  }

  synchronized CompletableFuture<Boolean> mayBeEnabled() {
    if (readGate.hasCaughtUp()) {
      return CompletableFuture.completedFuture(false);
    }
    if (scan == null || scan.getNow(Finding.OFF) == Finding.UNKNOWN) {
      AtomicReference<Finding> last = new AtomicReference<>(Finding.OFF);
      scan =
          readGate
              .readUnapplied(
                  batch ->
                      batch.commands().forEach(command -> last.set(after(command, last.get()))))
              .handle((isWhole, error) -> error == null && isWhole ? last.get() : Finding.UNKNOWN);
    }
    return scan.thenApply(found -> found != Finding.OFF && !readGate.hasCaughtUp());
  }

  private static Finding after(Command command, Finding before) {
    return switch (command) {
      case Command.Wrapper wrapper -> after(wrapper.command(), before);
      case Command.ChangeAccess(AccessChange.EnableAuth _) -> Finding.ON;
      case Command.ChangeAccess(AccessChange.DisableAuth _) -> Finding.OFF;
      default -> before;
    };
  }
}
