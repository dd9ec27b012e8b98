package io.raftkv.adapters.grpc.v1;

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
    MultiplexStream stream =
        new MultiplexStream(
            Carrier.current(),
            (ServerCallStreamObserver<MultiplexResponse>) client,
            methods,
            streams::remove);
    streams.add(stream);
    stream.start();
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
