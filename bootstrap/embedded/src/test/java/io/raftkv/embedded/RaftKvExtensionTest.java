package io.raftkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;

final class RaftKvExtensionTest {
  @RegisterExtension static final RaftKvExtension SHARED = new RaftKvExtension();
  private static final List<EmbeddedRaftKv> OF_TESTS = new ArrayList<>();

  @BeforeAll
  static void write(EmbeddedRaftKv store) {
    assertSame(SHARED.store(), store);
    store.client().put("k", "of the class");
  }

  @Nested
  class Inner {
    @RegisterExtension final RaftKvExtension own = new RaftKvExtension();

    @RepeatedTest(2)
    void aStaticFieldIsSharedAndAnInstanceFieldIsNot() {
      assertEquals("of the class", SHARED.store().client().get("k").orElseThrow().utf8());
      assertTrue(own.store().client().get("k").isEmpty());
      own.store().client().put("k", "of the test");
      OF_TESTS.add(own.store());
    }
  }

  @AfterAll
  static void eachStoreEndsWithItsScope() {
    assertTrue(SHARED.store().nodes().getFirst().isRunning());
    assertEquals(2, OF_TESTS.size());
    OF_TESTS.forEach(store -> assertFalse(Files.exists(store.folder())));
    assertThrows(IllegalStateException.class, new RaftKvExtension()::store);
  }
}
