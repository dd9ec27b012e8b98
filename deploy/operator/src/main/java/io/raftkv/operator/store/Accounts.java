package io.raftkv.operator.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.operator.shape.Digests;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Manages the operator's users in a RaftKV store, through one node's HTTP API. Each method may be
 * repeated, blocks, and throws {@link StoreException} if the node refuses.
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
    setRights(user, account);
    if (user.path("disabled").asBoolean()) {
      node.call("POST", path + "/enable", null).orThrow();
    }
    Reply login = node.login(account.username(), account.password()).join();
    if (login.status() == 401) {
      node.call("PUT", path + "/password", Map.of("new_password", account.password())).orThrow();
      login = node.login(account.username(), account.password()).join();
    }
    ensureKeys(account, id, login.orThrow().path("token").asText());
  }

  /** Gives an existing user the account's rights if it has more, and changes no credential. */
  public void restrict(Account account) {
    JsonNode user = user(account.username());
    if (user != null && exceeds(user, account)) {
      setRights(user, account);
    }
  }

  /** Sets the rights. If the store refuses them, a user who would keep more is disabled. */
  private void setRights(JsonNode user, Account account) {
    String path = USERS + "/" + user.path("id").asText();
    try {
      setRoleAndScopes(path, user, account);
      for (String role : Reply.texts(user.path("named_roles"))) {
        node.call("POST", path + "/revoke", Map.of("role", role)).orThrow();
      }
    } catch (StoreException error) {
      if (!error.refusesContent() || !exceeds(node.call("GET", path, null).orThrow(), account)) {
        throw error;
      }
      node.call("POST", path + "/disable", null).orThrow();
      throw error.followedBy("the user is disabled until it can have the rights of its spec");
    }
  }

  /**
   * A lower role comes before the scopes, and a higher one after them. So the user never has a
   * right that neither the old nor the new spec gives, and no admin gets scopes, which is refused.
   */
  private void setRoleAndScopes(String path, JsonNode user, Account account) {
    JsonNode present = user;
    Map<String, String> role = Map.of("role", account.role());
    if (rank(present) > ROLES.indexOf(account.role())) {
      present = node.call("PUT", path + "/role", role).orThrow();
    }
    // The role none is shown with the same empty scopes that otherwise stand for all keys.
    if (rank(present) < 0
        || present.has("root")
        || !Reply.texts(present.path("scopes")).equals(Set.copyOf(account.scopes()))) {
      present = node.call("PUT", path + "/scopes", Map.of("scopes", account.scopes())).orThrow();
    }
    if (!present.path("role").asText().equals(account.role())) {
      node.call("PUT", path + "/role", role).orThrow();
    }
  }

  private static int rank(JsonNode holder) {
    return ROLES.indexOf(holder.path("role").asText());
  }

  /** Returns whether the user may do anything that the account does not allow. */
  private static boolean exceeds(JsonNode user, Account account) {
    return !user.path("named_roles").isEmpty()
        || rank(user) > ROLES.indexOf(account.role())
        || !includes(account.scopes(), Reply.texts(user.path("scopes")));
  }

  /** Returns whether the wide scopes reach all keys of the narrow ones. */
  private static boolean includes(Collection<String> wide, Collection<String> narrow) {
    return wide.isEmpty()
        || (!narrow.isEmpty()
            && narrow.stream().allMatch(prefix -> wide.stream().anyMatch(prefix::startsWith)));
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
    return rank(key) >= ROLES.indexOf(account.role())
        && includes(Reply.texts(key.path("scopes")), account.scopes());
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
   * brings them back, and a store without access control cannot delete them.
   *
   * @param wanted returns the names to keep. It is called after the store was queried, so that it
   *     includes a user who is created meanwhile
   */
  public void deleteAllBut(Supplier<Set<String>> wanted) {
    Set<String> made =
        keys(KEY_PREFIX + owner + " ").stream()
            .map(key -> key.path("user_id").asText())
            .collect(Collectors.toSet());
    Set<String> usernames = wanted.get();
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
