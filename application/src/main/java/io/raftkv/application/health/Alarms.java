package io.raftkv.application.health;

import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.port.ServerLog;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The node's alarms. The log gets one line when an alarm begins, and one when it is over.
 * Thread-safe.
 */
public final class Alarms {
  private final InstantSource clock;
  private final ServerLog log;
  private final Map<AlarmCode, Alarm> raised = new EnumMap<>(AlarmCode.class); // guarded by this

  public Alarms(InstantSource clock, ServerLog log) {
    this.clock = clock;
    this.log = log;
  }

  /**
   * Begins, updates or ends an alarm.
   *
   * @param message the problem and what to do; null if there is no problem
   */
  synchronized void set(AlarmCode code, @Nullable String message) {
    Alarm known = raised.get(code);
    String over = code.over();
    if (message != null) {
      long since = known == null ? clock.millis() : known.sinceMillis();
      raised.put(code, new Alarm(code.code(), message, since));
      if (known == null && over != null) {
        log.warn(Alarms.class, message + " (alarm " + code.code() + ")");
      }
    } else if (known != null) {
      raised.remove(code);
      if (over != null) {
        log.info(Alarms.class, over + " (alarm " + code.code() + " is over)");
      }
    }
  }

  /** Returns whether there is such an alarm now. */
  synchronized boolean has(AlarmCode code) {
    return raised.containsKey(code);
  }

  /** Returns all alarms, oldest first. */
  public synchronized List<Alarm> all() {
    return raised.values().stream().sorted(Comparator.comparingLong(Alarm::sinceMillis)).toList();
  }
}
