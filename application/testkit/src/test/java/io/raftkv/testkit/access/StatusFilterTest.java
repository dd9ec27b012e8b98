package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import io.raftkv.testkit.time.RealTime;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what callers with different rights see of a node's alarms. */
final class StatusFilterTest {
  private static final List<Alarm> ALARMS =
      List.of(
          new Alarm("settings_differ", "backup.to is s3://hidden at n1", 1),
          new Alarm("node_slow", "n2 is slow", 2));

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(100, 1 << 20), InstantSource.system());
  private final ScopedCallers callers = new ScopedCallers(live);

  @AfterEach
  void close() {
    live.close();
  }

  private List<String> messages(String name, Scope scope) {
    Admission admission =
        new AdmissionControl(
                live.access().access(),
                RateLimiter.NONE,
                RealTime.SCHEDULER,
                SecurityGate.OPEN,
                LocalOnly.OFF,
                Fairness.withDefaults(RealTime.SCHEDULER))
            .admit(callers.caller(name, Role.READ, scope), Action.READ_STATUS, "nodes");
    NodeCondition condition =
        new NodeCondition(
            1, 1, 1, 1, 1, 1, 1, "", ALARMS, List.of(), LeaderPreference.NEUTRAL, 1, "", -1, null);
    Cluster.Member member =
        new Cluster.Member(
            "n1", "h:1", true, "leader", null, null, 1, 1, 0, null, condition, Map.of());
    Cluster.Member seen =
        assertInstanceOf(Admission.Granted.class, admission)
            .statusFilter()
            .of(List.of(member))
            .getFirst();
    return Objects.requireNonNull(seen.condition()).alarms().stream().map(Alarm::message).toList();
  }

  @Test
  void onlyReadersOfAllKeysSeeTheValuesOfSettings() {
    assertEquals(ALARMS.stream().map(Alarm::message).toList(), messages("all", Scope.ALL));
    assertEquals(
        List.of("settings_differ; tell an admin", "n2 is slow"),
        messages("scoped", Scope.of(List.of(Key.of("a/")))));
  }
}
