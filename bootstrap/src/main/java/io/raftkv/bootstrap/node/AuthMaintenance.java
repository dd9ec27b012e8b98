package io.raftkv.bootstrap.node;

import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The periodic work of access control: the first user, the use of API keys, and warnings. */
@Singleton
final class AuthMaintenance {
  private static final Logger LOG = LogManager.getLogger(AuthMaintenance.class);

  /** The least length of a secret by RFC 7518, section 3.2: that of HMAC-SHA256's output. */
  private static final int SECRET_BYTES_MIN = 32;

  private final Optional<AdminBootstrap> firstAdmin;
  private final ApiKeyUsage keyUsage;
  private final Standby standby;
  private final LazyPasswordHasher passwords;
  private final List<String> secrets;
  private final boolean resets;
  private boolean warned;

  @Inject
  AuthMaintenance(
      Optional<AdminBootstrap> firstAdmin,
      ApiKeyUsage keyUsage,
      Standby standby,
      LazyPasswordHasher passwords,
      Configuration configuration) {
    this.firstAdmin = firstAdmin;
    this.keyUsage = keyUsage;
    this.standby = standby;
    this.resets = configuration.value(Settings.RESET_ADMIN);
    this.passwords = passwords;
    this.secrets = configuration.value(Settings.JWT_SECRET);
  }

  /** Creates the first user of a node without peers, before the node serves. Blocks. */
  void createFirstAdmin() {
    firstAdmin.ifPresent(first -> first.attempt().join());
  }

  /** Creates the first user if it is missing. Called regularly by one thread. */
  void tick() {
    firstAdmin.ifPresent(this::tick);
  }

  private void tick(AdminBootstrap first) {
    if (first.isDone()) {
      logWarnings(first);
      return;
    }
    Standby.Status status = standby.status();
    if (!status.takesWrites() && !status.isWaiting()) {
      return; // each attempt would hash a password in vain
    }
    var _ =
        first
            .attempt()
            .whenComplete(
                (reply, error) -> {
                  if (error != null) {
                    LOG.error("the first user could not be created; retrying", error);
                  }
                });
  }

  /** Logs warnings about access, once in each run. */
  private void logWarnings(AdminBootstrap first) {
    if (warned) {
      return;
    }
    warned = true;
    if (resets) {
      LOG.warn(
          "the user admin has the password of auth.admin_password again; remove auth.reset_admin"
              + " from the configuration, or every start resets the password");
    }
    if (first.hasDefaultPassword()) {
      LOG.warn(
          "the user admin still has the default password, admin, which works on this machine only;"
              + " log in and change it by PUT /auth/password");
    }
    if (first.ignoresKey()) {
      LOG.warn(
          "auth.admin_key is ignored: there were already users when it was set; create API keys by"
              + " POST /auth/api-keys");
    }
    if (secrets.stream().anyMatch(AuthMaintenance::isShort)) {
      LOG.warn(
          "auth.jwt_secret is shorter than {} bytes, so that it can be guessed; choose a random one"
              + " of 32 bytes or more",
          SECRET_BYTES_MIN);
    }
  }

  private static boolean isShort(String secret) {
    return secret.getBytes(StandardCharsets.UTF_8).length < SECRET_BYTES_MIN;
  }

  /** Records in the auth state which API keys were used. */
  void noteUse() {
    if (standby.status().takesWrites()) {
      keyUsage.report();
    }
  }

  /** Stops the threads that hash passwords. */
  void close() {
    passwords.close();
  }
}
