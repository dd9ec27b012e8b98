package io.raftkv.application.node;

import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.port.ServerLog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The periodic work of access control: the first user, the use of API keys, and warnings. */
public final class AuthMaintenance {
  private static final Duration FIRST_USER = Duration.ofMillis(200);
  private static final Duration KEY_USE = Duration.ofSeconds(1);

  private final Optional<AdminBootstrap> firstAdmin;
  private final ApiKeyUsage keyUsage;
  private final Standby standby;

  private final ServerLog log;
  private boolean warned;
  private boolean hasReportedName;

  /**
   * Creates the maintenance.
   *
   * @param firstAdmin empty if the node's settings do not enable access control
   */
  public AuthMaintenance(
      Optional<AdminBootstrap> firstAdmin, ApiKeyUsage keyUsage, Standby standby, ServerLog log) {
    this.firstAdmin = firstAdmin;
    this.keyUsage = keyUsage;
    this.standby = standby;
    this.log = log;
  }

  /** Creates the first user of a node without peers, before the node serves. Blocks. */
  public void createFirstAdmin() {
    firstAdmin.ifPresent(first -> first.attempt().join());
  }

  public List<PeriodicTask> tasks() {
    return List.of(
        new PeriodicTask(FIRST_USER, () -> firstAdmin.ifPresent(this::createIfMissing)),
        new PeriodicTask(KEY_USE, this::noteUse));
  }

  private void createIfMissing(AdminBootstrap first) {
    if (first.isDone()) {
      logWarnings(first);
      return;
    }
    Standby.Status status = standby.status();
    if (!status.takesWrites() && !status.isWaiting()) {
      return; // each attempt would hash a password in vain
    }
    if (first.isBlocked() && !hasReportedName) {
      hasReportedName = true;
      log.warn(
          getClass(),
          "no request can be served: the store has no admin, and its user admin has fewer rights or"
              + " is disabled; to make that user an admin with a new password, start once with"
              + " auth.reset_admin and auth.admin_password");
    }
    PeriodicTask.logFailure(
        first.attempt(), log, getClass(), "the first user could not be created; retrying");
  }

  /** Logs warnings about access, once in each run. */
  private void logWarnings(AdminBootstrap first) {
    if (warned) {
      return;
    }
    warned = true;
    if (first.resetsPassword()) {
      log.warn(
          getClass(),
          "the user admin has the password of auth.admin_password again; remove auth.reset_admin"
              + " from the configuration, or every start resets the password");
    }
    if (first.hasDefaultPassword()) {
      log.warn(
          getClass(),
          "the user admin still has the default password, admin, which works on this machine only;"
              + " log in and change it by PUT /auth/password");
    }
    if (first.ignoresKey()) {
      log.warn(
          getClass(),
          "auth.admin_key is ignored: there were already users when it was set; create API keys by"
              + " POST /auth/api-keys");
    }
  }

  /** Records in the auth state which API keys were used. */
  private void noteUse() {
    if (standby.status().takesWrites()) {
      keyUsage.report();
    }
  }
}
