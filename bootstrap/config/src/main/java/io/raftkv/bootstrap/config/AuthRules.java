package io.raftkv.bootstrap.config;

import io.raftkv.application.port.auth.Passwords;
import java.nio.charset.StandardCharsets;

/** The consistency checks across the {@code auth.*} settings. */
final class AuthRules {
  private static final int ADMIN_KEY_CHARS_MIN = 16;

  /** The longest key that a request can carry. */
  private static final int ADMIN_KEY_CHARS_MAX = 512;

  private static final int ADMIN_PASSWORD_CHARS_MIN = 8;

  private AuthRules() {}

  /**
   * Checks the settings.
   *
   * @throws ConfigException if they break a rule
   */
  static void check(Configuration configuration) throws ConfigException {
    if (!SecuritySettings.hasAuth(configuration)) {
      return;
    }
    if (configuration.value(Settings.JWT_SECRET).isEmpty()) {
      throw configuration.error(
          Settings.AUTH_ENABLED,
          "auth.jwt_secret is needed as well: 32 random bytes or more, the same on all nodes, such"
              + " as openssl rand -base64 32 prints");
    }
    checkKey(configuration);
    checkPassword(configuration);
    if (configuration.value(Settings.TOKEN_EXPIRY).toSeconds() < 1) {
      throw configuration.error(Settings.TOKEN_EXPIRY, "it must be a second or more");
    }
  }

  private static void checkKey(Configuration configuration) throws ConfigException {
    int length = configuration.value(Settings.ADMIN_KEY).length();
    if (length > 0 && length < ADMIN_KEY_CHARS_MIN) {
      throw configuration.error(
          Settings.ADMIN_KEY,
          "it must have " + ADMIN_KEY_CHARS_MIN + " characters or more, so that nobody guesses it");
    }
    if (length > ADMIN_KEY_CHARS_MAX) {
      throw configuration.error(
          Settings.ADMIN_KEY, "it must have " + ADMIN_KEY_CHARS_MAX + " characters or fewer");
    }
  }

  /** Applies the limits that hold for every user's password, so that the first user can log in. */
  private static void checkPassword(Configuration configuration) throws ConfigException {
    String password = configuration.value(Settings.ADMIN_PASSWORD);
    if (configuration.value(Settings.RESET_ADMIN) && password.isEmpty()) {
      throw configuration.error(
          Settings.RESET_ADMIN, "auth.admin_password is needed as well: the new password");
    }
    int bytes = password.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > Passwords.BYTES_MAX) {
      throw configuration.error(
          Settings.ADMIN_PASSWORD, "it must have " + Passwords.BYTES_MAX + " bytes or fewer");
    }
    if (bytes > 0 && password.codePointCount(0, password.length()) < ADMIN_PASSWORD_CHARS_MIN) {
      throw configuration.error(
          Settings.ADMIN_PASSWORD,
          "it must have " + ADMIN_PASSWORD_CHARS_MIN + " characters or more");
    }
  }
}
