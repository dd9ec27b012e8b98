package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftkv.adapters.http.HttpObserver;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The metrics of HTTP requests, in few series: by method, route and status. */
public final class HttpMeters implements HttpObserver {
  private final MeterRegistry registry;
  private final ConcurrentHashMap<Route, RouteMeters> routes = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Response, StatusMeters> responses = new ConcurrentHashMap<>();

  /** Creates the metrics; a series is registered with its first request. */
  public HttpMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  private record Route(String method, String endpoint) {}

  private record Response(String method, String endpoint, int status) {}

  private record StatusMeters(Counter count, RouteMeters route) {}

  private record RouteMeters(
      Timer duration, DistributionSummary requestSize, DistributionSummary responseSize) {}

  @Override
  public void request(
      String method,
      String endpointTemplate,
      int status,
      long nanos,
      long requestBytes,
      long responseBytes) {
    Response key = new Response(method, endpointTemplate, status);
    StatusMeters statusMeters = responses.get(key); // without a lock, for nearly all requests
    if (statusMeters == null) {
      statusMeters = responses.computeIfAbsent(key, this::createStatusMeters);
    }
    statusMeters.count().increment();
    RouteMeters meters = statusMeters.route();
    meters.duration().record(nanos, TimeUnit.NANOSECONDS);
    meters.requestSize().record((double) requestBytes);
    meters.responseSize().record((double) responseBytes);
  }

  private StatusMeters createStatusMeters(Response response) {
    Route route = new Route(response.method(), response.endpoint());
    return new StatusMeters(counter(response), routes.computeIfAbsent(route, this::routeMeters));
  }

  private Counter counter(Response response) {
    return Counter.builder("kvstore_http_requests")
        .description("HTTP requests by method, route and status")
        .tags("method", response.method(), "endpoint", response.endpoint())
        .tag("status", Integer.toString(response.status()))
        .register(registry);
  }

  private RouteMeters routeMeters(Route route) {
    String[] tags = {"method", route.method(), "endpoint", route.endpoint()};
    return new RouteMeters(
        Buckets.latency(
            registry,
            "kvstore_http_request_duration",
            "from a request's head to its response's last byte",
            tags),
        Buckets.bytes(registry, "kvstore_http_request_size_bytes", "request bodies", tags),
        Buckets.bytes(registry, "kvstore_http_response_size_bytes", "response bodies", tags));
  }
}
