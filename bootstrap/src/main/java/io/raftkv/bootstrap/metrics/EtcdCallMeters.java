package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftkv.adapters.grpc.server.GrpcObserver;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The metrics of calls to etcd's API under etcd's names. Thread-safe. */
final class EtcdCallMeters implements GrpcObserver {
  private static final Duration[] LATENCIES =
      LongStream.of(5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  /**
   * The methods that are slow on a healthy node. Their times would raise the alert for slow calls.
   */
  private static final Set<String> UNTIMED =
      Set.of("Lock", "Campaign", "Authenticate", "UserAdd", "UserChangePassword", "Hash", "HashKV");

  private final MeterRegistry registry;
  private final GrpcObserver next;
  private final Map<String, MethodMeters> methods = new ConcurrentHashMap<>();
  private final Counter received;
  private final Counter sent;

  /** Registers the metrics. The other observer is notified of each call's end as well. */
  EtcdCallMeters(MeterRegistry registry, GrpcObserver next) {
    this.registry = registry;
    this.next = next;
    received =
        Counter.builder("etcd_network_client_grpc_received_bytes")
            .description("the size of the messages from clients")
            .register(registry);
    sent =
        Counter.builder("etcd_network_client_grpc_sent_bytes")
            .description("the size of the messages to clients")
            .register(registry);
  }

  @Override
  public void serves(String method, String type) {
    int slash = method.lastIndexOf('/');
    String name = method.substring(slash + 1);
    Tags tags =
        Tags.of("grpc_service", method.substring(1, slash))
            .and("grpc_method", name)
            .and("grpc_type", type.toLowerCase(Locale.ROOT).replace("streaming", "stream"));
    methods.put(method, new MethodMeters(tags, type.equals("UNARY") && !UNTIMED.contains(name)));
  }

  private MethodMeters metersOf(String method) {
    return Objects.requireNonNull(methods.get(method), method);
  }

  @Override
  public void started(String method) {
    metersOf(method).started.increment();
  }

  @Override
  public void call(String method, String code, long nanos) {
    metersOf(method).ended(code, nanos);
    next.call(method, code, nanos);
  }

  /** Leaves out the timer, whose quantiles a flood of refusals would lower while calls are slow. */
  @Override
  public void refusedUnread(String method, String code) {
    metersOf(method).count(code);
    next.refusedUnread(method, code);
  }

  @Override
  public void received(int bytes) {
    received.increment(bytes);
  }

  @Override
  public void sent(int bytes) {
    sent.increment(bytes);
  }

  /** Returns the name of a status code as Go spells it. */
  private static String spelled(String code) {
    return switch (code) {
      case "OK" -> code;
      case "CANCELLED" -> "Canceled";
      default ->
          Stream.of(code.split("_", -1))
              .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
              .collect(Collectors.joining());
    };
  }

  /** The series of one method. Most of them begin with their first call. */
  private final class MethodMeters {
    private final Tags tags;
    private final boolean isTimed;
    private final Counter started;
    private final Map<String, Counter> handled = new ConcurrentHashMap<>();
    private volatile @Nullable Timer duration;

    MethodMeters(Tags tags, boolean isTimed) {
      this.tags = tags;
      this.isTimed = isTimed;
      started =
          Counter.builder("grpc_server_started")
              .description("calls that have begun")
              .tags(tags)
              .register(registry);
      // Dashboards show no open streams and no rate of failures while these series are missing.
      List.of("OK", "UNAVAILABLE").forEach(code -> handled.put(code, register(code)));
    }

    private Counter register(String code) {
      return Counter.builder("grpc_server_handled")
          .description("calls that have ended")
          .tags(tags.and("grpc_code", spelled(code)))
          .register(registry);
    }

    void count(String code) {
      handled.computeIfAbsent(code, this::register).increment();
    }

    void ended(String code, long nanos) {
      count(code);
      if (isTimed) {
        Timer timer = duration;
        if (timer == null) { // two threads get the same timer from the registry
          timer =
              Timer.builder("grpc_server_handling")
                  .description("how long calls took")
                  .tags(tags)
                  .serviceLevelObjectives(LATENCIES)
                  .register(registry);
          duration = timer;
        }
        timer.record(nanos, TimeUnit.NANOSECONDS);
      }
    }
  }
}
