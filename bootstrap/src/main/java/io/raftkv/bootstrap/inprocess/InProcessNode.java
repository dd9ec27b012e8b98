package io.raftkv.bootstrap.inprocess;

import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.node.Adapters;
import io.raftkv.bootstrap.node.Node;
import io.raftkv.bootstrap.wiring.NodeComponent;
import io.raftkv.trust.TlsException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One run of a server in the JVM of another program. Only its flags configure it. It leaves the
 * JVM's logging, properties, signals and exit to that program. Thread-safe.
 */
public final class InProcessNode implements AutoCloseable {
  private final Configuration configuration;
  private final Node node;
  private final AtomicBoolean running = new AtomicBoolean(true);

  private InProcessNode(Configuration configuration, Adapters adapters) {
    this.configuration = configuration;
    try {
      node = NodeComponent.createNodeInSharedJvm(configuration, adapters);
    } catch (TlsException error) {
      throw new IllegalArgumentException(error.getMessage(), error);
    }
  }

  /**
   * Starts a server, and blocks until it has read its log. It may still lack a leader. A failed
   * start leaves nothing open.
   *
   * @throws IllegalArgumentException if a flag or a file of TLS is invalid
   * @throws IllegalStateException if the server cannot start for another reason
   */
  public static InProcessNode start(List<String> flags) {
    return start(flags, Map.of(), false);
  }

  /** Works as {@link #start(List)}, with a test's {@link Adapters}. */
  public static InProcessNode start(
      List<String> flags, Map<Class<?>, UnaryOperator<Object>> adapters, boolean sharesClock) {
    InProcessNode created =
        new InProcessNode(configuration(flags), new Adapters(adapters, sharesClock));
    boolean serves = false;
    try {
      String reason = created.node.start();
      if (reason != null) {
        throw new IllegalStateException(created.id() + " cannot start: " + reason);
      }
      serves = true;
      return created;
    } finally {
      if (!serves) {
        created.close();
      }
    }
  }

  private static Configuration configuration(List<String> flags) {
    String[] arguments = flags.toArray(String[]::new);
    return switch (ConfigSource.load(arguments, Map.of(), false, NodeVersion.current())) {
      case ConfigOutcome.Run(Configuration configuration) -> configuration;
      case ConfigOutcome.Refused(String line) -> throw new IllegalArgumentException(line);
      case ConfigOutcome.Print _ ->
          throw new IllegalArgumentException("help, version and print_config are no settings");
    };
  }

  /** Returns the node's name in its cluster. */
  public String id() {
    return configuration.value(Settings.NODE_ID);
  }

  /** Returns the URL of the HTTP API. */
  public URI httpUri() {
    return uri(configuration.value(Settings.TLS_ENABLED), String.valueOf(node.httpAddress()));
  }

  /** Returns the address of the gRPC API as {@code host:port}; empty if it is disabled. */
  public Optional<String> grpcAddress() {
    return Optional.ofNullable(node.status().grpcAddress());
  }

  /** Returns the URL for clients of etcd; empty if that API is disabled. */
  public Optional<URI> etcdUri() {
    return Optional.ofNullable(node.etcdAddress())
        .map(address -> uri(EtcdSettings.clientUrls(configuration).getFirst().hasTls(), address));
  }

  private static URI uri(boolean hasTls, String address) {
    return URI.create((hasTls ? "https://" : "http://") + address);
  }

  /** Returns the name of the node that this node takes for the leader; null if it knows none. */
  public @Nullable String leaderId() {
    return node.leadership().leaderId();
  }

  /** Returns why {@code /ready} fails; null if the node is ready. */
  public @Nullable String notReady() {
    NodeStatus.NotReady why = node.status().notReady();
    return why == null ? null : why.message();
  }

  /** Works as {@link Node#measureLeases}. */
  public boolean measureLeases() {
    return node.measureLeases();
  }

  /** Returns whether the node was neither stopped nor closed. */
  public boolean isRunning() {
    return running.get();
  }

  /** Stops the node as SIGTERM does: it ends its requests, and hands over the leadership. */
  public void stop() {
    end(node::stop);
  }

  /** Ends the node at once. Its clients and peers see a crash. */
  @Override
  public void close() {
    end(node::abort);
  }

  private synchronized void end(Runnable how) {
    if (running.getAndSet(false)) {
      // A test that has timed out is interrupted, which would skip the closing of ports and files.
      boolean interrupted = Thread.interrupted();
      try {
        how.run();
      } finally {
        if (interrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }
}
