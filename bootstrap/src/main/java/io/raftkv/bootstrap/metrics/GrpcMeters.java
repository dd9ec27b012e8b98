package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftkv.adapters.grpc.server.GrpcObserver;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The metrics of gRPC calls: number and duration, in few series, by method and code. */
public final class GrpcMeters implements GrpcObserver {
  private final MeterRegistry registry;
  private final ConcurrentHashMap<Ending, CallMeters> meters = new ConcurrentHashMap<>();

  /** Creates the metrics; a series is registered with its first call. */
  public GrpcMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  private record Ending(String method, String code) {}

  private record CallMeters(Counter count, Timer duration) {}

  @Override
  public void call(String method, String code, long nanos) {
    Ending ending = new Ending(method, code);
    CallMeters found = meters.get(ending); // without a lock, for nearly all calls
    if (found == null) {
      found = meters.computeIfAbsent(ending, this::callMeters);
    }
    found.count().increment();
    found.duration().record(nanos, TimeUnit.NANOSECONDS);
  }

  private CallMeters callMeters(Ending ending) {
    String[] tags = {"method", ending.method(), "code", ending.code()};
    return new CallMeters(
        Counter.builder("kvstore_grpc_requests")
            .description("gRPC calls by method and how they ended")
            .tags(tags)
            .register(registry),
        Buckets.latency(
            registry,
            "kvstore_grpc_request_duration",
            "from a call's head to its end; a watch lasts as long as its client wants",
            tags));
  }
}
