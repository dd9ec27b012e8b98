package io.raftkv.system.operations;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks during all steps that nothing fails in silence. If a node's writes or linearizable reads,
 * or the primary's backup, stand still for {@link #STANDSTILL}, a node of that site must have an
 * alarm. Its requests change no key.
 */
final class AlarmWatch implements AutoCloseable {
  /** The promised 15 seconds, and the time until both the node and this class have looked. */
  private static final Duration STANDSTILL = Duration.ofSeconds(15 + 3);

  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** The time in which alarms end after a step. A node that was slow avoids leading for as long. */
  private static final Duration CALMING = Duration.ofSeconds(90);

  private final Deployment deployment;
  private final Map<String, Long> stillSince = new HashMap<>();
  private final AtomicReference<@Nullable String> finding = new AtomicReference<>();
  private final CompletableFuture<?> watcher;
  private volatile boolean isClosed;
  private String lastBackup = "";

  AlarmWatch(Deployment deployment) {
    this.deployment = deployment;
    watcher =
        Deployment.inBackground(
            () -> {
              while (!isClosed) {
                look();
                Await.pass(PATIENCE);
              }
            });
  }

  private void look() {
    Map<String, Site> still = new HashMap<>();
    for (Site site : deployment.sites()) {
      boolean takesWrites = false;
      for (ClusterNode node : site.running()) {
        boolean serves =
            Clients.PREFIXES.stream()
                .allMatch(
                    prefix -> responds(node, "DELETE", prefix) && responds(node, "GET", prefix));
        // A node that does not listen has no alarm, and its supervisor or the others notice it.
        if (!serves && alarmsOf(node) != null) {
          still.put("the requests at " + node, site);
        }
        takesWrites |= serves;
      }
      if (takesWrites && site.equals(deployment.primary()) && !hasBackupAdvanced(site)) {
        still.put("the changes of the backup", site);
      }
    }
    stillSince.keySet().retainAll(still.keySet());
    still.forEach(
        (what, site) -> {
          long nanos = System.nanoTime() - stillSince.computeIfAbsent(what, _ -> System.nanoTime());
          if (site.running().stream()
              .map(AlarmWatch::alarmsOf)
              .anyMatch(codes -> codes != null && !codes.isEmpty())) {
            stillSince.remove(what); // the standstill may outlast its alarm by a moment
          } else if (nanos > STANDSTILL.toNanos()) {
            finding.compareAndSet(
                null, what + " stand still, and no node has an alarm: " + readiness(site));
          }
        });
  }

  private static boolean responds(ClusterNode node, String method, String prefix) {
    try {
      NodeResponse response =
          node.client().within(PATIENCE).call(method, "/keys/" + prefix + "never-written", "");
      return response.status() < 500 || response.body().contains("\"code\":\"standby\"");
    } catch (IOException silent) {
      return false;
    }
  }

  private boolean hasBackupAdvanced(Site site) {
    String before = lastBackup;
    try (Stream<Path> files = Files.walk(site.backups())) {
      lastBackup =
          files
              .map(Path::toString)
              .filter(name -> name.endsWith(".chg"))
              .sorted()
              .toList()
              .toString();
    } catch (IOException | UncheckedIOException removedMeanwhile) {
      return true;
    }
    return !lastBackup.equals(before);
  }

  /** Returns the codes of the node's alarms; null if it does not respond. */
  private static @Nullable String alarmsOf(ClusterNode node) {
    try {
      Matcher codes =
          Pattern.compile("\"alarms\":\\[(.*?)]")
              .matcher(node.client().within(PATIENCE).get("/").body());
      return codes.find() ? codes.group(1) : "";
    } catch (IOException silent) {
      return null;
    }
  }

  private static List<String> readiness(Site site) {
    List<String> lines = new ArrayList<>();
    for (ClusterNode node : site.running()) {
      try {
        lines.add(node + ": " + node.client().within(PATIENCE).get("/ready").body());
      } catch (IOException e) {
        lines.add(node + ": " + e);
      }
    }
    return lines;
  }

  /** Checks, after a step, that nothing has stood still in silence, and that the alarms end. */
  void check() {
    String found = finding.get();
    Checks.require(found == null, String.valueOf(found));
    Checks.require(!watcher.isCompletedExceptionally(), "the watch has failed");
    // These two report what has happened, and so outlast it.
    String journal = deployment.journal();
    String lasting =
        (journal.contains(Step.COPY_DIRECTORY.name()) ? "member_duplicated" : "none")
            + (journal.matches("(?s).*(OLD_FOLDER|HALF_COPY).*") ? "|writes_lost" : "");
    for (ClusterNode node : deployment.running()) {
      Await.value(
          CALMING,
          "no alarm at " + node,
          () -> {
            String codes = alarmsOf(node);
            if (codes == null || !codes.matches("(\"(" + lasting + ")\",?)*")) {
              throw new IOException(node.client().get("/cluster/leadership").body());
            }
            return codes;
          });
    }
  }

  @Override
  public void close() {
    isClosed = true;
    var _ = watcher.handle((_, _) -> true).join();
  }
}
