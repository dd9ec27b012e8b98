package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.link.PeerThreads;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import io.raftkv.adapters.raft.rpc.TimelineCheck;
import io.raftkv.application.api.admin.Registration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's port, and the connections of other nodes to it, within a test. */
public final class PeerPair implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";

  private final PeerThreads threads = new PeerThreads();
  private final List<Runnable> opened = new ArrayList<>();
  private final List<PeerEndpoint> endpoints = new ArrayList<>();
  private int port;

  /** Opens a port whose only group has this handler. */
  void serve(PeerHandler handler, @Nullable PeerSecurity security) throws IOException {
    PeerGroups groups = new PeerGroups(TestMemory.AMPLE);
    groups.add("", handler);
    serve(groups, security);
  }

  public void serve(PeerGroups groups, @Nullable PeerSecurity security) throws IOException {
    PeerEndpoint endpoint = new PeerEndpoint(groups, new TimelineCheck(), security, threads);
    opened.add(endpoint::close);
    endpoints.add(endpoint);
    port = endpoint.listen(LOOPBACK, 0);
  }

  /** Returns the number of plain connections that the latest port has counted. */
  long plainAccepted() {
    return endpoints.getLast().connections().plainAccepted();
  }

  /** Lets the latest endpoint listen on a Unix socket too, and returns its address. */
  String listenOn(Path socket) throws IOException {
    String address = Registration.addressOf("unix://" + socket);
    var _ = endpoints.getLast().listen(address.substring(0, address.indexOf(':')), 1);
    return address;
  }

  int port() {
    return port;
  }

  public String address() {
    return LOOPBACK + ":" + port;
  }

  /** Returns calls of a node with these settings to the first group of others. */
  public PeerCalls calls(@Nullable PeerSecurity security) {
    return calls(security, "");
  }

  PeerCalls calls(@Nullable PeerSecurity security, String group) {
    return new PeerCalls(connections(security), group);
  }

  public PeerChannels connections(@Nullable PeerSecurity security) {
    PeerChannels connections =
        new PeerChannels(security, threads, new TimelineCheck(), 64 << 20, (_, _) -> {});
    opened.add(connections::close);
    return connections;
  }

  @Override
  public void close() {
    opened.reversed().forEach(Runnable::run);
    threads.close();
  }
}
