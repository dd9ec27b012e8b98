package io.raftkv.member;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * Reports the metrics of a member to a registry of Micrometer, until the member is closed. Each has
 * the tag {@code member} with its name. A histogram arrives as its count and its sum.
 */
@SuppressWarnings("exports") // only programs with Micrometer use this class
public final class MemberMetrics implements MeterBinder {
  private final RaftKvMember member;

  public MemberMetrics(RaftKvMember member) {
    this.member = member;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Copies copies = new Copies(registry, Tags.of("member", member.name()));
    member.onClose(copies::close);
    member.run().forwardMeters(copies::update);
  }

  /** The copies in one registry. Thread-safe. */
  private static final class Copies {
    private final MeterRegistry registry;
    private final Tags common;
    private final Map<List<String>, Copy> byTexts = new HashMap<>();
    private boolean isClosed;

    /** Holds the values, to which Micrometer refers only weakly. */
    private record Copy(List<Meter> meters, List<DoubleSupplier> values) {}

    Copies(MeterRegistry registry, Tags common) {
      this.registry = registry;
      this.common = common;
    }

    /** Takes the arguments that {@code ForwardedMeters} describes. */
    synchronized void update(List<String> texts, List<DoubleSupplier> values) {
      if (values.isEmpty()) {
        Copy gone = byTexts.remove(texts);
        if (gone != null) {
          gone.meters().forEach(registry::remove);
        }
      } else if (!isClosed) {
        byTexts.computeIfAbsent(texts, _ -> new Copy(register(texts, values), values));
      }
    }

    private List<Meter> register(List<String> texts, List<DoubleSupplier> values) {
      String name = texts.get(1);
      String help = texts.get(2);
      Tags tags = common.and(texts.subList(3, texts.size()).toArray(String[]::new));
      return switch (texts.getFirst()) {
        case "COUNTER" -> List.of(counter(name, help, tags, values.getFirst()));
        case "DISTRIBUTION_SUMMARY" ->
            List.of(
                counter(name + "_count", help, tags, values.getFirst()),
                counter(name + "_sum", help, tags, values.getLast()));
        case "TIMER" ->
            List.of(
                FunctionTimer.builder(
                        name,
                        values,
                        both -> (long) both.getFirst().getAsDouble(),
                        both -> both.getLast().getAsDouble(),
                        TimeUnit.SECONDS)
                    .description(help)
                    .tags(tags)
                    .register(registry));
        default ->
            List.of(
                Gauge.builder(name, values.getFirst(), DoubleSupplier::getAsDouble)
                    .description(help)
                    .tags(tags)
                    .register(registry));
      };
    }

    private Meter counter(String name, String help, Tags tags, DoubleSupplier value) {
      return FunctionCounter.builder(name, value, DoubleSupplier::getAsDouble)
          .description(help)
          .tags(tags)
          .register(registry);
    }

    synchronized void close() {
      isClosed = true;
      byTexts.values().forEach(copy -> copy.meters().forEach(registry::remove));
      byTexts.clear();
    }
  }
}
