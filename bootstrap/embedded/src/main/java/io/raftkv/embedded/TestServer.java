package io.raftkv.embedded;

import io.raftkv.member.server.Server;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The server's classes for tests, which are loaded once for all nodes. Thread-safe. */
final class TestServer {
  /** The ports, and all that they use. The program's adapters must implement the same classes. */
  static final List<String> SHARED =
      List.of(
          "io.raftkv.domain.",
          "io.raftkv.application.api.",
          "io.raftkv.application.port.",
          "io.raftkv.application.syntax.",
          "io.raftkv.application.trace.");

  private static @Nullable Server loaded; // guarded by the class

  private TestServer() {}

  private static synchronized Server get() {
    if (loaded == null) {
      loaded = Server.forTests(SHARED);
    }
    return loaded;
  }

  /** Starts a node, and blocks until it has read its data. */
  static NodeRun start(
      List<String> flags, Map<Class<?>, UnaryOperator<Object>> adapters, boolean sharesClock) {
    return get().start("InProcessNode", NodeRun.class, flags, adapters, sharesClock);
  }
}
