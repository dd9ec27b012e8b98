package io.raftkv.system.operations;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.random.RandomGenerator;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The sites, secrets and files of one seed, and the journal of what has happened to them. */
final class Deployment implements AutoCloseable {
  private static final Logger LOG = LogManager.getLogger(Deployment.class);

  private final Features features;
  private final ClusterProcesses processes;
  private final Model model = new Model();
  private final List<Site> sites = new CopyOnWriteArrayList<>(); // the primary first
  private final List<String> masterKeys = new ArrayList<>(); // the current one first
  private final List<String> journal = new ArrayList<>();
  private RandomGenerator random = new SplittableRandom(0);
  private String apiKey = "rftkv_of-the-admin-of-both-sites";
  private int paths;

  /** A part of a step. */
  @FunctionalInterface
  interface Action {
    void run() throws IOException;
  }

  Deployment(Features features, Path folder) throws IOException {
    this.features = features;
    processes = new ClusterProcesses(new Loopback(), folder);
    addMasterKey();
    sites.add(new Site(this, "east", features.members()));
    if (hasStandby()) {
      sites.add(new Site(this, "west", features.standbyMembers()));
    }
  }

  /** Begins a step. It has its own random numbers, so that its timing cannot affect later steps. */
  void begin(String step, RandomGenerator ofStep) {
    random = ofStep;
    journal.add(step);
    LOG.info("=== seed {}: {}", processes.folder().getFileName(), step);
  }

  /** Writes a detail of the step to the journal and to the servers' log. */
  void note(String text) {
    journal.add("    " + text.strip().replace(processes.folder() + "/", ""));
    LOG.info("=== seed {}: {}", processes.folder().getFileName(), journal.getLast());
  }

  String journal() {
    return String.join("\n", journal);
  }

  Features features() {
    return features;
  }

  ClusterProcesses processes() {
    return processes;
  }

  Model model() {
    return model;
  }

  RandomGenerator random() {
    return random;
  }

  Clients clients() {
    return new Clients(this);
  }

  Checks checks() {
    return new Checks(this);
  }

  Commands commands() {
    return new Commands(this);
  }

  List<Site> sites() {
    return List.copyOf(sites);
  }

  List<ClusterNode> running() {
    return sites.stream().flatMap(site -> site.running().stream()).toList();
  }

  Site primary() {
    return sites.getFirst();
  }

  boolean hasStandby() {
    return features.standby() != Features.Standby.NONE;
  }

  Site standby() {
    return sites.get(1);
  }

  void swapRoles() {
    Collections.reverse(sites);
  }

  ClusterNode newNode(String name) throws IOException {
    ClusterNode node = processes.add(name);
    node.inProcess(true);
    node.serveEtcd();
    useApiKey(apiKey);
    Files.createDirectories(node.folder());
    return node;
  }

  String apiKey() {
    return apiKey;
  }

  void useApiKey(String key) {
    apiKey = key;
    if (features.auth()) {
      processes.nodes().forEach(node -> node.identify("X-API-Key", key));
    }
  }

  /** Puts a new master key in front of the others, and returns it. */
  String addMasterKey() throws IOException {
    masterKeys.addFirst(clients().text(64));
    Files.move(Files.write(newPath("keys"), masterKeys), keyFile(), StandardCopyOption.ATOMIC_MOVE);
    return masterKeys.getFirst();
  }

  private Path keyFile() {
    return processes.folder().resolve("keys");
  }

  List<String> keyFlags() {
    return features.encryption() ? List.of("--encryption.key=file:" + keyFile()) : List.of();
  }

  Path newPath(String name) {
    return processes.folder().resolve(++paths + "-" + name);
  }

  /** Leaves an empty folder in the place of a folder, and returns the new place of its files. */
  Path moveAside(Path folder) throws IOException {
    Path aside = Files.move(folder, newPath(folder.toFile().getName()));
    Files.createDirectories(folder);
    return aside;
  }

  Path copyOf(Path path) throws IOException {
    Path copy = newPath(path.toFile().getName());
    Folders.copy(path, copy);
    return copy;
  }

  /** Runs an action while an empty folder hides the primary's backups. */
  void withHiddenTarget(Action action) throws IOException {
    Path target = primary().backups();
    Path mounted = moveAside(target);
    action.run();
    Files.move(target, newPath("mount-point"));
    Files.move(mounted, target);
  }

  /** Sends a request to a node, and kills the victim within some milliseconds. */
  void killDuring(ClusterNode node, String target, ClusterNode victim) throws IOException {
    CompletableFuture<?> request = inBackground(() -> node.client().post(target, ""));
    Await.pass(Duration.ofMillis(1L << random.nextInt(9)));
    note("kill " + victim + " during " + target + " at " + node);
    victim.kill();
    sites.forEach(Site::launch);
    var _ = request.handle((_, _) -> true).join();
  }

  static CompletableFuture<?> inBackground(Action action) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            action.run();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        Thread.ofPlatform().daemon()::start);
  }

  @Override
  public void close() throws IOException {
    processes.close();
  }
}
