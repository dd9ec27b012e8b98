package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.Certificates;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;

/**
 * The first five minutes of a store under Kubernetes. The steps follow a timetable, so both stores
 * do the same work in the same time. A step that is late delays the next; no step is cut short.
 */
final class KubernetesScenario {
  // The timetable, in seconds since the start of the nodes. A quick run ignores it.
  private static final int PROBES_AT = 100;
  private static final int WARM_AT = 160;
  private static final int ROLLING_RESTART_AT = 215;
  private static final int CRASH_AT = 260;
  private static final int END_AT = 300;

  private static final String REPLICA_SETS = "/apis/apps/v1/namespaces/default/replicasets";
  private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
  private static final int LARGE_BYTES = 900_000;

  /** The time since the start of the nodes, and their processor time so far. */
  record Mark(double seconds, double cpuSeconds) {}

  /** The effects of one step on the API server and its client. */
  record Impact(double slowestSeconds, double failures, double cacheLists) {}

  /** The figures of one store. */
  record Result(
      Mark serving,
      Mark podsCreated,
      Mark end,
      Usage warm,
      Impact withoutFaults,
      Impact leaderKilled,
      Impact rollingRestart,
      Impact allKilled) {
    /** Returns the substitute for a run that has failed. */
    static Result missing() {
      Mark mark = new Mark(Double.NaN, Double.NaN);
      Impact impact = new Impact(Double.NaN, Double.NaN, Double.NaN);
      return new Result(mark, mark, mark, Usage.MISSING, impact, impact, impact, impact);
    }
  }

  private final Servers servers;
  private final Kubernetes kubernetes;
  private final Prober prober;
  private final Effort effort;
  private final Duration pause;
  private final long beganNanos = System.nanoTime();
  private double countedFailures;
  private double countedLists;

  private KubernetesScenario(Servers servers, Kubernetes kubernetes, Prober prober, Effort effort) {
    this.servers = servers;
    this.kubernetes = kubernetes;
    this.prober = prober;
    this.effort = effort;
    pause = Duration.ofSeconds(effort.choose(5, 2));
  }

  /** Starts the servers, runs the scenario, and closes the servers. Keeps the logs. */
  static Result run(Servers servers, Certificates certificates, Effort effort)
      throws IOException, InterruptedException {
    try (servers;
        Kubernetes kubernetes = new Kubernetes(servers, certificates)) {
      Result result;
      try (Prober prober = new Prober(kubernetes)) {
        result = new KubernetesScenario(servers, kubernetes, prober, effort).steps();
      }
      servers.kill();
      return result;
    } finally {
      WorkFolder.keepLogs(servers.folder(), "kubernetes-" + servers.folder().getFileName());
    }
  }

  static int pods(Effort effort) {
    return effort.choose(1_000, 50);
  }

  static int largeUpdates(Effort effort) {
    return effort.choose(100, 5);
  }

  private Result steps() throws IOException, InterruptedException {
    servers.startCold();
    Mark serving = mark("the nodes serve");
    kubernetes.start();
    var _ = mark("Kubernetes serves");
    createPods();
    Mark podsCreated = mark("the pods are created");
    countedLists = kubernetes.cacheLists();
    waitUntil(PROBES_AT);
    prober.start();
    updateLargeObject();
    waitUntil(WARM_AT);
    Usage.Meter meter = Usage.start(servers);
    Thread.sleep(Duration.ofSeconds(effort.choose(30, 2)));
    Usage warm = meter.stop();
    Impact withoutFaults = impact();
    Impact leaderKilled = killLeader();
    Impact rollingRestart = restartEach();
    Impact allKilled = killAll();
    return new Result(
        serving,
        podsCreated,
        mark("the end"),
        warm,
        withoutFaults,
        leaderKilled,
        rollingRestart,
        allKilled);
  }

  private void createPods() throws IOException, InterruptedException {
    String replicaSet =
        """
        {"metadata": {"name": "web"},
         "spec": {"replicas": %d, "selector": {"matchLabels": {"app": "web"}},
          "template": {"metadata": {"labels": {"app": "web"}},
           "spec": {"containers": [{"name": "web", "image": "web"}]}}}}
        """
            .formatted(pods(effort));
    var _ = kubernetes.send("POST", REPLICA_SETS, replicaSet);
    kubernetes.await(REPLICA_SETS + "/web", "\"status\":{\"replicas\":" + pods(effort) + ",");
  }

  private void updateLargeObject() throws IOException, InterruptedException {
    var _ = mark("the large updates begin");
    var _ = kubernetes.send("POST", CONFIG_MAPS, "{\"metadata\":{\"name\":\"large\"}}");
    Random random = new Random(1);
    byte[] bytes = new byte[LARGE_BYTES];
    for (int update = 0; update < largeUpdates(effort); update++) {
      random.nextBytes(bytes);
      String json =
          "{\"metadata\":{\"name\":\"large\"},\"binaryData\":{\"data\":\"%s\"}}"
              .formatted(Base64.getEncoder().encodeToString(bytes));
      var _ = kubernetes.send("PUT", CONFIG_MAPS + "/large", json);
    }
    var _ = mark("the large updates are done");
  }

  private Impact killLeader() throws IOException, InterruptedException {
    int node = servers.crashLeader();
    var _ = mark("killed the leader, node " + (node + 1));
    Thread.sleep(pause);
    startAgain(node);
    waitUntil(ROLLING_RESTART_AT);
    return impact();
  }

  private Impact restartEach() throws IOException, InterruptedException {
    for (int node = 0; node < servers.count(); node++) {
      var _ = mark("stopping node " + (node + 1));
      servers.stop(node);
      startAgain(node);
    }
    waitUntil(CRASH_AT);
    return impact();
  }

  private void startAgain(int node) throws IOException, InterruptedException {
    var _ = mark("starting node " + (node + 1));
    servers.startAgain(node);
    var _ = mark("the nodes serve");
    Thread.sleep(pause);
  }

  private Impact killAll() throws IOException, InterruptedException {
    servers.crashAll();
    var _ = mark("killed all nodes");
    servers.startCold();
    var _ = mark("the nodes serve");
    // The watch caches reconnect after a backoff, and only then notice a gap in the history.
    Thread.sleep(pause.multipliedBy(3));
    waitUntil(END_AT);
    return impact();
  }

  /** Returns the impact since the last call. */
  private Impact impact() throws IOException, InterruptedException {
    kubernetes.checkAlive();
    double slowest = Usage.seconds(prober.takeSlowest());
    double lists = kubernetes.cacheLists() - countedLists;
    // The API server's metrics take long to collect. The probes that they delay belong to no step.
    var _ = prober.takeSlowest();
    Impact impact = new Impact(slowest, kubernetes.failures() - countedFailures, lists);
    countedFailures += impact.failures();
    countedLists += lists;
    kubernetes.log(impact.toString());
    return impact;
  }

  private Mark mark(String event) {
    Mark mark = new Mark(Usage.seconds(elapsed()), Usage.seconds(servers.cpu()));
    kubernetes.log(event + ": " + mark);
    return mark;
  }

  private void waitUntil(int second) throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(effort.choose(second, 0)).minus(elapsed()));
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - beganNanos);
  }
}
