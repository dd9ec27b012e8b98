package io.raftkv.domain.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.ShortKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares {@link Scope} with a model that checks every short key by itself. */
final class ScopeTest {
  private static final List<Key> KEYS = ShortKeys.all();

  private final SplittableRandom random = new SplittableRandom(20_265);

  private Key key() {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  private List<Key> prefixes() {
    List<Key> prefixes = new ArrayList<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      prefixes.add(key());
    }
    return prefixes;
  }

  private Scope scope() {
    return random.nextInt(10) == 0 ? Scope.ALL : Scope.of(prefixes());
  }

  @Test
  void containsTheKeysThatBeginWithAPrefix() {
    for (int i = 0; i < 2_000; i++) {
      List<Key> prefixes = prefixes();
      Scope scope = Scope.of(prefixes);
      for (Key key : KEYS) {
        boolean begins = prefixes.stream().anyMatch(prefix -> key.startsWith(prefix.toByteArray()));
        assertEquals(begins, scope.contains(key));
        assertEquals(begins, scope.ranges().contains(key));
      }
    }
  }

  @Test
  void theIntersectionOfScopesHasExactlyTheSharedKeys() {
    for (int i = 0; i < 5_000; i++) {
      Scope one = scope();
      Scope other = scope();
      Scope both = one.and(other);
      for (Key key : KEYS) {
        assertEquals(one.contains(key) && other.contains(key), both.contains(key));
      }
    }
  }

  @Test
  void theIntersectionOfDisjointScopesIsEmpty() {
    Scope both = Scope.of(List.of(Key.of("a"))).and(Scope.of(List.of(Key.of("b"))));
    assertEquals(Scope.NONE, both);
    assertFalse(both.isAll());
    assertEquals(KeyRanges.NONE, both.ranges());
  }

  @Test
  void dropsPrefixesThatAnotherPrefixIncludes() {
    assertEquals(
        Scope.of(List.of(Key.of("app/"))),
        Scope.of(List.of(Key.of("app/x"), Key.of("app/"), Key.of("app/"))));
  }

  @Test
  void aRootConfinesThePrefixesAndOutlastsAnIntersection() {
    Key root = Key.of("a/");
    assertThrows(
        IllegalArgumentException.class, () -> new Scope(List.of(Key.of("b/")), root, null));
    assertEquals(root, Scope.rootedAt(root).and(Access.scope("a/x")).root());
    assertEquals(root, Access.scope("a/x").and(Scope.rootedAt(root)).root());
  }
}
