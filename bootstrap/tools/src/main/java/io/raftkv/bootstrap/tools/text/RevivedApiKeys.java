package io.raftkv.bootstrap.tools.text;

import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.User;
import java.util.ArrayList;
import java.util.List;

/**
 * The message about API keys that a restore has made valid again, with the command that revokes
 * each. The old store may have revoked some of them after the backup was taken, which the backup
 * cannot know.
 */
public final class RevivedApiKeys {
  /** The largest number of listed keys, so that the lines above them stay on the screen. */
  private static final int SHOWN = 20;

  private RevivedApiKeys() {}

  /** Returns the lines to print after a restore; none if there are no users. */
  public static List<String> lines(AuthState authState) {
    return lines(authState, "the backup");
  }

  /** Works as {@link #lines(AuthState)}, and names the moment that the state is from. */
  public static List<String> lines(AuthState authState, String moment) {
    List<String> lines = new ArrayList<>();
    if (authState.users().isEmpty()) {
      return lines;
    }
    lines.add("All users must log in again: no earlier token is valid");
    List<ApiKey> keys = authState.keys();
    if (keys.isEmpty()) {
      return lines;
    }
    lines.add(
        ReportText.count(keys.size(), "API key")
            + " will be valid again, even if revoked since "
            + moment
            + "; to revoke one once the server runs:");
    for (ApiKey key : keys.subList(0, Math.min(SHOWN, keys.size()))) {
      User owner = authState.user(key.userId());
      lines.add(
          "  kvcli apikey revoke "
              + key.id()
              + "  # "
              + (owner == null ? "" : owner.name() + ": ")
              + Quoted.line(key.name()));
    }
    if (keys.size() > SHOWN) {
      lines.add("  and " + (keys.size() - SHOWN) + " more, which kvcli apikey list shows as well");
    }
    return lines;
  }
}
