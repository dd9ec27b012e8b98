package io.raftkv.application.api.auth;

import org.jspecify.annotations.Nullable;

/** The credentials that a caller sends. Their {@code toString} never shows a secret. */
public sealed interface Credentials {
  /** The credentials of a caller who sends none. */
  Credentials NONE = new None();

  /** The prefix of every API key that the server creates. */
  String API_KEY_START = "rftkv_";

  /** The first word of the header {@code Authorization}, in any case. */
  String BEARER_START = "Bearer ";

  /**
   * Returns the credentials in the header {@code Authorization}. They are a token, or an API key of
   * a client that can send no other header, such as Prometheus.
   *
   * @param header the header's value; null if the request has several
   */
  static Credentials authorization(@Nullable String header) {
    if (header == null || !header.regionMatches(true, 0, BEARER_START, 0, BEARER_START.length())) {
      return new Unreadable();
    }
    String text = header.substring(BEARER_START.length()).strip();
    return text.startsWith(API_KEY_START) ? new ApiKey(text) : new Bearer(text);
  }

  /** No credentials were sent. */
  record None() implements Credentials {}

  /** The credentials cannot be interpreted, for example because two were sent. */
  record Unreadable() implements Credentials {}

  record ApiKey(String text) implements Credentials {
    @Override
    public String toString() {
      return "ApiKey";
    }
  }

  /**
   * A token from a login.
   *
   * @param isRenewedByUse whether a renewable token's lifetime counts from its last such use at
   *     this node, and ends no call that is under way. That is for clients of etcd, which cannot
   *     ask for a new token with the old one
   */
  record Bearer(String text, boolean isRenewedByUse) implements Credentials {
    /** Creates credentials that end when the token expires. */
    public Bearer(String text) {
      this(text, false);
    }

    @Override
    public String toString() {
      return "Bearer";
    }
  }

  /** The name in a client certificate that the connection has verified. */
  record Certificate(String name) implements Credentials {}
}
