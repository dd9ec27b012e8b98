package io.raftkv.system.swap;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.Shell;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** The life and the end of one etcd cluster, as a seed draws them. For one thread. */
final class EtcdLife implements AutoCloseable {

  private enum Step {
    AUTH,
    LEARNER,
    PROMOTED_LEARNER,
    REPLACED_MEMBER,
    RESTORE,
    KILLED_MEMBER
  }

  final List<SwappedMember> members = new ArrayList<>();
  final Workload workload = new Workload();

  /** The steps so far, for the report. */
  final List<String> story = new ArrayList<>();

  private final Path etcd;
  private final Path folder;
  private final Random random;
  private final HttpClient http = NodeClient.connections();
  private final List<SwappedMember> created = new ArrayList<>();
  private final List<String> commonFlags;

  EtcdLife(Path etcd, Path folder, Random random) {
    this.etcd = etcd;
    this.folder = folder;
    this.random = random;
    commonFlags =
        List.of(
            "--snapshot-count=" + (random.nextBoolean() ? 10_000 : 20 + random.nextInt(100)),
            // With a long interval, a killed member's database lacks many entries.
            "--backend-batch-interval=" + (random.nextBoolean() ? "100ms" : "10m"),
            "--bcrypt-cost=4",
            "--strict-reconfig-check=false");
  }

  List<SwappedMember> voters() {
    return members.stream().filter(one -> !one.isLearner).toList();
  }

  private SwappedMember anyVoter() {
    List<SwappedMember> running = voters().stream().filter(SwappedMember::isRunning).toList();
    return running.get(random.nextInt(running.size()));
  }

  /** Creates the cluster, and takes it through some steps with writes between them. */
  void live() throws IOException {
    for (int left = List.of(1, 1, 2, 3, 3, 3, 3, 5).get(random.nextInt(8)); left > 0; left--) {
      members.add(create());
    }
    story.add(members.size() + " voters " + commonFlags.subList(0, 2));
    for (SwappedMember member : members) {
      startAsNew(member, "new");
    }
    for (int left = random.nextInt(4); left > 0; left--) {
      write();
      Step step = Step.values()[random.nextInt(Step.values().length)];
      story.add(step.name());
      switch (step) {
        case AUTH -> workload.enableAuth(anyVoter());
        case LEARNER -> addLearner(false);
        case PROMOTED_LEARNER -> addLearner(true);
        case REPLACED_MEMBER -> replaceMember();
        case RESTORE -> restore();
        case KILLED_MEMBER -> killAndRestart(anyVoter());
      }
    }
    write();
  }

  private SwappedMember create() {
    created.add(new SwappedMember("m" + (created.size() + 1), folder));
    return created.getLast();
  }

  private String initialCluster() {
    return members.stream()
        .map(one -> one.name + "=" + one.peerUrl)
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  private void startAsNew(SwappedMember member, String state) throws IOException {
    member.flags.clear();
    member.flags.addAll(commonFlags);
    member.flags.addAll(List.of(initialCluster(), "--initial-cluster-state=" + state));
    member.start(List.of(etcd.toString()), member.data());
  }

  private void write() {
    voters().forEach(one -> one.must("maintenance/status", Map.of()));
    var _ = anyVoter().must("kv/put", Map.of("key", SwappedMember.coded("ready")));
    for (int left = random.nextInt(60); left > 0; left--) {
      workload.send(anyVoter(), new Random(random.nextLong())); // a refusal shifts no later step
    }
  }

  private void addLearner(boolean promotes) throws IOException {
    SwappedMember learner = members.stream().filter(one -> one.isLearner).findAny().orElse(null);
    if (learner == null && members.size() < 5) { // etcd allows one learner
      learner = add(true);
    }
    if (learner != null && promotes) {
      String id = idOf(learner);
      Await.until(
          SwappedMember.TIMEOUT,
          "a promotion",
          () -> {
            SwappedMember at = firstVoter();
            return !listed(at, id).path("isLearner").asBoolean()
                || at.call("root", "cluster/member/promote", Map.of("ID", id)) != null;
          });
      learner.isLearner = false;
    }
  }

  private SwappedMember add(boolean asLearner) throws IOException {
    SwappedMember added = create();
    Workload.once(
        anyVoter(),
        "cluster/member/add",
        Map.of("peerURLs", List.of(added.peerUrl), "isLearner", asLearner));
    added.isLearner = asLearner;
    // The new member takes its list from the first member that answers.
    members.forEach(one -> Await.until(SwappedMember.TIMEOUT, "a list", () -> lists(one, added)));
    members.add(added);
    startAsNew(added, "existing");
    if (asLearner) { // from 3.6 on, the status needs a login, which a learner refuses
      Await.until(
          SwappedMember.TIMEOUT,
          "a learner's start",
          () -> listed(firstVoter(), added.peerUrl).has("name"));
    } else {
      var _ = added.must("maintenance/status", Map.of());
    }
    return added;
  }

  private boolean lists(SwappedMember at, SwappedMember other) throws IOException {
    return new NodeClient(http, URI.create(at.peerUrl))
        .get("/members")
        .body()
        .contains(other.peerUrl + '"');
  }

  private static JsonNode listed(SwappedMember at, String text) {
    for (JsonNode member : at.must("cluster/member/list", Map.of()).path("members")) {
      if (member.toString().contains('"' + text + '"')) {
        return member;
      }
    }
    throw new AssertionError(at.name + " does not list " + text);
  }

  private String idOf(SwappedMember member) {
    return listed(firstVoter(), member.peerUrl).path("ID").asText();
  }

  private SwappedMember firstVoter() {
    return voters().stream().filter(SwappedMember::isRunning).findFirst().orElseThrow();
  }

  private void replaceMember() throws IOException {
    if (voters().size() < 3) {
      var _ = add(false);
      return;
    }
    SwappedMember old = anyVoter();
    String id = idOf(old);
    old.signal(true);
    old.awaitEnd();
    members.remove(old);
    Workload.once(anyVoter(), "cluster/member/remove", Map.of("ID", id));
    var _ = add(false);
  }

  private void killAndRestart(SwappedMember member) throws IOException {
    member.signal(true);
    member.awaitEnd();
    member.start(List.of(etcd.toString()), member.data());
  }

  private void restore() throws IOException {
    String snapshot = folder.resolve("snapshot.db").toString();
    SwappedMember source = anyVoter();
    var _ = source.must("kv/range", Map.of("key", SwappedMember.coded("ready"))); // it has all now
    Shell.expect(
        "env",
        workload.hasAuth() ? "ETCDCTL_USER=root:root" : "ETCDCTL_DEBUG=false",
        etcd + "ctl",
        "--endpoints=" + source.clientUrl,
        "snapshot",
        "save",
        snapshot);
    members.forEach(one -> one.signal(true));
    members.forEach(SwappedMember::awaitEnd);
    members.removeIf(one -> one.isLearner);
    for (SwappedMember member : members) {
      Shell.expect("rm", "-r", member.data().toString());
      Shell.expect(
          etcd + (Files.exists(Path.of(etcd + "utl")) ? "utl" : "ctl"),
          "snapshot",
          "restore",
          snapshot,
          "--name=" + member.name,
          "--data-dir=" + member.data(),
          "--initial-advertise-peer-urls=" + member.peerUrl,
          initialCluster());
      startAsNew(member, "new");
    }
  }

  /** Stops the members in any order and way, while clients write. */
  void end() throws InterruptedException {
    List<SwappedMember> voters = voters();
    AtomicBoolean isOver = new AtomicBoolean();
    List<Thread> clients = new ArrayList<>();
    for (SwappedMember at : List.of(anyVoter(), anyVoter(), voters.getFirst(), voters.getLast())) {
      Random own = new Random(random.nextLong());
      clients.add(
          Thread.ofVirtual()
              .start(
                  () -> {
                    while (!isOver.get() && at.isRunning()) {
                      workload.send(at, own);
                      Await.pass(Duration.ofMillis(5));
                    }
                  }));
    }
    List<SwappedMember> order = new ArrayList<>(members);
    Collections.shuffle(order, random);
    boolean isAtOnce = random.nextInt(3) == 0;
    Await.pass(Duration.ofMillis(random.nextInt(500)));
    for (SwappedMember member : order) {
      boolean kills = random.nextInt(3) > 0;
      story.add((kills ? "kill " : "stop ") + member.name);
      member.signal(kills);
      Await.pass(Duration.ofMillis(isAtOnce ? 0 : random.nextInt(1_200)));
    }
    members.forEach(SwappedMember::awaitEnd);
    isOver.set(true);
    for (Thread client : clients) {
      client.join();
    }
  }

  @Override
  public void close() throws IOException {
    http.shutdownNow();
    for (SwappedMember member : created) {
      member.close();
    }
  }
}
