package io.raftkv.system.raft;

import static io.raftkv.system.raft.TwoHolders.AWAY;
import static io.raftkv.system.raft.TwoHolders.LEADER;
import static io.raftkv.system.raft.TwoHolders.MEMBER;
import static io.raftkv.system.raft.TwoHolders.REVISION;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.system.harness.FileDamage;
import io.raftkv.system.harness.RaftFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages each file of a member, and pairs of files, while only that member and the stopped leader
 * have a write. The member starts beside the node that lacks the write, and the leader returns
 * last. {@code -Draftkv.pairs=N} sets the number of pairs, which a seed draws.
 */
@Execution(ExecutionMode.CONCURRENT) // each part has its own nodes, and mostly waits
final class DamagedFilesTest {
  private static final int PARTS = 4;
  private static final long SEED = Long.getLong("raftkv.seed", 1);

  private enum Outcome {
    REFUSED,
    KEPT,
    REPORTED
  }

  private record Damage(Path file, FileDamage kind) {
    @Override
    public String toString() {
      return kind + " " + file.getFileName();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void noWriteIsLostSilently(int part, @TempDir Path folder) throws IOException {
    Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    List<Executable> trials = new ArrayList<>();
    try (TwoHolders cluster = new TwoHolders(folder)) {
      cluster.create();
      cluster.nodes.heartbeatTimeout(Duration.ofMillis(200));
      List<List<Damage>> cases = cases(cluster.files(MEMBER).keySet());
      for (int i = part; i < cases.size(); i += PARTS) {
        List<Damage> damages = cases.get(i);
        Random random = new Random(SEED + i);
        trials.add(
            () ->
                outcomes.merge(
                    assertDoesNotThrow(
                        () -> trial(cluster, damages, random), damages + ", seed " + SEED),
                    1,
                    Integer::sum));
      }
      assertAll(trials);
    } finally {
      System.out.println(trials.size() + " damaged directories: " + outcomes);
    }
  }

  private static List<List<Damage>> cases(Set<Path> files) {
    List<Damage> all =
        files.stream()
            .flatMap(file -> Stream.of(FileDamage.values()).map(kind -> new Damage(file, kind)))
            .toList();
    List<List<Damage>> pairs = new ArrayList<>();
    for (Damage one : all) {
      all.stream()
          .filter(other -> one.file().compareTo(other.file()) < 0)
          .forEach(other -> pairs.add(List.of(one, other)));
    }
    Collections.shuffle(pairs, new Random(SEED));
    // Only the mark shows that the end of the log is lost, so these 25 pairs come first.
    pairs.sort(
        Comparator.comparing(pair -> !pair.toString().matches(".*log_inprogress.*flushed.*")));
    return Stream.concat(
            all.stream().map(List::of),
            pairs.stream().limit(Integer.getInteger("raftkv.pairs", 100)))
        .toList();
  }

  private static Outcome trial(TwoHolders cluster, List<Damage> damages, Random random)
      throws IOException {
    TestNodes nodes = cluster.nodes;
    cluster.reset();
    for (Damage damage : damages) {
      damage.kind().apply(damage.file(), cluster.earlier, random);
    }
    Map<Path, ByteBuffer> before = cluster.files(MEMBER);
    cluster.start(AWAY);
    LogPosition behind = end(nodes, AWAY);
    if (!starts(nodes)) {
      assertEquals(before, cluster.files(MEMBER), "a refused start has changed files");
      return Outcome.REFUSED;
    }
    PeerHandler member = Objects.requireNonNull(nodes.get(MEMBER).network().groups().handler(""));
    if (member.objectionToVote(behind) == null) {
      TestNodes.await("the two have elected a leader", () -> cluster.revision(AWAY) > 0);
    }

    cluster.start(LEADER);
    TestNodes.await(
        "all nodes have the write, or an alarm reports its loss",
        () ->
            !nodes.lostWrites(LEADER).isEmpty()
                || nodes.names().stream().allMatch(name -> cluster.revision(name) == REVISION));
    if (nodes.lostWrites(LEADER).isEmpty()) {
      return Outcome.KEPT;
    }
    assertTrue(
        damages.toString().contains("ROLL_BACK flushed"), "the member could know of the loss");
    return Outcome.REPORTED;
  }

  private static LogPosition end(TestNodes nodes, String name) throws IOException {
    Path segment = RaftFiles.openSegment(nodes.data(name)).orElseThrow();
    var log = (LogScan.Result.Sound) new LogScan(Objects.requireNonNull(segment.getParent())).run();
    assertNull(log.torn());
    return new LogPosition(log.lastTerm(), log.last());
  }

  private static boolean starts(TestNodes nodes) {
    try {
      return nodes.start(MEMBER, nodes.together()).start() instanceof LogStart.Ready;
    } catch (IOException e) {
      assertTrue(String.valueOf(e.getMessage()).contains(" is damaged"), e.toString());
      return false;
    }
  }
}
