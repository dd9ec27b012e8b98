package io.raftkv.system.operations;

import static io.raftkv.system.operations.Features.pick;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.ShardAdmin;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows the manual's procedures on real nodes with real files, and makes mistakes. A seed picks
 * the {@link Features}, and then each {@link Step} with its {@link Mistake}, but not the timing.
 * {@link Checks} has the rules. See "Operators' procedures" in docs/hacking.md.
 */
final class OperationsIT {
  private static final int STEPS_OF_SEED = 6;

  /** A seed with all features on two nodes. It has six different steps, and kills no process. */
  private static final long SEED_OF_CI = 14_933;

  private final long minutes = Long.getLong("raftkv.operations.minutes", 0); // 0 for one whole seed

  /**
   * The run of CI leaves the {@link SickSteps} and {@link OversightSteps} to {@link SickSitesIT}.
   */
  private final boolean isRunOfCi = minutes == 0 && Long.getLong("raftkv.operations.seed") == null;

  private final long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
  private final List<Step> steps = named("raftkv.operations.steps", Step.class);
  private final List<Mistake> mistakes = named("raftkv.operations.mistakes", Mistake.class);
  private final Map<Step, Map<Mistake, Integer>> counts = new EnumMap<>(Step.class);
  private final List<String> findings = Collections.synchronizedList(new ArrayList<>());

  @Test
  @Timeout(value = 24, unit = TimeUnit.HOURS) // the run may be long; each wait in it has a deadline
  void proceduresNeverMakeThingsWorse() {

    long first =
        Long.getLong(
            "raftkv.operations.seed", minutes == 0 ? SEED_OF_CI : System.currentTimeMillis());

    AtomicLong next = new AtomicLong(first);
    Deployment.Action seeds =
        () -> {
          do {
            run(next.getAndIncrement());
          } while (System.nanoTime() < end);
        };
    Stream.generate(() -> Deployment.inBackground(seeds))
        .limit(minutes == 0 ? 1 : Integer.getInteger("raftkv.operations.parallel", 1))
        .toList()
        .forEach(CompletableFuture::join);
    System.out.printf("seeds %d to %d: %d findings%n", first, next.get() - 1, findings.size());
    counts.forEach((step, byMistake) -> System.out.printf("  %-18s %s%n", step, byMistake));
    Checks.require(findings.isEmpty(), String.join("\n", findings));
  }

  private static <E extends Enum<E>> List<E> named(String property, Class<E> type) {
    String names = System.getProperty(property, "");
    return names.isEmpty()
        ? List.of(type.getEnumConstants())
        : Stream.of(names.split(",", -1)).map(name -> Enum.valueOf(type, name.strip())).toList();
  }

  private void run(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    Features features = Features.draw(random);
    Path folder = Path.of("target", "operations", Long.toString(seed)).toAbsolutePath();
    ClusterNode.delete(folder);
    long logStart = Files.size(InProcessServer.LOG);
    long began = System.nanoTime();
    try (Deployment deployment = new Deployment(features, folder)) {
      try (AlarmWatch alarms = new AlarmWatch(deployment)) {
        takeSteps(deployment, alarms, random);
        System.out.printf(
            "seed %d passed in %d s: %s%n",
            seed, Duration.ofNanos(System.nanoTime() - began).toSeconds(), features);
      } catch (AssertionError | IOException | RuntimeException failure) {
        String finding = "seed " + seed + ": " + failure;
        findings.add(finding);
        String report =
            "FINDING with %s%n%s%n%s%n".formatted(finding, features, deployment.journal());
        System.out.println(report + "The files stay in " + folder);
        try (PrintStream file = new PrintStream(folder.resolve("report.txt").toFile(), UTF_8);
            InputStream log = Files.newInputStream(InProcessServer.LOG)) {
          file.println(report);
          failure.printStackTrace(file);
          file.println(deployment.processes().describe());
          log.skipNBytes(logStart);
          Files.copy(log, folder.resolve("servers.log"));
        }
        return;
      }
    }
    ClusterNode.delete(folder);
  }

  private void takeSteps(Deployment deployment, AlarmWatch alarms, SplittableRandom random)
      throws IOException {
    if (possibleSteps(deployment).isEmpty()) {
      return;
    }
    deployment.begin("set-up", random.split());
    setUp(deployment);
    for (int i = 0; i < STEPS_OF_SEED && !possibleSteps(deployment).isEmpty(); i++) {
      Step step = pick(random, possibleSteps(deployment));
      Mistake mistake = pick(random, possibleMistakes(deployment, step));
      deployment.begin(step + " with " + mistake, random.split());
      synchronized (counts) {
        counts
            .computeIfAbsent(step, _ -> new EnumMap<>(Mistake.class))
            .merge(mistake, 1, Integer::sum);
      }
      Instant past = useStore(deployment);
      step.take(deployment, mistake);
      deployment.checks().allNodes();
      alarms.check();
      if (step.keepsHistory(mistake)) {
        deployment.checks().history(past);
      }
      if (minutes > 0 && System.nanoTime() > end) {
        break;
      }
    }
    deployment.begin("the last check of the backup", random.split());
    deployment.checks().continuousBackup();
  }

  static void setUp(Deployment deployment) throws IOException {
    deployment.primary().start();
    deployment.clients().write();
    if (deployment.hasStandby()) {
      deployment.standby().launch();
      new SiteSteps(deployment, Mistake.NONE).follow();
    }
  }

  private List<Step> possibleSteps(Deployment deployment) {
    return steps.stream()
        .filter(step -> !isRunOfCi || step.compareTo(Step.WRONG_CLOCK) < 0)
        .filter(step -> !possibleMistakes(deployment, step).isEmpty())
        .toList();
  }

  private List<Mistake> possibleMistakes(Deployment deployment, Step step) {
    return mistakes.stream().filter(mistake -> step.isPossible(deployment, mistake)).toList();
  }

  /**
   * Does the everyday work between two steps, so that both snapshots and logs have data. Returns a
   * moment in that work.
   */
  static Instant useStore(Deployment deployment) throws IOException {
    Site primary = deployment.primary();
    if (deployment.features().shards() && primary.isCluster() && !primary.hasShards()) {
      new ShardAdmin(primary.leader()).split(Clients.SHARDED);
    }
    deployment.clients().write();
    Instant moment = Model.moment();
    deployment.clients().fillBlocks();
    for (ClusterNode node : deployment.running()) {
      if (deployment.random().nextBoolean()) {
        Site.call(node, "POST", "/admin/snapshot", "");
      }
    }
    deployment.clients().write();
    return moment;
  }
}
