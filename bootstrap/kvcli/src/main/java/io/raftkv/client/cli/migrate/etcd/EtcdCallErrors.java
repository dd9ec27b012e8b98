package io.raftkv.client.cli.migrate.etcd;

import io.grpc.Status;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.TerminalText;
import java.net.URI;

/** The factory of the {@link CliException} for a failed call to etcd. */
final class EtcdCallErrors {
  private static final int REASON_CHARS_MAX = 200;

  private final URI address;

  EtcdCallErrors(URI address) {
    this.address = address;
  }

  /** Returns whether a new token may help: etcd forgets tokens after some minutes. */
  static boolean isOldToken(Status status) {
    return status.getCode() == Status.Code.UNAUTHENTICATED
        || String.valueOf(status.getDescription()).contains("auth store is old");
  }

  CliException of(Status status) {
    String reason = reason(status);
    return switch (status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, UNKNOWN, INTERNAL ->
          new CliException(
              CliException.UNREACHABLE,
              "could not reach etcd at "
                  + address
                  + " ("
                  + reason
                  + "); is it up, is this its port for clients, and is "
                  + address.getScheme()
                  + ":// right?");
      case UNIMPLEMENTED ->
          new CliException(
              CliException.UNREACHABLE, address + " is not etcd, or an etcd without the v3 API");
      case UNAUTHENTICATED, PERMISSION_DENIED -> notAuthorised(reason);
      case OUT_OF_RANGE -> compacted();
      default -> refused(reason);
    };
  }

  private CliException refused(String reason) {
    if (reason.contains("user name is empty") || reason.contains("authentication failed")) {
      return notAuthorised(reason);
    }
    int code =
        reason.contains("too many requests") ? CliException.UNREACHABLE : CliException.REFUSED;
    return new CliException(code, "etcd at " + address + " refused: " + reason);
  }

  private CliException notAuthorised(String reason) {
    return new CliException(
        CliException.NOT_AUTHORISED,
        "etcd at " + address + " refused: " + reason + "; see --etcd-user and --etcd-cert");
  }

  /** Returns the exception for changes that etcd has compacted before they were read. */
  CliException compacted() {
    return new CliException(
        CliException.REFUSED,
        "etcd at "
            + address
            + " has compacted changes that were not copied yet; let etcd keep more history"
            + " (--auto-compaction-retention), and start again with --delete");
  }

  /** Returns the innermost reason, which is more exact than gRPC's description. */
  private static String reason(Status status) {
    String reason = status.getDescription();
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      reason = cause.getMessage() == null ? reason : cause.getMessage();
    }
    String line =
        reason == null ? "" : reason.lines().findFirst().map(TerminalText::printable).orElse("");
    String text = line.isBlank() ? status.getCode().name() : line.strip();
    return text.length() > REASON_CHARS_MAX ? text.substring(0, REASON_CHARS_MAX) + "…" : text;
  }
}
