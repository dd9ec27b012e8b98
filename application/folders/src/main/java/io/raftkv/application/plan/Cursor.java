package io.raftkv.application.plan;

import io.raftkv.domain.key.Key;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * All that the server remembers between two pages of a plan: numbers and keys, which the client
 * passes on as text. Each part of the planner reads its own in the order in which it has added
 * them. Not thread-safe.
 */
public final class Cursor {
  private static final String SEPARATOR = ".";

  private final Deque<String> parts = new ArrayDeque<>();
  private final boolean isFirst;

  /** The exception for a text that no page has returned. */
  public static final class Invalid extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Invalid() {
      super("invalid cursor", null, false, false);
    }
  }

  /** Creates a cursor. An empty text stands for the first page, and reads as zeros and nulls. */
  public Cursor(String text) {
    isFirst = text.isEmpty();
    if (!isFirst) {
      parts.addAll(List.of(text.split(Pattern.quote(SEPARATOR), -1)));
    }
  }

  public boolean isFirst() {
    return isFirst;
  }

  public long number() {
    return isFirst ? 0 : next(Long::parseLong);
  }

  public boolean flag() {
    return number() != 0;
  }

  /** Reads the length of a list, whose elements follow. */
  public int count() {
    long count = number();
    if (count < 0 || count > parts.size()) {
      throw new Invalid();
    }
    return (int) count;
  }

  public @Nullable Key key() {
    byte[] bytes = isFirst ? new byte[0] : next(Base64.getUrlDecoder()::decode);
    if (bytes.length > Key.MAX_BYTES) {
      throw new Invalid();
    }
    return bytes.length == 0 ? null : Key.wrap(bytes);
  }

  private <T> T next(Function<String, T> parse) {
    try {
      return parse.apply(parts.remove());
    } catch (IllegalArgumentException | NoSuchElementException _) {
      throw new Invalid();
    }
  }

  public Cursor add(long... numbers) {
    Arrays.stream(numbers).mapToObj(Long::toString).forEach(parts::add);
    return this;
  }

  public Cursor add(boolean flag) {
    return add(flag ? 1 : 0);
  }

  public Cursor add(@Nullable Key key) {
    parts.add(
        key == null
            ? ""
            : Base64.getUrlEncoder().withoutPadding().encodeToString(key.toByteArray()));
    return this;
  }

  @Override
  public String toString() {
    return String.join(SEPARATOR, parts);
  }
}
