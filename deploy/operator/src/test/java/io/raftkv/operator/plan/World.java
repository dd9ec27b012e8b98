package io.raftkv.operator.plan;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.api.Specs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of Kubernetes and RaftKV that carries out the planner's steps, and fails on a harmful
 * one.
 */
final class World {
  static final String BAD = "bad";

  final Map<String, Server> servers = new TreeMap<>();
  final Map<Integer, Raft> rafts = new TreeMap<>();
  final List<Step> taken = new ArrayList<>();
  ClusterSpec spec;
  OperatorState state = OperatorState.EMPTY;
  @Nullable Problem blocker;
  boolean keyUnusable;
  Instant now = Instant.EPOCH;
  private Instant jumpedTo = Instant.EPOCH;
  private Duration jump = Duration.ZERO;
  private final Random random;
  private @Nullable String checked;

  /** A node's pod and volume. */
  static final class Server {
    final int timeline;
    final String name;
    Node.Claim claim = Node.Claim.MISSING;
    @Nullable PodFingerprint fingerprint;
    Node.Phase phase = Node.Phase.ACTIVE;
    Node.RequestedAction requestedAction = Node.RequestedAction.NONE;
    boolean running;
    boolean hasData;
    boolean damaged;
    boolean machineLost;
    Problem.@Nullable Kind hindrance;
    boolean healthy;
    Instant since = Instant.EPOCH;

    Server(int timeline, String name) {
      this.timeline = timeline;
      this.name = name;
    }

    boolean votes() {
      return running && hasData;
    }
  }

  /** The members of one timeline, and the nodes of its shards. */
  static final class Raft {
    final Set<String> members = new TreeSet<>();
    final List<Set<String>> shards = new ArrayList<>();
    @Nullable String leader;
  }

  World(long seed, String fields) {
    random = new Random(seed);
    spec = Specs.cluster(fields);
  }

  static String name(int timeline, int ordinal) {
    return "t" + timeline + "-" + ordinal;
  }

  Server server(int timeline, int ordinal) {
    return servers.computeIfAbsent(name(timeline, ordinal), name -> new Server(timeline, name));
  }

  Server server(String name) {
    return Objects.requireNonNull(servers.get(name));
  }

  int servingNumber() {
    return state.serving() == null ? 0 : state.serving().number();
  }

  Raft raft(int timeline) {
    return rafts.computeIfAbsent(timeline, _ -> new Raft());
  }

  Raft serving() {
    return raft(servingNumber());
  }

  static PodFingerprint fingerprint(ClusterSpec of, Transport transport) {
    return new PodFingerprint(of.version(), PodFingerprint.mode(of, transport));
  }

  boolean isQuorum(Set<String> group, Predicate<Server> counts) {
    return 2 * group.stream().map(this::server).filter(counts).count() > group.size();
  }

  /** Lets two seconds pass, in which pods start and stop, nodes join, and shards are repaired. */
  void tick() {
    now = now.plusSeconds(2);
    servers.values().stream().filter(_ -> random.nextInt(3) > 0).forEach(this::advance);
    OperatorState.Timeline next = state.next();
    if (next != null
        && raft(next.number()).members.isEmpty()
        && IntStream.range(0, next.size()).allMatch(i -> server(next.number(), i).running)) {
      IntStream.range(0, next.size()).mapToObj(i -> server(next.number(), i)).forEach(this::admit);
    }
    rafts.values().forEach(this::elect);
    for (Server server : servers.values()) {
      if (server.running
          && !server.hasData
          && raft(server.timeline).leader != null
          && random.nextBoolean()) {
        admit(server);
      }
    }
    Raft raft = serving();
    for (Set<String> shard : raft.shards) {
      if (shard.size() < Math.min(3, raft.members.size())
          && isQuorum(shard, Server::votes)
          && random.nextInt(4) == 0) {
        raft.members.stream()
            .filter(name -> !shard.contains(name) && server(name).votes())
            .findFirst()
            .ifPresent(shard::add);
      }
    }
  }

  private void admit(Server server) {
    server.hasData = true;
    raft(server.timeline).members.add(server.name);
  }

  private void elect(Raft raft) {
    if (!isQuorum(raft.members, Server::votes)) {
      raft.leader = null;
    } else if (raft.leader == null || !server(raft.leader).votes()) {
      List<String> voters = raft.members.stream().filter(name -> server(name).votes()).toList();
      raft.leader = voters.get(random.nextInt(voters.size()));
    }
  }

  private void advance(Server server) {
    if (server.fingerprint == null) {
      if (server.claim == Node.Claim.DELETING) {
        server.claim = Node.Claim.MISSING;
        server.hasData = false;
        server.damaged = false;
        server.machineLost = false;
      }
    } else if (server.phase != Node.Phase.ACTIVE) {
      server.running = false;
      server.phase = Node.Phase.STUCK;
      server.fingerprint = server.machineLost ? server.fingerprint : null;
    } else if (server.claim == Node.Claim.PENDING) {
      server.claim = Node.Claim.BOUND;
    } else {
      boolean sound = !server.damaged && !server.machineLost && server.hindrance == null;
      server.running = sound && !server.fingerprint.revision().equals(BAD);
    }
  }

  PlannerInput input() {
    rafts.values().forEach(this::elect);
    Map<Integer, NodeSet> timelines = new HashMap<>();
    Stream.of(state.serving(), state.next())
        .filter(Objects::nonNull)
        .forEach(
            timeline ->
                timelines.put(timeline.number(), observe(timeline.number(), timeline.size())));
    state
        .retired()
        .forEach(retired -> timelines.put(retired.number(), observe(retired.number(), 7)));
    PlannerInput.Check check =
        checked == null
            ? null
            : new PlannerInput.Check(
                checked.equals(spec.restore().from()),
                false,
                checked.contains(BAD) ? null : checked,
                null);
    TlsSwitch.Stage next = TlsSwitch.next(spec, state, timelines);
    return new PlannerInput(
        next.spec(),
        fingerprint(next.spec(), next.transport()),
        blocker,
        state,
        timelines,
        check,
        now,
        this::elapsed);
  }

  /** Sets the wall clock forward, although no time passes. */
  void jumpClock(Duration forward) {
    now = now.plus(forward);
    jumpedTo = now;
    jump = forward;
  }

  private Duration elapsed(Instant since) {
    return Duration.between(since, now).minus(since.isBefore(jumpedTo) ? jump : Duration.ZERO);
  }

  private NodeSet observe(int timeline, int size) {
    Raft raft = raft(timeline);
    List<Node> nodes = new ArrayList<>();
    for (int ordinal = 0; ordinal < size; ordinal++) {
      Server server = server(timeline, ordinal);
      Problem.Kind kind = problem(server, raft);
      if (server.healthy != (kind == null)) {
        server.healthy = kind == null;
        server.since = now;
      }
      Node.Pod pod =
          server.fingerprint == null
              ? null
              : new Node.Pod(
                  server.fingerprint,
                  server.phase,
                  server.running,
                  server.since,
                  server.requestedAction);
      nodes.add(
          new Node(
              ordinal,
              server.name,
              server.claim,
              pod,
              raft.leader != null && raft.members.contains(server.name),
              kind == null ? null : kind.because(kind.reason())));
    }
    List<Shard> shards =
        raft.leader == null
            ? List.of()
            : raft.shards.stream()
                .map(
                    shard ->
                        new Shard(
                            1,
                            Set.copyOf(shard),
                            Set.copyOf(shard),
                            Math.max(
                                0,
                                Math.min(3, raft.members.size())
                                    - (int)
                                        shard.stream()
                                            .filter(name -> server(name).votes())
                                            .count()),
                            isQuorum(shard, Server::votes)))
                .toList();
    return new NodeSet(nodes, raft.leader, List.of(), shards, false, keyUnusable);
  }

  private static Problem.@Nullable Kind problem(Server server, Raft raft) {
    if (server.fingerprint == null) {
      return Problem.Kind.STARTING;
    } else if (server.machineLost || server.hindrance != null) {
      return server.machineLost ? Problem.Kind.UNREACHABLE : server.hindrance;
    } else if (server.phase != Node.Phase.ACTIVE) {
      return Problem.Kind.STOPPING;
    } else if (server.fingerprint.revision().equals(BAD)) {
      return Problem.Kind.IMAGE;
    } else if (server.damaged || (server.votes() && !raft.members.contains(server.name))) {
      return Problem.Kind.DAMAGED;
    }
    return server.votes() && raft.leader != null ? null : Problem.Kind.NOT_READY;
  }

  /** Plans one step, and carries it out. */
  Step step() {
    PlannerInput input = input();
    Step step = Planner.next(input);
    if (step.acts()) {
      taken.add(step);
    }
    switch (step.action()) {
      case Step.Idle _, Step.Wait _ -> {}
      case Step.Save(OperatorState saved) -> state = saved;
      case Step.Promote(int timeline, OperatorState saved) -> {
        assertTrue(
            raft(timeline).members.stream().allMatch(name -> server(name).votes())
                && raft(timeline).leader != null,
            "the new timeline must serve");
        state = saved;
      }
      case Step.CreateClaim(int timeline, int ordinal) ->
          server(timeline, ordinal).claim = Node.Claim.PENDING;
      case Step.CreatePod pod -> create(pod, input);
      case Step.DeletePods(List<String> names, boolean force) ->
          names.forEach(name -> stop(server(name), force));
      case Step.DeleteClaims(List<String> names) -> names.forEach(name -> discard(server(name)));
      case Step.RemoveMember(String name) -> remove(name);
      case Step.Transfer(String name) -> {
        assertTrue(server(name).healthy, "the heir must be healthy");
        serving().leader = name;
      }
      case Step.Drain(String name) ->
          serving().shards.stream()
              .filter(shard -> shard.contains(name))
              .findFirst()
              .ifPresent(shard -> move(shard, name));
      case Step.CreateCheck _ -> checked = spec.restore().from();
      case Step.DeleteCheck _ -> checked = null;
    }
    return step;
  }

  private void move(Set<String> shard, String from) {
    serving().members.stream()
        .filter(name -> !shard.contains(name))
        .findFirst()
        .ifPresent(
            to -> {
              shard.add(to);
              shard.remove(from);
            });
  }

  private void create(Step.CreatePod pod, PlannerInput input) {
    Server server = server(pod.timeline(), pod.ordinal());
    assertNull(server.fingerprint, "the pod exists");
    server.fingerprint =
        pod.proven() ? Objects.requireNonNull(state.proven()).shape() : input.fingerprint();
    server.phase = Node.Phase.ACTIVE;
    server.requestedAction = Node.RequestedAction.NONE;
    server.since = now;
    if (server.timeline == servingNumber()) {
      NewPodRules.check(this, server, input);
    }
  }

  private void stop(Server server, boolean force) {
    Raft raft = serving();
    if (raft.members.contains(server.name) && server.votes()) {
      assertTrue(
          raft.members.size() == 1 || !server.name.equals(raft.leader),
          "the leader must hand over first");
      assertTrue(
          !server.healthy || raft.members.stream().allMatch(name -> server(name).healthy),
          "another node is down");
      Stream.concat(Stream.of(raft.members), raft.shards.stream())
          .filter(group -> group.size() > 2 && group.contains(server.name))
          .forEach(
              group ->
                  assertTrue(
                      isQuorum(group, other -> other.votes() && !other.equals(server)),
                      "the stop costs a quorum"));
    }
    assertFalse(force && raft.members.contains(server.name), "a member's pod may still run");
    server.phase = Node.Phase.STOPPING;
    server.running = false;
    server.fingerprint = force ? null : server.fingerprint;
  }

  private void discard(Server server) {
    assertNull(server.fingerprint, "the pod still uses the claim");
    if (server.timeline == servingNumber()) {
      assertFalse(serving().members.contains(server.name), "a member keeps its data");
      assertNotNull(serving().leader, "without a quorum, the claim may have the only copy");
    } else {
      raft(server.timeline).members.clear();
    }
    server.claim = Node.Claim.DELETING;
  }

  private void remove(String name) {
    Raft raft = serving();
    assertNotEquals(raft.leader, name);
    raft.members.remove(name);
    assertTrue(isQuorum(raft.members, Server::votes), "the removal costs the quorum");
    for (Set<String> shard : raft.shards) {
      assertTrue(
          !shard.contains(name)
              || isQuorum(shard, other -> other.votes() && !other.name.equals(name)),
          "the removal costs a shard's quorum");
      shard.remove(name);
    }
  }

  /** Runs for an hour at most, or until the spec is reached. Returns the last step. */
  Step run() {
    Step step = step();
    for (int i = 0; i < 1800 && !(step.action() instanceof Step.Idle); i++) {
      tick();
      step = step();
    }
    return step;
  }

  /** Changes the spec, and runs. The list of steps then has only the new ones. */
  Step edit(String fields) {
    spec = Specs.cluster(fields);
    taken.clear();
    return run();
  }
}
