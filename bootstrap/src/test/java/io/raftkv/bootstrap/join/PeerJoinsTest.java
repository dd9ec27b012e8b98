package io.raftkv.bootstrap.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedCluster;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import io.raftkv.testkit.time.RealTime;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerJoinsTest {
  /** Computed with Python's hmac for the token "secret". Later releases must accept it. */
  private static final String PROOF_OF_N2 =
      "bjIgbjI6NzAwMCB2b3Rlcg.-lZXYzPC9rLm4nB1sM92b3ft8zDSMeyZLRu9tzVmnPo";

  @ParameterizedTest
  @CsvSource({
    "false, '', '', n2, joined",
    "false, '', any, n2, joined",
    "false, secret, secret, n2, joined",
    "true, secret, secret, n2, joined",
    "true, old new, new, n2, joined",
    "true, old secret, " + PROOF_OF_N2 + ", n2, joined",
    "true, secret, " + PROOF_OF_N2 + ", n3, unauthenticated",
    "true, other, " + PROOF_OF_N2 + ", n2, unauthenticated",
    "false, secret, '', n2, unauthenticated",
    "false, secret, other, n2, unauthenticated",
    "true, secret, other, n2, unauthenticated",
    "true, '', '', n2, unauthenticated",
    "false, '', '', n 2, invalid_request"
  })
  void aNodeJoinsByTheRulesOfHttp(
      boolean hasAuth, String ours, String theirs, String name, String expected) {
    try (TestStore store =
        new TestStore(ScriptedLog::new, new Retention(10, 1 << 20), InstantSource.system())) {
      if (hasAuth) {
        store.access().createFirstAdmin();
      }
      ScriptedCluster cluster = new ScriptedCluster();
      AdmissionControl admission =
          new AdmissionControl(
              store.access(hasAuth).access(),
              RateLimiter.NONE,
              RealTime.SCHEDULER,
              SecurityGate.OPEN,
              LocalOnly.OFF,
              Fairness.withDefaults(RealTime.SCHEDULER));

      ClusterTokens tokens =
          new ClusterTokens(ours.isEmpty() ? List.of() : List.of(ours.split(" ", -1)));

      ChangeReply reply =
          new PeerJoins(cluster, admission, tokens)
              .join(new JoinRequest(name, "n2:7000"), theirs)
              .join();

      assertEquals(expected, reply instanceof ChangeReply.Refused no ? no.code() : "joined");
      assertEquals(
          expected.equals("joined") ? List.of("join n2 n2:7000") : List.of(),
          List.copyOf(cluster.requests));
    }
  }
}
