package io.raftkv.system.swap;

import static io.raftkv.system.swap.SwappedMember.coded;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.Shell;
import io.raftkv.system.harness.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Swaps real etcd clusters, and compares the result with etcd itself, restarted on a copy of the
 * directories. The variable {@code SWAPPED_ETCDS} lists the programs, with colons between them, or
 * {@code REFERENCE_ETCD} names one. A seed fixes the steps, but not the timing of the processes.
 */
final class SeededSwapIT {

  private static final List<String> ETCDS =
      List.of(
          System.getenv()
              .getOrDefault("SWAPPED_ETCDS", System.getenv().getOrDefault("REFERENCE_ETCD", ""))
              .split(":", -1));

  private static final long FIRST_SEED = Long.getLong("raftkv.seed", 1);
  private static final int SWAPS = Integer.getInteger("raftkv.swaps", 5);
  private static final int PARALLEL = Integer.getInteger("raftkv.swaps.parallel", 1);

  @TempDir private Path folder;

  @Test
  @Timeout(value = 24, unit = TimeUnit.HOURS) // the run may be long; each wait in it has a deadline
  void noAcknowledgedWriteIsLostAndNoStepIsNeeded() throws Exception {
    assumeTrue(!ETCDS.getFirst().isEmpty(), "REFERENCE_ETCD does not name a program of etcd");
    List<Future<String>> failures = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL)) {
      LongStream.range(FIRST_SEED, FIRST_SEED + SWAPS)
          .forEach(seed -> failures.add(threads.submit(() -> failureOf(seed))));
    }
    assertEquals("", failures.stream().map(Future::resultNow).collect(Collectors.joining()));
  }

  private String failureOf(long seed) throws IOException {
    Path etcd = Path.of(ETCDS.get((int) (seed % ETCDS.size())));
    Path own = Files.createDirectory(folder.resolve("seed-" + seed));
    Random random = new Random(new SplittableRandom(seed).nextLong());
    String failure = "";
    try (EtcdLife life = new EtcdLife(etcd, own, random)) {
      try {
        life.story.add(Shell.expect(etcd.toString(), "--version").lines().findFirst().orElse(""));
        life.live();
        check(life);
        life.end();
        swap(life, etcd, random);
      } catch (Exception | AssertionError e) {
        String logs = life.members.stream().map(SwappedMember::log).collect(Collectors.joining());
        failure = "SEED=%s %s: %s%n%s%n".formatted(seed, life.story, e, logs);
      }
      System.out.println(failure.isEmpty() ? "seed " + seed + " passed: " + life.story : failure);
    }
    Shell.expect("rm", "-r", own.toString());
    return failure;
  }

  /**
   * Asks {@code raftkv check-etcd}, which must say yes to every cluster that the swap then serves.
   */
  private static void check(EtcdLife life) {
    SwappedMember at = life.voters().getFirst();
    List<String> command = new ArrayList<>(List.of("check-etcd", "--endpoints=" + at.clientUrl));
    if (life.workload.hasAuth()) {
      command.add("--user=root:root");
    }
    command.add("--");
    command.addAll(at.allFlags(at.data()));
    String verdict =
        Await.value(
            SwappedMember.TIMEOUT,
            "a check that passes", // a member may still be starting
            () -> {
              ToolRun run = ToolRun.of(command.toArray(String[]::new));
              if (run.code() != 0) {
                throw new IOException(run.out() + run.err());
              }
              return run.out();
            });
    for (String reader : life.workload.readers()) {
      assertTrue(verdict.matches("(?s).*no leases any more: [^\\n]*" + reader + ".*"), verdict);
    }
  }

  /** Returns what each lasting user may do with some keys. Its requests change none. */
  private static Map<String, Boolean> rights(EtcdLife life, SwappedMember at) {
    Map<String, Boolean> rights = new TreeMap<>();
    for (String user : life.workload.lastingUsers()) {
      for (String key : List.of("k/0none", "k/7none", "other")) {
        for (String method : List.of("kv/range", "kv/deleterange")) {
          String call = user + " " + method + " " + key;
          rights.put(
              call, Await.value(SwappedMember.TIMEOUT, call, () -> may(at, user, method, key)));
        }
      }
    }
    return rights;
  }

  private static boolean may(SwappedMember at, String user, String method, String key)
      throws IOException {
    try {
      return at.call(user, method, Map.of("key", coded(key))) != null;
    } catch (SwappedMember.RefusedException e) {
      if (String.valueOf(e.getMessage()).contains("permission denied")) {
        return false;
      }
      throw e;
    }
  }

  private static void swap(EtcdLife life, Path etcd, Random random) throws IOException {
    for (SwappedMember member : life.members) {
      Shell.expect(
          "cp", "-a", "--sparse=always", member.data().toString(), member.data() + "-copy");
      member.start(List.of(etcd.toString()), Path.of(member.data() + "-copy"));
    }
    life.story.add("reference");
    Map<String, Object> expected = contents(life, life.voters().getFirst());
    life.members.forEach(one -> one.signal(true));
    life.members.forEach(SwappedMember::awaitEnd);

    List<SwappedMember> order = new ArrayList<>(life.members);
    Collections.shuffle(order, random);
    SwappedMember late = order.getLast();
    boolean isLate = (late.isLearner || life.voters().size() > 2) && random.nextInt(3) == 0;
    life.story.add("swap" + (isLate ? ", " + late.name + " late" : ""));
    List<String> program = Distribution.server("-Xmx256m");
    program.add("etcd");
    for (SwappedMember member : order) {
      if (isLate && member.equals(late)) {
        SwappedMember early =
            life.voters().stream().filter(SwappedMember::isRunning).findAny().orElseThrow();
        var _ = early.must("kv/put", Map.of("key", coded("ready")));
      }
      member.start(program, member.data());
      Await.pass(Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(2_000)));
    }
    for (SwappedMember member : life.members) {
      var _ = member.must("kv/range", Map.of("key", coded("ready"), "serializable", true));
    }
    for (SwappedMember member : life.voters()) {
      Map<String, Object> found = contents(life, member);
      expected.forEach(
          (what, value) -> assertEquals(value, found.get(what), what + " at " + member.name));
    }
  }

  /**
   * Checks what was acknowledged, and returns all that must not depend on the program. In a cluster
   * the next leader decides on the last writes, so only a lone voter is compared beyond them.
   */
  private static Map<String, Object> contents(EtcdLife life, SwappedMember at) {
    Workload workload = life.workload;
    var _ = at.must("kv/put", Map.of("key", coded("ready")));
    Map<String, String> keys = new HashMap<>();
    range(at, "w/", "w0", 0)
        .forEach(one -> keys.put(one.path("key").asText(), one.path("value").asText()));
    workload.written.forEach((key, value) -> assertEquals(value, keys.get(key), "the key " + key));
    List<String> leases = at.must("lease/leases", Map.of()).findValuesAsText("ID");
    assertTrue(leases.containsAll(workload.grantedLeases), "all granted leases");
    assertTrue(Collections.disjoint(leases, workload.revokedLeases), "no revoked lease");
    Set<String> users = texts(at.must("auth/user/list", Map.of()).path("users"));
    assertTrue(users.containsAll(workload.users), "all users");

    Map<String, Object> contents = new TreeMap<>();
    long last = workload.revision.get();
    long first = workload.compactionSent.get();
    for (long revision = last; revision >= first; revision -= 1 + (last - revision) / 2) {
      contents.put("revision " + revision, range(at, "a", "z", revision));
    }
    if (workload.compacted.get() > 2) {
      Map<String, ?> old = Map.of("key", coded("a"), "revision", workload.compacted.get() - 1);
      String refusal =
          assertThrows(IOException.class, () -> at.call("root", "kv/range", old)).toString();
      assertTrue(refusal.contains("compacted"), refusal);
    }
    awaitMembers(life, at);
    if (workload.hasAuth()) {
      workload.users.forEach(
          user -> Await.value(SwappedMember.TIMEOUT, user + " logs in", () -> at.logIn(user)));
    }
    contents.put("the rights", rights(life, at));
    if (life.voters().size() == 1) {
      contents.put("the last writes", List.of(range(at, "k", "m", 0), range(at, "w", "x", 0)));
      contents.put("the users", access(at, users));
    }
    return contents;
  }

  private static List<JsonNode> range(SwappedMember at, String from, String to, long revision) {
    Map<String, ?> request =
        Map.of("key", coded(from), "range_end", coded(to), "revision", revision);
    return at.must("kv/range", request).path("kvs").valueStream().toList();
  }

  private static Set<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Map<String, Object> access(SwappedMember at, Set<String> users) {
    Map<String, Object> access = new TreeMap<>();
    for (String user : users) {
      access.put(
          "user " + user, texts(at.must("auth/user/get", Map.of("name", user)).path("roles")));
    }
    for (String role : texts(at.must("auth/role/list", Map.of()).path("roles"))) {
      if (!role.equals("root")) { // the versions show its permission differently
        access.put("role " + role, at.must("auth/role/get", Map.of("role", role)).path("perm"));
      }
    }
    return access;
  }

  private static void awaitMembers(EtcdLife life, SwappedMember at) {
    Set<String> expected =
        life.members.stream()
            .map(one -> one.name + one.peerUrl + one.isLearner)
            .collect(Collectors.toSet());
    Await.until(
        SwappedMember.TIMEOUT,
        at.name + " lists " + expected,
        () ->
            at.must("cluster/member/list", Map.of())
                .path("members")
                .valueStream()
                .map(
                    one ->
                        one.path("name").asText()
                            + one.path("peerURLs").path(0).asText()
                            + one.path("isLearner").asBoolean())
                .collect(Collectors.toSet())
                .containsAll(expected));
  }
}
