package io.raftkv.testkit.syntax;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.syntax.ListCursor;
import io.raftkv.domain.key.Key;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Any text is read as the cursor of a listing, or refused. */
final class ListCursorFuzzTest implements FuzzTarget<Key> {
  @Test
  void anyCursorIsReadOrRefused() throws Exception {
    Fuzzer.run(this, 2_000);
  }

  @Override
  public List<byte[]> samples() {
    return Stream.of("a", "jobs/2024/17", "schlüssel/".repeat(9))
        .map(key -> ListCursor.after(Key.of(key), false).getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public @Nullable Key parse(byte[] input) {
    return ListCursor.parse(new String(input, StandardCharsets.UTF_8), false);
  }

  @Override
  public void check(Key key) {
    assertEquals(key, ListCursor.parse(ListCursor.after(key, false), false));
  }
}
