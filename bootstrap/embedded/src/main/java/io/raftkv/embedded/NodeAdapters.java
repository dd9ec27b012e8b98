package io.raftkv.embedded;

import io.raftkv.application.port.log.ReplicatedLog;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The adapters that a builder was given, in the order of the calls. Not thread-safe. */
final class NodeAdapters {
  private record Given(@Nullable String node, Class<?> port, UnaryOperator<Object> change) {
    boolean isFor(String name) {
      return node == null || node.equals(name);
    }
  }

  private final List<Given> all = new ArrayList<>();

  /** Adds a change for one node, or for all if the name is null. */
  <T> void add(@Nullable String node, Class<T> port, UnaryOperator<T> change) {
    Objects.requireNonNull(change, "change");
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    String missing = "the function returned no " + port.getSimpleName();
    all.add(
        new Given(
            node,
            port,
            own -> Objects.requireNonNull(apply(change, port.cast(own), loader), missing)));
  }

  /** Returns the names of the nodes that have adapters of their own. */
  Stream<String> nodes() {
    return all.stream().flatMap(given -> Stream.ofNullable(given.node()));
  }

  /** Returns whether the node has an adapter for the port. */
  boolean has(String node, Class<?> port) {
    return all.stream().anyMatch(given -> given.isFor(node) && given.port().equals(port));
  }

  /** Returns one function for each port that the node changes. Later changes wrap earlier ones. */
  Map<Class<?>, UnaryOperator<Object>> of(String node, boolean needsOwnLog) {
    Map<Class<?>, UnaryOperator<Object>> byPort = new HashMap<>();
    for (Given given : all) {
      if (given.isFor(node)) {
        byPort.merge(given.port(), given.change(), (inner, outer) -> inner.andThen(outer)::apply);
      }
    }
    byPort.computeIfPresent(
        ReplicatedLog.class,
        (_, change) -> own -> GuardedLog.of((ReplicatedLog) own, change, needsOwnLog));
    return byPort;
  }

  /** Returns whether no node has a clock of its own. */
  boolean shareClock() {
    return all.stream()
        .noneMatch(given -> given.port().equals(InstantSource.class) && given.node() != null);
  }

  /** Runs the test's function with the test's class loader, in place of the server's. */
  private static <T> T apply(UnaryOperator<T> change, T own, ClassLoader loader) {
    Thread thread = Thread.currentThread();
    ClassLoader server = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return change.apply(own);
    } finally {
      thread.setContextClassLoader(server);
    }
  }
}
