package io.raftkv.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.RaftKvClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the examples of docs/testing.md. */
final class ExamplesTest {
  @Nested
  @ExtendWith(RaftKvExtension.class)
  class GreetingTest {
    @Test
    void readsWhatItWrote(RaftKvClient client) {
      client.put("greeting", "hello");
      assertEquals("hello", client.get("greeting").orElseThrow().utf8());
    }
  }

  @Nested
  class FailoverTest {
    @RegisterExtension
    final RaftKvExtension raftKv = new RaftKvExtension(EmbeddedRaftKv.builder().nodes(3));

    @Test
    void survivesTheLossOfTheLeader(EmbeddedRaftKv store) {
      store.client().put("greeting", "hello");
      EmbeddedNode leader = store.awaitLeader();
      leader.kill();
      assertNotEquals(leader, store.awaitLeader());
      assertEquals("hello", store.client().get("greeting").orElseThrow().utf8());
      leader.start();
      store.awaitLeader(); // all three are ready again
    }
  }

  @Test
  void withoutJunit() {
    String key = "the-admin-key-of-this-test-and-no-other";
    try (EmbeddedRaftKv store =
            EmbeddedRaftKv.builder()
                .setting("auth.enabled", "true")
                .setting("auth.admin_key", key)
                .setting("auth.jwt_secret", "0123456789abcdef0123456789abcdef")
                .start();
        RaftKvClient admin = store.clientBuilder().apiKey(key).build()) {
      admin.put("greeting", "hello");
    }
  }

  private static String normalised(String text) {
    return text.replaceAll("\\s+", " ").strip();
  }

  @Test
  void everyExampleOfThePageIsHere() throws IOException {
    String source =
        normalised(Files.readString(Path.of("src/test/java/io/raftkv/embedded/ExamplesTest.java")));
    List<String> blocks =
        Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(Path.of("../../docs/testing.md")))
            .results()
            .map(block -> normalised(block.group(1)))
            .toList();
    assertEquals(3, blocks.size());
    blocks.forEach(block -> assertTrue(source.contains(block), block));
  }
}
