package io.raftkv.client;

import io.grpc.Metadata;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The credentials that a client sends with its calls. They never appear in messages or logs. */
final class CredentialSource {
  static final CredentialSource NONE = new CredentialSource(null, "", false);

  /** The name and the password of a user who logs in. */
  record Login(String user, String password) {
    /** Returns a text without the password. */
    @Override
    public String toString() {
      return "Login[" + user + "]";
    }
  }

  private static final String BEARER = "Bearer ";
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> API_KEY =
      Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER);

  private final Metadata.@Nullable Key<String> header;
  private final String prefix;
  private final Supplier<String> secret;
  private final boolean supplied;
  private final @Nullable Login login;

  private CredentialSource(Metadata.@Nullable Key<String> header, String secret, boolean supplied) {
    this(header, "", () -> secret, supplied);
  }

  private CredentialSource(
      Metadata.@Nullable Key<String> header,
      String prefix,
      Supplier<String> secret,
      boolean supplied) {
    this.header = header;
    this.prefix = prefix;
    this.secret = secret;
    this.supplied = supplied;
    this.login = null;
  }

  private CredentialSource(Login login) {
    this.header = null;
    this.prefix = "";
    this.secret = () -> "";
    this.supplied = false;
    this.login = login;
  }

  static CredentialSource apiKey(String key) {
    return new CredentialSource(API_KEY, key, false);
  }

  static CredentialSource token(String token) {
    return new CredentialSource(AUTHORIZATION, BEARER, () -> token, false);
  }

  static CredentialSource token(Supplier<String> supplier) {
    return new CredentialSource(AUTHORIZATION, BEARER, supplier, true);
  }

  /** Creates credentials whose tokens a {@link LoginSession} requests. */
  static CredentialSource login(String user, String password) {
    return new CredentialSource(new Login(user, password));
  }

  /** Returns the user who logs in, or null if the credentials need no login. */
  @Nullable Login login() {
    return login;
  }

  /** Returns whether a supplier of the application provides the token, which may take time. */
  boolean isSupplied() {
    return supplied;
  }

  /**
   * Returns the headers of a call.
   *
   * @throws IllegalStateException if the supplier fails, or its token cannot stand in a header
   */
  Metadata headers() {
    Metadata headers = new Metadata();
    Metadata.Key<String> key = header;
    if (key != null) {
      String text = text();
      if (!isSendable(text)) {
        throw new IllegalStateException(
            "the token supplier returned an invalid token: empty, or with other characters than"
                + " printable ASCII");
      }
      headers.put(key, prefix + text);
    }
    return headers;
  }

  /** Returns the token in the headers of a call; empty if there is none. */
  static String tokenIn(Metadata headers) {
    String authorization = headers.get(AUTHORIZATION);
    return authorization == null ? "" : authorization.substring(BEARER.length());
  }

  /** Returns the reason why a call has no credentials, for people. */
  static String failureText(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof RaftKvException refused
        ? "the login failed: " + refused.getMessage()
        : String.valueOf(cause.getMessage());
  }

  private String text() {
    try {
      String text = secret.get();
      return text == null ? "" : text;
    } catch (RuntimeException failure) {
      throw new IllegalStateException("the token supplier failed: " + failure, failure);
    }
  }

  /** Returns whether the text can stand in a header. */
  static boolean isSendable(String text) {
    return !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c <= '~');
  }
}
