package io.raftkv.operator.store;

import java.util.List;

/**
 * The desired state of a user in the RaftKV store.
 *
 * @param scopes the prefixes that the user reaches; empty for all keys
 * @param apiKeys the texts of the API keys that must be valid
 */
public record Account(
    String username, String password, String role, List<String> scopes, List<String> apiKeys) {
  /** Leaves out the credentials, which must not appear in logs. */
  @Override
  public String toString() {
    return "Account[" + username + "]";
  }
}
