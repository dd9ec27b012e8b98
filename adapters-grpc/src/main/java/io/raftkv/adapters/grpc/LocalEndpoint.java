package io.raftkv.adapters.grpc;

import io.raftkv.adapters.grpc.server.GrpcObserver;
import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.adapters.grpc.server.LocalServer;
import io.raftkv.application.admission.UseCases;
import io.raftkv.protocol.local.LocalTransport;
import io.raftkv.protocol.v1.Consistency;
import io.raftkv.protocol.v1.GetRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

/** Serves {@code raftkv.v1} to the program in whose process the node runs. Thread-safe. */
public final class LocalEndpoint {
  private final RaftKvApi api;
  private final LocalServer server;

  /**
   * Creates an endpoint that takes calls at once.
   *
   * @param scans runs work that takes long, so that other calls need not wait
   */
  public LocalEndpoint(
      int maxRequestBytes,
      int maxKeyBytes,
      UseCases useCases,
      GrpcObserver observer,
      Executor scans) {
    GrpcOptions limits = new GrpcOptions("", 0, maxRequestBytes, maxKeyBytes, 0, null);
    api = new RaftKvApi(limits, useCases, observer, scans);
    server =
        new LocalServer(
            api.describe("raftkv-local", List.of()), useCases, observer, LocalEndpoint::isStaleGet);
  }

  /** Other threads read a value that lies on disk, as they do for the threads of sockets. */
  private static boolean isStaleGet(Object request) {
    return request instanceof GetRequest get
        && get.getConsistency() == Consistency.CONSISTENCY_STALE
        && get.getRevision() == 0
        && get.getAtMillis() == 0;
  }

  public LocalTransport transport() {
    return server;
  }

  /** Refuses new calls. Calls under way continue. */
  public void drain() {
    server.drain();
  }

  /** Works as {@link GrpcEndpoint#stop}. */
  public boolean stop(Duration grace) throws InterruptedException {
    server.drain();
    api.streams().end();
    return server.stop(grace);
  }
}
