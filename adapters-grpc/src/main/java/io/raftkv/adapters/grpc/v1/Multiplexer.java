package io.raftkv.adapters.grpc.v1;

import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.Carrier;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.MultiplexRequest;
import io.raftkv.protocol.v1.MultiplexResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves {@code KV/Multiplex}. Each call of a stream passes the same interceptors as one that comes
 * alone, so admission, limits, memory, audit and metrics see no difference. Thread-safe.
 */
public final class Multiplexer {
  private static final Set<String> CARRIED =
      Stream.of(
              KVGrpc.getGetMethod(),
              KVGrpc.getPutMethod(),
              KVGrpc.getDeleteMethod(),
              KVGrpc.getSetTtlMethod(),
              KVGrpc.getTxnMethod(),
              LeaseGrpc.getGrantMethod(),
              LeaseGrpc.getRevokeMethod(),
              LockGrpc.getLockMethod(),
              LockGrpc.getUnlockMethod())
          .map(MethodDescriptor::getFullMethodName)
          .collect(Collectors.toUnmodifiableSet());

  /**
   * The most streams of a connection. Their calls then take no more memory than those that it may
   * make alone.
   */
  static final int STREAMS_PER_CONNECTION_MAX = 64;

  private final Map<Object, Integer> streamsOfConnections = new ConcurrentHashMap<>();
  private final Set<MultiplexStream> streams = ConcurrentHashMap.newKeySet();
  private volatile Map<String, ServerMethodDefinition<?, ?>> methods = Map.of();
  private volatile boolean isDraining;

  /** Takes the carried methods from a server's services, which have all their interceptors. */
  public void serve(List<ServerServiceDefinition> services) {
    methods =
        services.stream()
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> CARRIED.contains(nameOf(method)))
            .collect(Collectors.toUnmodifiableMap(Multiplexer::nameOf, method -> method));
  }

  private static String nameOf(ServerMethodDefinition<?, ?> method) {
    return method.getMethodDescriptor().getFullMethodName();
  }

  StreamObserver<MultiplexRequest> open(StreamObserver<MultiplexResponse> client) {
    Carrier carrier = Carrier.current();
    Object connection =
        Objects.requireNonNullElse(
            carrier.call().getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), "");
    MultiplexStream stream =
        new MultiplexStream(
            carrier,
            (ServerCallStreamObserver<MultiplexResponse>) client,
            methods,
            ended -> {
              if (streams.remove(ended)) {
                var _ =
                    streamsOfConnections.computeIfPresent(
                        connection, (_, open) -> open == 1 ? null : open - 1);
              }
            });
    streams.add(stream);
    int open = streamsOfConnections.merge(connection, 1, Integer::sum);
    stream.start();
    if (open > STREAMS_PER_CONNECTION_MAX) {
      stream.refuse(
          "a connection has at most "
              + STREAMS_PER_CONNECTION_MAX
              + " such streams; make the calls alone");
    }
    if (isDraining) {
      stream.drain();
    }
    return stream;
  }

  /** Begins no further call. Each stream ends once its calls under way have their results. */
  public void drain() {
    isDraining = true;
    streams.forEach(MultiplexStream::drain);
  }
}
