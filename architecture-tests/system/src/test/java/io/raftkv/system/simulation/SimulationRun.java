package io.raftkv.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.domain.history.HistoryCursor;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.system.harness.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The run of one seed: a new cluster goes through rounds of faults, and must make progress after
 * each. The seed decides the faults; their effect also depends on the machine.
 */
final class SimulationRun implements AutoCloseable {
  private static final int ROUNDS = 4;
  private static final int FAULTS_IN_ROUND = 7;
  private static final int PAUSE_MILLIS_MAX = 200;

  /** More entries than a log keeps for its followers. */
  private static final int ENTRIES_TO_PURGE = 1_100;

  /** The time for progress. It usually takes less than a second. */
  private static final Duration DEADLINE = Duration.ofSeconds(45);

  /** The time for several attempts to hand over, each of which doubles the wait. */
  private static final Duration HANDOVER_DEADLINE = Duration.ofMinutes(3);

  /** The changes of the members in a run, one in each round after the first. */
  private static final List<List<Event>> PLANS =
      List.of(
          List.of(),
          List.of(Event.LEARNER_ADDED, Event.LEARNER_PROMOTED, Event.LEADER_REMOVED),
          List.of(Event.VOTER_ADDED, Event.MEMBER_REMOVED),
          List.of(Event.LEARNER_ADDED, Event.MEMBER_REMOVED),
          List.of(Event.VOTER_ADDED, Event.LEADER_REMOVED));

  private final Random random;
  private final Queue<Event> plan;
  private final boolean needsSnapshots;
  private final boolean awaitsHandover;
  private final Trace trace;
  private final WriteHistory history;
  private final List<SimulatedNode> nodes = new ArrayList<>(); // that take part now
  private final SimulatedNode newcomer;
  private final Set<String> initialMembers;
  private final RaftRules rules;
  private final RatisHooks hooks;
  private final SimulatedNetwork network;
  private final Nemesis nemesis;
  private final Writers writers;
  private List<SimulatedNode> present = nodes; // all that do not stay down in this round
  private Set<String> voters;
  private @Nullable MemberChange change;

  SimulationRun(long seed, Path folder, Map<Event, Integer> events) throws IOException {
    random = new Random(seed);
    Random shared = new Random(random.nextLong()); // other threads must not change the faults
    needsSnapshots = seed % 1000 >= 750; // no fixed seed: such a run takes long
    awaitsHandover = seed % 4 == 2; // that takes ten seconds
    trace = new Trace(events);
    history = new WriteHistory(trace);
    for (int i = 1; i <= (seed % 3 == 0 ? 5 : 3); i++) {
      nodes.add(new SimulatedNode("n" + i, folder.resolve("n" + i), trace, history, shared));
    }
    nodes.forEach(
        node ->
            node.prefer(shared.nextBoolean() ? LeaderPreference.AVOID : LeaderPreference.NEUTRAL));
    plan = new ArrayDeque<>(PLANS.get(Math.floorMod(seed, PLANS.size())));
    newcomer = new SimulatedNode("n9", folder.resolve("n9"), trace, history, shared);
    initialMembers = nodes.stream().map(SimulatedNode::name).collect(Collectors.toSet());
    voters = initialMembers;
    List<SimulatedNode> all = Stream.concat(nodes.stream(), Stream.of(newcomer)).toList();
    rules = new RaftRules(all, trace);
    rules.allowCommits(voters, Long.MAX_VALUE);
    network = new SimulatedNetwork(all, rules, trace, shared);
    hooks = new RatisHooks(all, rules);
    nemesis = new Nemesis(nodes, network, trace, random);
    writers = new Writers(all, history, shared);
  }

  void run() throws IOException {
    await("all nodes run", () -> running().size() == nodes.size());
    for (int round = 0; round < ROUNDS; round++) {
      if (needsSnapshots && round % 2 == 1) {
        leaveMinorityBehind();
      }
      Event planned = round == 0 ? null : plan.poll();
      if (round == 1 && planned != null) {
        nodes.add(newcomer);
      }
      // Ratis counts no vote of a node with an empty log, so all take part in the first round.
      keepDown(round > 0 && random.nextInt(3) == 0 ? initialMembers.size() / 2 : 0);
      causeFaults(planned);
      writers.stop();
      nemesis.heal();
      // A further write would hide a leader that has stopped sending its last entries.
      await("all entries are committed and applied", this::isSettled);
      awaitWrite();
      if (planned != null) {
        endChange(planned);
      }
      if (present.size() < nodes.size()) {
        trace.count(Event.PROGRESS_WITH_MINORITY_DOWN);
      }
    }
    keepDown(0);
    if (awaitsHandover) {
      awaitHandover();
    } else if (voters.size() >= 3) {
      hangLeadersDisk();
    }
    await("all nodes have all writes", this::isSettled);
    running().forEach(node -> readAllValues(node.state()));
    await(
        "the histories are read between writes",
        () -> running().stream().allMatch(node -> readsHistoryUndisturbed(node.state())));
  }

  /** The last write of a stopped client may arrive during the read, and then moves the floor. */
  private static boolean readsHistoryUndisturbed(StateMachine state) {
    long published = state.view().revision();
    try {
      readHistory(state);
      return true;
    } catch (AssertionError e) {
      if (state.history().end().revision() <= published) {
        throw e;
      }
      return false;
    }
  }

  /** Each revision has created one key. */
  private static void readHistory(StateMachine state) {
    long revision = state.history().floor();
    assertEquals(revision, state.past().count(KeyRange.ALL, revision));
    HistoryCursor cursor = state.past().reader().cursorAfter(revision);
    for (HistoryRecord next = cursor.next(); next != null; next = cursor.next()) {
      assertEquals(++revision, next.changes().revision());
      KeyChange change = next.changes().changes().getFirst();
      assertEquals(change.key().asReadOnlyBuffer(), change.now().value().asReadOnlyBuffer());
    }
    assertEquals(state.view().revision(), revision);
  }

  /** Lets a follower prefer the leadership after further faults, while clients write. */
  private void awaitHandover() throws IOException {
    causeFaults(null);
    nemesis.heal();
    awaitWrite();
    SimulatedNode preferring =
        nodes.stream().filter(node -> !node.leads()).findFirst().orElseThrow();
    preferring.prefer(LeaderPreference.PREFER);
    await(preferring + " leads, as it prefers", HANDOVER_DEADLINE, preferring::leads);
    trace.count(Event.PREFERRING_NODE_LED);
    writers.stop();
  }

  /** The leader's heartbeats go on, so no timeout replaces it. */
  private void hangLeadersDisk() {
    await("all nodes have all writes", this::isSettled);
    for (SimulatedNode leader : nodes.stream().filter(SimulatedNode::leads).toList()) {
      trace.add("the disk of " + leader + " hangs");
      leader.disk().syncs().begin(DEADLINE.multipliedBy(3));
      writers.start(2, Duration.ofMillis(200));
      await(
          "another node leads",
          () -> nodes.stream().anyMatch(node -> !node.equals(leader) && node.leads()));
      int committed = history.committedEntries();
      await("writes succeed again", () -> history.committedEntries() > committed + 10);
      trace.count(Event.LEADER_WITH_HUNG_DISK_REPLACED);
      leader.disk().syncs().end();
      writers.stop();
    }
  }

  /** Equal hashes prove nothing about value files, since a start reads none of them. */
  private static void readAllValues(StateMachine state) {
    state
        .keySpace()
        .scan(
            KeyRange.ALL,
            state.view().revision(),
            false,
            entry -> {
              assertEquals(
                  entry.key().asReadOnlyBuffer(), entry.versioned().value().asReadOnlyBuffer());
              return true;
            });
  }

  private void awaitWrite() {
    await(
        "a write succeeds",
        () -> writers.write().completeOnTimeout(false, 1, TimeUnit.SECONDS).join());
  }

  /** Makes the majority purge entries that the other nodes lack. */
  private void leaveMinorityBehind() throws IOException {
    keepDown(initialMembers.size() / 2);
    awaitWrite();
    nemesis.cause(Fault.CUT_POWER_OF_ALL); // a new term closes the open segment
    awaitWrite();
    int enough = history.committedEntries() + ENTRIES_TO_PURGE;
    writers.start(20, Duration.ofMillis(50));
    await("many writes succeed", () -> history.committedEntries() >= enough);
    writers.stop();
    for (int i = 0; i < 2; i++) { // a log is purged up to the older snapshot
      awaitWrite();
      running().forEach(node -> node.group().snapshot().join());
    }
  }

  private void keepDown(int count) throws IOException {
    List<SimulatedNode> shuffled = new ArrayList<>(nodes);
    Collections.shuffle(shuffled, random);
    shuffled.sort(Comparator.comparing(newcomer::equals)); // its join and promotion need it
    present = shuffled.subList(count, nodes.size());
    for (SimulatedNode node : shuffled.subList(0, count)) {
      trace.add(node + " stays down");
      node.cutPower();
    }
  }

  /** Causes a few kinds of faults. Some rare events need a round without the other kinds. */
  private void causeFaults(@Nullable Event planned) throws IOException {
    List<Fault> kinds = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(kinds, random);
    kinds = kinds.subList(0, random.nextInt(2, 7));
    if (random.nextBoolean()) {
      writers.start(1, DEADLINE);
    } else {
      writers.start(random.nextInt(1, 6), Duration.ofMillis(random.nextInt(5, 50)));
    }
    int changeAt = random.nextInt(FAULTS_IN_ROUND / 2);
    for (int i = 0; i < FAULTS_IN_ROUND; i++) {
      if (planned != null && i == changeAt) {
        beginChange(planned);
      }
      nemesis.cause(kinds.get(random.nextInt(kinds.size())));
      Await.pass(Duration.ofMillis(random.nextInt(PAUSE_MILLIS_MAX)));
      supervise();
    }
  }

  private void beginChange(Event kind) {
    SimulatedNode subject = newcomer;
    if (kind == Event.LEADER_REMOVED) {
      List<SimulatedNode> leaders = new ArrayList<>();
      await(
          "a node leads",
          () -> leaders.addAll(present.stream().filter(SimulatedNode::leads).toList()));
      subject = leaders.getFirst();
    } else if (kind == Event.MEMBER_REMOVED && voters.contains(newcomer.name())) {
      subject = nodes.get(random.nextInt(nodes.size()));
    }
    String address = Objects.requireNonNull(network.addresses().get(subject.name()));
    change = new MemberChange(kind, subject, address, voters);
    rules.allowCommits(change.voters(), Long.MAX_VALUE);
    trace.add("the change " + change + " begins");
    supervise();
  }

  /** Stops a removed node, which has run and restarted like the others until now. */
  private void endChange(Event kind) throws IOException {
    rules.allowCommits(voters, views().mapToLong(Leadership::lastLogIndex).max().orElseThrow());
    voters = Objects.requireNonNull(change).voters();
    rules.allowCommits(voters, Long.MAX_VALUE);
    change = null;
    trace.count(kind);
    for (SimulatedNode node : nodes.stream().filter(SimulatedNode::isLeaving).toList()) {
      node.awaitStartOrStop();
      node.cutPower();
      node.awaitStartOrStop();
      nodes.remove(node);
    }
    present = staying();
  }

  /**
   * Starts the nodes that are down, repeats the request for a change, and ends the run if a rule
   * was broken.
   */
  private void supervise() {
    for (SimulatedNode node : present) {
      SimulatedNode.Running running = node.running();
      String trouble = running == null ? null : running.group().participation().trouble();
      if (trouble != null) {
        node.noteTrouble("has stopped serving: " + trouble);
      } else if (running != null && change != null && node.leads()) {
        change.request(running.group().cluster());
      }
    }
    trace.assertNoFailure();
    present.forEach(node -> node.startIfDown(network.addresses(), initialMembers));
  }

  private List<SimulatedNode> staying() {
    return present.stream().filter(node -> !node.isLeaving()).toList();
  }

  private List<SimulatedNode.Running> running() {
    return staying().stream().map(SimulatedNode::running).filter(Objects::nonNull).toList();
  }

  private Stream<Leadership> views() {
    return running().stream().map(node -> node.group().cluster().leadership());
  }

  /**
   * Returns whether all nodes have applied the leader's whole log, with every committed write and
   * the change of the members.
   */
  private boolean isSettled() {
    List<SimulatedNode.Running> running = running();
    Leadership leader = views().filter(Leadership::isLeader).findFirst().orElse(null);
    return running.size() == staying().size()
        && running.stream()
            .allMatch(node -> change == null || change.isKnownTo(node.group().cluster()))
        && leader != null
        && views().allMatch(view -> view.appliedIndex() == leader.lastLogIndex())
        && running.stream()
            .allMatch(node -> node.state().view().keys() == history.committedWrites())
        && running.stream().map(node -> node.state().view().hash()).distinct().count() == 1;
  }

  private void await(String progress, BooleanSupplier condition) {
    await(progress, DEADLINE, condition);
  }

  private void await(String progress, Duration deadline, BooleanSupplier condition) {
    long end = System.nanoTime() + deadline.toNanos();
    for (supervise(); !condition.getAsBoolean(); supervise()) {
      if (System.nanoTime() - end > 0) {
        views().forEach(view -> trace.add(describe(view)));
        if (running().size() < staying().size()) { // a start or a stop hangs
          Thread.getAllStackTraces()
              .forEach((thread, calls) -> trace.add(thread.getName() + " " + List.of(calls)));
        }
        trace.fail("no progress: waited in vain until " + progress);
      }
      Await.pass(Duration.ofMillis(5));
    }
  }

  private static String describe(Leadership view) {
    return (view.nodeId() + " is " + view.role() + " in term " + view.term())
        + (": last entry " + view.lastLogIndex() + " of term " + view.lastLogTerm())
        + (", committed " + view.commitIndex() + ", applied " + view.appliedIndex());
  }

  @Override
  public void close() throws IOException {
    try (hooks) {
      nemesis.heal();
      network.close();
      writers.stop();
      for (SimulatedNode node : nodes) {
        node.awaitStartOrStop();
        node.cutPower();
      }
      nodes.forEach(SimulatedNode::awaitStartOrStop);
    }
    trace.assertNoFailure();
  }
}
