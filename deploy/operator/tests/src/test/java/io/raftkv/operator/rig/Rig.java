package io.raftkv.operator.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A Kubernetes cluster for the tests of one class, which registers it as a static extension. The
 * logs stay in target/rig/CLASS/logs, and a failed test prints their ends. One process runs one rig
 * at a time.
 */
public final class Rig implements BeforeAllCallback, AfterTestExecutionCallback, AfterAllCallback {
  /** A tag of both images, and the chart's default. */
  public static final String VERSION = "2.0.0";

  /** Another tag of both images. */
  public static final String NEXT_VERSION = "2.0.1";

  /** The tag of the last release's server, which can be pulled after {@link #lastRelease}. */
  public static final String LAST_VERSION = "1.3.0";

  static final String LAST_COMMIT = "6272aeb25";

  /** The default storage class, whose volumes can grow. */
  public static final String GROWING_CLASS = "growing";

  /** A storage class whose volumes cannot grow. */
  public static final String FIXED_CLASS = "fixed";

  /** The time that a step may take on a busy machine. */
  public static final Duration TIMEOUT =
      Duration.ofSeconds(Long.getLong("raftkv.operator.patience", 240));

  /** The folder of the clone. */
  public static final Path ROOT = Path.of(System.getProperty("raftkv.root"));

  private static final Path CHART = ROOT.resolve("deploy/kubernetes/raftkv");

  /** The start of a container in the pod with this name. */
  public record Start(String pod, String image) {}

  private record Parts(Path folder, ControlPlane controlPlane, Machine machine, Faults faults) {}

  private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
  private final Thread removal = new Thread(this::closeAll);
  private final long begun = System.nanoTime();
  private @Nullable Parts parts;

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    Programs.require();
    Path folder =
        Path.of("target/rig", context.getRequiredTestClass().getSimpleName()).toAbsolutePath();
    Folders.delete(folder);
    Path logs = Files.createDirectories(folder.resolve("logs"));
    Runtime.getRuntime().addShutdownHook(removal);
    try {
      parts = start(folder, logs);
    } catch (IOException | RuntimeException | AssertionError e) {
      printEnds(logs);
      throw e;
    }
    step("the control plane runs");
  }

  private Parts start(Path folder, Path logs) throws IOException {
    Journal journal = new Journal(logs.resolve("journal.log"));
    Network network = closeLater(new Network());
    network.open();
    ControlPlane controlPlane =
        closeLater(new ControlPlane(network, folder.resolve("control-plane"), logs));
    controlPlane.start();
    KubernetesClient client = closeLater(controlPlane.connect());
    Cache cache = Cache.watch(client);
    Claims claims = new Claims(client, cache, folder.resolve("volumes"), journal);
    Services services = closeLater(new Services(cache, network, folder.resolve("dns")));
    Path pods = folder.resolve("pods");
    List<Start> starts = new CopyOnWriteArrayList<>();
    Machine machine =
        new Machine(client, cache, network, claims, services, pods, logs, journal, starts);
    Kubelet kubelet = closeLater(new Kubelet(machine));
    opened.push(new Loop("claims", journal, claims::reconcile)::stop);
    opened.push(new Loop("services", journal, services::reconcile)::stop);
    opened.push(new Loop("kubelet", journal, kubelet::reconcile)::stop);
    return new Parts(folder, controlPlane, machine, new Faults(controlPlane, kubelet, journal));
  }

  private <T extends AutoCloseable> T closeLater(T part) {
    opened.push(part);
    return part;
  }

  private Parts parts() {
    return Objects.requireNonNull(parts, "the rig has not started");
  }

  /** Returns a client with all rights. */
  public KubernetesClient client() {
    return parts().machine.client();
  }

  public Faults faults() {
    return parts().faults;
  }

  /** Returns the starts of all containers so far, in their order. */
  public List<Start> starts() {
    return List.copyOf(parts().machine.starts());
  }

  /** Notes the test's progress in the journal and on standard output. */
  public void step(String text) {
    parts().machine.journal().note("TEST", text);
    System.out.printf("%4d s: %s%n", Duration.ofNanos(System.nanoTime() - begun).toSeconds(), text);
  }

  /** Creates a namespace that admits only pods of the Pod Security Standard "restricted". */
  public void createNamespace(String name) {
    client()
        .resource(
            new NamespaceBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("pod-security.kubernetes.io/enforce", "restricted")
                .endMetadata()
                .build())
        .create();
    var account = client().serviceAccounts().inNamespace(name).withName("default");
    Await.until(TIMEOUT, "the default service account", () -> account.get() != null);
  }

  /** Installs or upgrades a release of the chart, with values in YAML. */
  public void installChart(String namespace, String release, String values) throws IOException {
    helm(values, "upgrade", "--install", release, CHART.toString(), "-n", namespace, "-f", "-");
  }

  /** Makes the last release's image available, and returns the folder of its chart. */
  public Path lastRelease() throws IOException {
    Images.pushLastRelease();
    Path chart = Files.createDirectories(parts().folder.resolve("last-chart"));
    shell(
        "git -c safe.directory='*' archive %s:deploy/kubernetes/raftkv | tar -x -C '%s'"
            .formatted(LAST_COMMIT, chart));
    return chart;
  }

  /** Runs Helm against this cluster, with this text as its input. */
  public void helm(String input, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("helm"));
    command.addAll(List.of(arguments));
    Programs.run(asUser(command), input);
  }

  /** Runs a script in the clone's folder against this cluster, and returns its output. */
  public String shell(String script) throws IOException {
    ProcessBuilder bash = asUser(List.of("bash", "-euo", "pipefail", "-c", script));
    return Programs.run(bash.directory(ROOT.toFile()), "");
  }

  private ProcessBuilder asUser(List<String> command) {
    ProcessBuilder program = Programs.builder(command);
    program.environment().put("KUBECONFIG", parts().controlPlane.kubeconfig().toString());
    program.environment().put("HOME", parts().folder.resolve("home").toString());
    return program;
  }

  /** Returns the pods of a namespace that have these labels, sorted by name. */
  public List<Pod> pods(String namespace, Map<String, String> labels) {
    return parts().machine.cache().pods().list().stream()
        .filter(pod -> pod.getMetadata().getNamespace().equals(namespace))
        .filter(pod -> pod.getMetadata().getLabels().entrySet().containsAll(labels.entrySet()))
        .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
        .toList();
  }

  /** Returns whether a Service sends new connections to the pod. */
  public static boolean isReady(Pod pod) {
    return !pod.isMarkedForDeletion() && Readiness.isPodReady(pod);
  }

  /** Returns the entries of a secret as text, or an empty map if the secret does not exist. */
  public Map<String, String> secret(String namespace, String name) {
    Secret secret = parts().machine.cache().secrets().getByKey(namespace + "/" + name);
    Map<String, String> entries = new TreeMap<>();
    if (secret != null) {
      secret
          .getData()
          .forEach(
              (key, value) ->
                  entries.put(key, new String(Base64.getDecoder().decode(value), UTF_8)));
    }
    return entries;
  }

  /** Returns the cluster IP of a Service, once the Service exists. */
  public String serviceAddress(String namespace, String name) {
    var services = parts().machine.cache().services();
    return Await.value(
            TIMEOUT, "the Service " + name, () -> services.getByKey(namespace + "/" + name))
        .getSpec()
        .getClusterIP();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) throws IOException {
    if (context.getExecutionException().isPresent()) {
      printEnds(parts().machine.logs());
    }
  }

  private static void printEnds(Path logs) throws IOException {
    for (Path log : Folders.list(logs)) {
      int lines = log.endsWith("journal.log") ? 80 : 10;
      System.out.println("--- the end of " + log + "\n" + Folders.end(log, lines, 300 * lines));
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Runtime.getRuntime().removeShutdownHook(removal);
    closeAll();
  }

  private void closeAll() {
    List<Exception> failures = new ArrayList<>();
    for (AutoCloseable part = opened.poll(); part != null; part = opened.poll()) {
      try {
        part.close();
      } catch (Exception e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw new IllegalStateException("could not remove: " + failures, failures.getFirst());
    }
  }
}
