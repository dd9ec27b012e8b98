package io.raftkv.client.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftkv.client.ClientObserver;
import io.raftkv.client.RaftKvException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * An observer that reports to a registry of Micrometer. {@code docs/java-client.md} lists the
 * meters. Several clients may share an observer or a registry. Thread-safe.
 */
public final class MicrometerObserver implements ClientObserver {
  private static final int CODES_MAX = 64;
  private static final Pattern CODE = Pattern.compile("[a-z0-9_]{1,64}");
  private static final String NO_CODE = "none";

  private final MeterRegistry registry;
  private final Tags tags;
  private final Map<String, Meters> operations = new ConcurrentHashMap<>();
  private final Set<String> codes = new HashSet<>(); // guarded by itself

  /** The meters that each successful call of an operation needs. */
  private record Meters(Tags tags, LongTaskTimer active, Timer successes) {}

  /**
   * Creates an observer.
   *
   * @param tags keys and values in turn, which all meters get, such as {@code "store", "billing"}
   */
  @SuppressWarnings("exports") // a transitive dependency would make each program need Micrometer
  public MicrometerObserver(MeterRegistry registry, String... tags) {
    this.registry = registry;
    this.tags = Tags.of(tags);
  }

  @Override
  public Call started(String operation) {
    return new TimedCall(operations.computeIfAbsent(operation, this::meters));
  }

  @Override
  public void leaseLost(RaftKvException reason) {
    count("raftkv.client.leases.lost", "Leases and locks that were lost", tags, reason.code());
  }

  private Meters meters(String operation) {
    Tags own = tags.and("operation", operation);
    LongTaskTimer active =
        LongTaskTimer.builder("raftkv.client.pending")
            .description("Calls and watches that have not ended")
            .tags(own)
            .register(registry);
    return new Meters(own, active, calls(own, "ok", NO_CODE));
  }

  private Timer calls(Tags own, String outcome, String code) {
    return Timer.builder("raftkv.client.calls")
        .description("Calls that have ended, and their time with all retries")
        .tags(own.and("outcome", outcome, "code", code))
        .register(registry);
  }

  private void count(String name, String description, Tags own, String code) {
    Counter.builder(name)
        .description(description)
        .tags(own.and("code", bounded(code)))
        .register(registry)
        .increment();
  }

  /** Returns the tag of a code. Codes come from the network, so their number needs a limit. */
  private String bounded(String code) {
    synchronized (codes) {
      if (codes.size() < CODES_MAX && CODE.matcher(code).matches()) {
        codes.add(code);
      }
      return codes.contains(code) ? code : "other";
    }
  }

  private final class TimedCall implements Call {
    private final Meters meters;
    private final LongTaskTimer.Sample active;
    private final Timer.Sample time = Timer.start(registry);

    TimedCall(Meters meters) {
      this.meters = meters;
      this.active = meters.active().start();
    }

    @Override
    public void retried(String code) {
      count("raftkv.client.retries", "Failed attempts that were repeated", meters.tags(), code);
    }

    @Override
    public void succeeded() {
      end(meters.successes());
    }

    @Override
    public void failed(RaftKvException failure) {
      String outcome = failure.outcome().name().toLowerCase(Locale.ROOT);
      end(calls(meters.tags(), outcome, bounded(failure.code())));
    }

    @Override
    public void cancelled() {
      end(calls(meters.tags(), "cancelled", NO_CODE));
    }

    private void end(Timer timer) {
      active.stop();
      time.stop(timer);
    }
  }
}
