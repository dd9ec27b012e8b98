package io.raftkv.adapters.http.routes.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Accounts.NewKey;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.ApiKey;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Routes of {@code /auth/api-keys}, for the keys that programs use as credentials. */
record ApiKeyRoutes(Accounts accounts) {
  private static final String EXPIRES_IN = "expires_in";
  private static final Set<String> KEY_FIELDS = Set.of("name", "role", EXPIRES_IN, "scopes", "key");

  /** The approximate size of an API key as JSON, without its scopes. */
  private static final int KEY_BYTES = 2048;

  void list(HttpCall call) {
    AuthResponses.await(call, accounts.keys(call.knownCaller()), keys -> list(call, keys));
  }

  private void list(HttpCall call, List<ApiKey> keys) {
    long bytes = KEY_BYTES;
    for (ApiKey key : keys) {
      bytes += KEY_BYTES + 6L * key.scope().bytes();
    }
    AuthResponses.list(call, bytes, keys, (json, key) -> AccountJson.apiKey(json, key, accounts));
  }

  void get(HttpCall call) {
    AuthResponses.await(
        call,
        accounts.key(call.knownCaller(), id(call)),
        key -> call.json(200, json -> AccountJson.apiKey(json, key, accounts)));
  }

  private static UUID id(HttpCall call) {
    return AuthResponses.id(call, AccessRefusal.NO_SUCH_KEY);
  }

  void add(HttpCall call) {
    AuthResponses.refuseConditions(call);
    KeyDetailRoutes.parseBody(
        call,
        KEY_FIELDS,
        body -> {
          String name = RequestParser.text(body, "name");
          NewKey key =
              new NewKey(
                  name == null ? "" : name,
                  AccountJson.role(body),
                  AccountJson.scope(body, call.options().maxKeyBytes()),
                  expiresIn(body),
                  RequestParser.text(body, "key"));
          AuthResponses.await(
              call,
              accounts.addKey(call.knownCaller(), key),
              issued ->
                  call.json(
                      201,
                      json -> {
                        json.writeStringField("key", issued.text());
                        AccountJson.apiKey(json, issued.key(), accounts);
                      }));
        });
  }

  /** Returns the lifetime in the body, or null for a key that never expires. */
  private static @Nullable Duration expiresIn(JsonNode body) {
    String text = RequestParser.durationText(body, EXPIRES_IN);
    if (text == null || text.isEmpty()) {
      return null;
    }
    return RequestParser.duration(text)
        .filter(Duration::isPositive)
        .orElseThrow(
            () ->
                RequestException.badRequest(
                    "invalid_expires_in",
                    EXPIRES_IN + " is a positive duration such as 720h; left out, for ever"));
  }

  void delete(HttpCall call) {
    AuthResponses.refuseConditions(call);
    AuthResponses.await(
        call, accounts.deleteKey(call.knownCaller(), id(call)), key -> call.empty(204));
  }
}
