package io.raftkv.embedded;

import java.net.URI;
import java.util.function.Supplier;

/**
 * A node of an {@link EmbeddedRaftKv}, which may run or not. It keeps its name, addresses and data
 * while it is stopped. Thread-safe.
 */
public final class EmbeddedNode {
  private final Supplier<NodeRun> starter;
  private volatile NodeRun run;
  private boolean closed; // guarded by this

  /** Creates the node and starts it. */
  EmbeddedNode(Supplier<NodeRun> starter) {
    this.starter = starter;
    run = starter.get();
  }

  /** Returns the node's name in its cluster: {@code n1}, {@code n2} and so on. */
  public String id() {
    return run.id();
  }

  /** Returns the URL of the HTTP API and the web console, without a slash at its end. */
  public URI httpUri() {
    return run.httpUri();
  }

  /**
   * Returns the address of the gRPC API, as {@code host:port}.
   *
   * @throws IllegalStateException if the settings disable that API
   */
  public String grpcAddress() {
    return run.grpcAddress().orElseThrow(() -> disabled("server.enable_grpc is false"));
  }

  /**
   * Returns the URL for clients of etcd.
   *
   * @throws IllegalStateException if the settings disable that API
   */
  public URI etcdUri() {
    return run.etcdUri().orElseThrow(() -> disabled("etcd.addr is empty"));
  }

  private IllegalStateException disabled(String why) {
    return new IllegalStateException(id() + " does not serve this API, because " + why);
  }

  /** Returns whether the node runs. */
  public boolean isRunning() {
    return run.isRunning();
  }

  /**
   * Stops the node as an operator does: it answers its open requests, and a leader hands over the
   * leadership. Blocks. Does nothing if the node does not run.
   */
  public synchronized void stop() {
    run.stop();
  }

  /**
   * Ends the node as a crash does: its connections break, and the other nodes elect a leader after
   * their timeout. Blocks. Does nothing if the node does not run.
   */
  public synchronized void kill() {
    run.close();
  }

  /**
   * Starts the node again, and blocks until it has read its data. {@link
   * EmbeddedRaftKv#awaitLeader()} waits until it has also caught up.
   *
   * @throws IllegalStateException if the node runs, its store is closed, or it cannot start
   */
  public synchronized void start() {
    if (closed || isRunning()) {
      throw new IllegalStateException(
          id() + (closed ? " belongs to a store that is closed" : " runs already"));
    }
    run = starter.get();
    var _ = run.measureLeases();
  }

  NodeRun run() {
    return run;
  }

  synchronized void close() {
    closed = true;
    kill();
  }

  @Override
  public String toString() {
    return id();
  }
}
