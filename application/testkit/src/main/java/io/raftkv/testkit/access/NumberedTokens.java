package io.raftkv.testkit.access;

import io.raftkv.application.port.auth.Tokens;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Issues tokens that are numbers, and remembers their claims. Thread-safe. */
public final class NumberedTokens implements Tokens {
  private final Map<String, Claims> issued = new ConcurrentHashMap<>();

  public NumberedTokens() {}

  @Override
  public String issue(Claims claims) {
    String token = "token-" + issued.size();
    issued.put(token, claims);
    return token;
  }

  @Override
  public @Nullable Claims verify(String token) {
    return issued.get(token);
  }
}
