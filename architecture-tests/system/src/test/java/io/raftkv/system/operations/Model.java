package io.raftkv.system.operations;

import io.raftkv.system.harness.Await;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The acknowledged writes, which say what the store must hold at each time. Thread-safe. */
final class Model {
  private record Write(String key, @Nullable String value, Instant acknowledged) {}

  private final List<Write> writes = new ArrayList<>();
  private final Set<String> uncertain = new HashSet<>();

  /** Notes a key whose only write may or may not be applied. Comparisons ignore that key. */
  synchronized void attempted(String key) {
    uncertain.add(key);
  }

  /** Notes a put, or a deletion if the value is null. */
  synchronized void acknowledged(String key, @Nullable String value) {
    uncertain.remove(key);
    writes.add(new Write(key, value, Instant.now()));
  }

  /**
   * Returns a millisecond that is later than all earlier writes, and earlier than all later ones.
   */
  static Instant moment() {
    Await.pass(Duration.ofMillis(5));
    Instant moment = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    Await.pass(Duration.ofMillis(5));
    return moment;
  }

  synchronized Map<String, String> at(Instant time) {
    Map<String, String> state = new TreeMap<>();
    for (Write write : writes) {
      if (write.acknowledged().isBefore(time)) {
        state.compute(write.key(), (_, _) -> write.value());
      }
    }
    return state;
  }

  Map<String, String> now() {
    return at(Instant.MAX);
  }

  /** Notes that a procedure has given the store this state. */
  synchronized void reset(Map<String, String> state) {
    differingKeys(now(), state).forEach(key -> acknowledged(key, state.get(key)));
  }

  /** Checks that a state has all writes before a time, and otherwise only later writes. */
  synchronized void checkCompleteUntil(Instant time, Map<String, String> actual, String source) {
    Map<String, String> expected = at(time);
    for (Write write : writes) {
      if (!write.acknowledged().isBefore(time)
          && Objects.equals(write.value(), actual.get(write.key()))) {
        expected.compute(write.key(), (_, _) -> write.value());
      }
    }
    check(expected, actual, source + ", which must have all writes up to " + time);
  }

  void check(Map<String, String> expected, Map<String, String> actual, String source) {
    List<String> keys = differingKeys(expected, actual);
    if (!keys.isEmpty()) {
      List<String> examples =
          keys.stream()
              .limit(4)
              .map(
                  key ->
                      "%s is %.16s, not %.16s".formatted(key, actual.get(key), expected.get(key)))
              .toList();
      throw new AssertionError(keys.size() + " keys are wrong in " + source + ": " + examples);
    }
  }

  synchronized List<String> differingKeys(Map<String, String> one, Map<String, String> other) {
    return Stream.concat(one.keySet().stream(), other.keySet().stream())
        .distinct()
        .filter(key -> !uncertain.contains(key) && !Objects.equals(one.get(key), other.get(key)))
        .toList();
  }
}
