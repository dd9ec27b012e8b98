package io.raftkv.adapters.grpc.v1;

import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.domain.access.ApiKey;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The position of an API key in the list of all keys, which begins with the oldest. */
record ApiKeyCursor(long createdMillis, UUID id) implements Comparable<ApiKeyCursor> {
  static ApiKeyCursor of(ApiKey key) {
    return new ApiKeyCursor(key.createdMillis(), key.id());
  }

  /** Parses a page token. Returns null for an empty text. */
  static @Nullable ApiKeyCursor parse(String text) {
    int dot = text.indexOf('.');
    try {
      return text.isEmpty()
          ? null
          : new ApiKeyCursor(
              Long.parseLong(text, 0, dot, 10), UUID.fromString(text.substring(dot + 1)));
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      throw CallException.invalid(
          "invalid_cursor", "page_token is not from an earlier page; begin without one");
    }
  }

  @Override
  public int compareTo(ApiKeyCursor other) {
    int byTime = Long.compare(createdMillis, other.createdMillis);
    return byTime == 0 ? id.compareTo(other.id) : byTime;
  }

  @Override
  public String toString() {
    return createdMillis + "." + id;
  }
}
