package io.raftkv.operator.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.operator.shape.Digests;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The users of a store that the operator manages. Each method may be repeated, blocks, and throws
 * {@link StoreFault} if the node refuses.
 *
 * @param owner a mark of the cluster in the names of its API keys
 */
public record Accounts(StoreClient.Endpoint node, String owner) {
  private static final String KEY_PREFIX = "raftkv-operator ";
  private static final String USERS = "/auth/users";
  private static final String KEYS = "/auth/api-keys";
  private static final List<String> ROLES = List.of("read", "write", "admin");

  /**
   * Makes the store accept the account's credentials with its rights, and no earlier key of the
   * operator.
   */
  public void ensure(Account account) {
    JsonNode user = user(account.username());
    if (user == null) {
      user =
          node.call(
                  "POST",
                  USERS,
                  Map.of(
                      "username",
                      account.username(),
                      "password",
                      account.password(),
                      "role",
                      account.role(),
                      "scopes",
                      account.scopes()))
              .orThrow();
    }
    String id = user.path("id").asText();
    String path = USERS + "/" + id;
    if (user.path("disabled").asBoolean()) {
      node.call("POST", path + "/enable", null).orThrow();
    }
    // The scopes come first, so that a higher role never holds for the old scopes.
    if (user.has("root")
        || !Reply.texts(user.path("scopes")).equals(Set.copyOf(account.scopes()))) {
      node.call("PUT", path + "/scopes", Map.of("scopes", account.scopes())).orThrow();
    }
    if (!user.path("role").asText().equals(account.role())) {
      node.call("PUT", path + "/role", Map.of("role", account.role())).orThrow();
    }
    Reply login = node.login(account.username(), account.password()).join();
    if (login.status() == 401) {
      node.call("PUT", path + "/password", Map.of("new_password", account.password())).orThrow();
      login = node.login(account.username(), account.password()).join();
    }
    ensureKeys(account, id, login.orThrow().path("token").asText());
  }

  private void ensureKeys(Account account, String userId, String token) {
    Map<String, String> missing = new HashMap<>();
    account
        .apiKeys()
        .forEach(text -> missing.put(KEY_PREFIX + owner + " " + Digests.of(text), text));
    for (JsonNode key : keys(KEY_PREFIX)) {
      if (key.path("user_id").asText().equals(userId)
          && !(covers(key, account) && missing.remove(key.path("name").asText()) != null)) {
        node.call("DELETE", KEYS + "/" + key.path("id").asText(), null).orThrow();
      }
    }
    missing.forEach(
        (name, text) ->
            node.send(
                    "POST",
                    KEYS,
                    Map.of(
                        "name",
                        name,
                        "key",
                        text,
                        "role",
                        account.role(),
                        "scopes",
                        account.scopes()),
                    token,
                    Duration.ofSeconds(15))
                .join()
                .orThrow());
  }

  /**
   * Returns whether the key allows all that the user may do. A key with more rights is cut down to
   * its owner's.
   */
  private static boolean covers(JsonNode key, Account account) {
    Set<String> scopes = Reply.texts(key.path("scopes"));
    return ROLES.indexOf(key.path("role").asText()) >= ROLES.indexOf(account.role())
        && (scopes.isEmpty()
            || (!account.scopes().isEmpty()
                && account.scopes().stream()
                    .allMatch(wanted -> scopes.stream().anyMatch(wanted::startsWith))));
  }

  /** Deletes the user with its API keys, if it exists. */
  public void delete(String username) {
    JsonNode user = user(username);
    if (user != null) {
      node.call("DELETE", USERS + "/" + user.path("id").asText(), null).orThrow();
    }
  }

  /**
   * Deletes the users that the operator once made for this cluster, except the given ones. A backup
   * brings them back.
   */
  public void deleteAllBut(Set<String> usernames) {
    Set<String> made =
        keys(KEY_PREFIX + owner + " ").stream()
            .map(key -> key.path("user_id").asText())
            .collect(Collectors.toSet());
    for (JsonNode user : node.call("GET", USERS, null).orThrow()) {
      String name = user.path("username").asText();
      if (made.contains(user.path("id").asText())
          && !usernames.contains(name)
          && !name.equals("admin")) {
        delete(name);
      }
    }
  }

  private List<JsonNode> keys(String prefix) {
    return node.call("GET", KEYS, null)
        .orThrow()
        .valueStream()
        .filter(key -> key.path("name").asText().startsWith(prefix))
        .toList();
  }

  private @Nullable JsonNode user(String username) {
    return node.call("GET", USERS, null)
        .orThrow()
        .valueStream()
        .filter(user -> user.path("username").asText().equals(username))
        .findFirst()
        .orElse(null);
  }
}
