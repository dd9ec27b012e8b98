package io.raftkv.embedded;

import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The adapters that a builder was given, in the order of the calls. Not thread-safe. */
final class NodeAdapters {
  private record Given(@Nullable String node, Class<?> port, UnaryOperator<Object> change) {}

  private final List<Given> all = new ArrayList<>();

  /** Adds a change for one node, or for all if the name is null. */
  <T> void add(@Nullable String node, Class<T> port, UnaryOperator<T> change) {
    Objects.requireNonNull(change, "change");
    String missing = "the function returned no " + port.getSimpleName();
    all.add(
        new Given(
            node, port, own -> Objects.requireNonNull(change.apply(port.cast(own)), missing)));
  }

  /** Returns the names of the nodes that have adapters of their own. */
  Stream<String> nodes() {
    return all.stream().flatMap(given -> Stream.ofNullable(given.node()));
  }

  /** Returns whether any node has an adapter for the port. */
  boolean has(Class<?> port) {
    return all.stream().anyMatch(given -> given.port().equals(port));
  }

  /** Returns one function for each port that the node changes. Later changes wrap earlier ones. */
  Map<Class<?>, UnaryOperator<Object>> of(String node, boolean inCluster) {
    Map<Class<?>, UnaryOperator<Object>> byPort = new HashMap<>();
    for (Given given : all) {
      if (given.node() == null || node.equals(given.node())) {
        byPort.merge(given.port(), given.change(), (inner, outer) -> inner.andThen(outer)::apply);
      }
    }
    if (inCluster) {
      byPort.computeIfPresent(
          ReplicatedLog.class, (_, change) -> raft -> onlyWrapped((ReplicatedLog) raft, change));
    }
    return byPort;
  }

  /** Applies the change. The result refuses to start without Raft, which elects the leader. */
  private static ReplicatedLog onlyWrapped(ReplicatedLog raft, UnaryOperator<Object> change) {
    AtomicBoolean started = new AtomicBoolean();
    ReplicatedLog inner =
        new ForwardingLog(raft) {
          @Override
          public LogStart start(ReplicatedState state) throws IOException {
            started.set(true);
            return super.start(state);
          }
        };
    return new ForwardingLog((ReplicatedLog) change.apply(inner)) {
      @Override
      public LogStart start(ReplicatedState state) throws IOException {
        LogStart start = super.start(state);
        return started.get() || start instanceof LogStart.Refused
            ? start
            : new LogStart.Refused(
                "a cluster's log can be wrapped, but not replaced; extend ForwardingLog");
      }

      @Override
      public void close() throws IOException {
        try (Closeable _ = raft::close) {
          super.close();
        }
      }
    };
  }
}
