package io.raftkv.bootstrap.node;

import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.SnapshotStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * The adapters that a program's test puts in the place of a node's own.
 *
 * @param byPort for each port, a function from the node's own adapter to the one to use. The ports
 *     are {@link ReplicatedLog}, {@link SnapshotStore}, {@link BackupStore} and {@link
 *     InstantSource}
 * @param sharesClock whether all nodes have the same InstantSource
 */
public record Adapters(Map<Class<?>, UnaryOperator<Object>> byPort, boolean sharesClock) {
  public static final Adapters OWN = new Adapters(Map.of(), false);

  /** Returns the adapter to use for the port. */
  public <T> T of(Class<T> port, T own) {
    return port.cast(byPort.getOrDefault(port, UnaryOperator.identity()).apply(own));
  }

  /** Returns whether the test has its own adapter for the port. */
  public boolean replaces(Class<?> port) {
    return byPort.containsKey(port);
  }

  /** Returns the replication with the test's log in front of its own. */
  Replication withLog(Replication own) {
    if (!replaces(ReplicatedLog.class)) {
      return own;
    }
    ReplicatedLog log = of(ReplicatedLog.class, own.log());
    InvocationHandler calls =
        (_, method, arguments) -> {
          try {
            return switch (method.getName()) {
              case "log" -> log;
              case "start" -> log.start((ReplicatedState) Objects.requireNonNull(arguments)[0]);
              default -> method.invoke(own, arguments);
            };
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return (Replication)
        Proxy.newProxyInstance(
            Replication.class.getClassLoader(), new Class<?>[] {Replication.class}, calls);
  }
}
