package io.raftkv.bootstrap.inprocess;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;

/** The metrics of a node that has a Micrometer of its own in another program's JVM. */
final class ForwardedMeters {
  private ForwardedMeters() {}

  /**
   * Tells the receiver of each present and future meter, perhaps twice, and of its removal. The
   * meters of the JVM are left to the program.
   *
   * @param receiver takes a meter's texts and its values. The texts are its type, name and
   *     description, and then the key and value of each tag. A timer and a summary have a count and
   *     a sum, the timer's in seconds. A removed meter has no values
   */
  static void to(MeterRegistry registry, BiConsumer<List<String>, List<DoubleSupplier>> receiver) {
    BiConsumer<Meter, List<DoubleSupplier>> own =
        (meter, values) -> {
          if (meter.getId().getName().matches("(raftkv|kvstore)[_.].*")) {
            receiver.accept(textsOf(meter.getId()), values);
          }
        };
    registry
        .config()
        .onMeterAdded(meter -> own.accept(meter, valuesOf(meter)))
        .onMeterRemoved(meter -> own.accept(meter, List.of()));
    registry.getMeters().forEach(meter -> own.accept(meter, valuesOf(meter)));
  }

  private static List<String> textsOf(Meter.Id id) {
    List<String> texts = new ArrayList<>();
    texts.add(id.getType().name());
    texts.add(id.getName());
    texts.add(Objects.requireNonNullElse(id.getDescription(), ""));
    id.getTags().forEach(tag -> texts.addAll(List.of(tag.getKey(), tag.getValue())));
    return texts;
  }

  private static List<DoubleSupplier> valuesOf(Meter meter) {
    return switch (meter) {
      case Gauge gauge -> List.of(gauge::value);
      case Counter counter -> List.of(counter::count);
      case FunctionCounter counter -> List.of(counter::count);
      case Timer timer -> List.of(timer::count, () -> timer.totalTime(TimeUnit.SECONDS));
      case DistributionSummary summary -> List.of(summary::count, summary::totalAmount);
      default -> List.of();
    };
  }
}
