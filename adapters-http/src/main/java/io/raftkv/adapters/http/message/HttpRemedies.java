package io.raftkv.adapters.http.message;

import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Remedy;

/** Words the remedy of a {@link Problem} for clients of the HTTP API. */
public final class HttpRemedies {
  private HttpRemedies() {}

  /** Returns what happened and what to do next, for people. */
  public static String text(Problem problem) {
    return problem.text(HttpRemedies::words);
  }

  private static String words(Remedy remedy) {
    return switch (remedy) {
      case NONE -> "";
      case AUTHENTICATE ->
          "send X-API-Key, or Authorization: Bearer with a token that POST /auth/login gives";
      case SHOW_OWN_SCOPES -> "see GET /auth/me for them";
      case LIST_MEMBERS -> "see GET /cluster/nodes before you retry";
    };
  }
}
