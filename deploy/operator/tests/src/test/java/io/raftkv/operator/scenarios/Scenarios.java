package io.raftkv.operator.scenarios;

import io.raftkv.operator.rig.Await;
import io.raftkv.operator.rig.Rig;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The base class of the operator's scenarios, which gives each test a cluster in a namespace of its
 * own. One operator watches all namespaces.
 */
abstract class Scenarios {
  @RegisterExtension static final Rig RIG = new Rig();

  private static final AtomicInteger TESTS = new AtomicInteger();

  final Cluster cluster = new Cluster(RIG, "test" + TESTS.incrementAndGet());

  @BeforeAll
  static void installTheOperator() throws IOException {
    Operator.install(RIG);
  }

  @BeforeEach
  void createNamespace(TestInfo test) {
    RIG.step(test.getDisplayName() + " in " + cluster.namespace());
    RIG.createNamespace(cluster.namespace());
  }

  @AfterEach
  void deleteNamespace() {
    RIG.client().namespaces().withName(cluster.namespace()).delete();
    Await.until(Rig.TIMEOUT, "the end of all pods", () -> cluster.pods().isEmpty());
  }
}
