package io.raftkv.application.account;

import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.port.auth.Passwords;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The rules for new passwords: a password must be long enough, and must not be the username. There
 * are no rules of composition, as NIST SP 800-63B recommends in section 5.1.1.
 */
final class PasswordRules {
  private static final int CHARS_MIN = 8;

  private PasswordRules() {}

  /** Returns why the password is not allowed, or null if it is. */
  static <T> @Nullable AccountReply<T> weak(String userName, String password) {
    if (password.codePointCount(0, password.length()) < CHARS_MIN) {
      return invalid("a password has at least " + CHARS_MIN + " characters");
    }
    AccountReply<T> tooLong = tooLong(password);
    if (tooLong != null) {
      return tooLong;
    }
    return password.toLowerCase(Locale.ROOT).equals(userName.toLowerCase(Locale.ROOT))
        ? invalid("a password must not be the username")
        : null;
  }

  /** Returns why the password cannot be hashed, or null if it can. */
  static <T> @Nullable AccountReply<T> tooLong(String password) {
    return password.getBytes(StandardCharsets.UTF_8).length > Passwords.BYTES_MAX
        ? invalid("a password has at most " + Passwords.BYTES_MAX + " bytes")
        : null;
  }

  /**
   * Returns why the hash is not allowed, or null if it is. A costly one would hold up all logins.
   */
  static <T> @Nullable AccountReply<T> invalidHash(String hash) {
    return hash.matches("\\$2[aby]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53}")
        ? null
        : invalid("the hash of a password is one of bcrypt, with a cost from 4 to 14");
  }

  private static <T> AccountReply<T> invalid(String reason) {
    return new AccountReply.Invalid<>("weak_password", reason);
  }
}
