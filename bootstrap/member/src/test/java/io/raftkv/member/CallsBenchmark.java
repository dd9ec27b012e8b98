package io.raftkv.member;

import io.raftkv.client.ByteSequence;
import io.raftkv.client.Consistency;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.ReadOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Times calls within the process beside the same calls over gRPC, as docs/benchmarks.md describes.
 * The argument is an empty directory.
 */
public final class CallsBenchmark {
  private static final int KEYS = 10_000;
  private static final int ROUNDS = 7;
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration ROUND = Duration.ofSeconds(1);
  private static final ByteSequence VALUE = ByteSequence.utf8("x".repeat(100));
  private static final ReadOptions STALE = ReadOptions.DEFAULT.consistency(Consistency.STALE);

  private final List<RaftKvClient> local = new ArrayList<>();
  private final List<RaftKvClient> remote = new ArrayList<>();

  private CallsBenchmark() {}

  public static void main(String[] arguments) {
    try (Members members = new Members(Path.of(arguments[0]), "a", "b", "c")) {
      CallsBenchmark benchmark = new CallsBenchmark();
      for (String name : List.of("a", "b", "c")) {
        String grpc = Members.address();
        MemberBuilder builder = members.builder(name).setting("server.grpc_addr", grpc);
        benchmark.local.add(members.start(builder).client());
        benchmark.remote.add(
            RaftKvClient.builder().endpoints(grpc).deadline(Duration.ofMinutes(1)).build());
      }
      benchmark.run();
      benchmark.remote.forEach(RaftKvClient::close);
    }
  }

  private void run() {
    for (int hundred = 0; hundred < KEYS; hundred += 100) {
      IntStream.range(hundred, hundred + 100)
          .mapToObj(i -> remote.getFirst().async().put(key(i), VALUE))
          .toList()
          .forEach(put -> put.join());
    }
    System.out.println("| call | within the process, µs | over gRPC, µs | ratio |");
    compare("stale get", client -> client.get(randomKey(), STALE));
    compare("linearizable get", client -> client.get(randomKey()));
    compare("put", client -> client.put(randomKey(), VALUE));
    compare("a free lock, taken and released", client -> client.lock("job").acquire().close());
  }

  private static ByteSequence key(int number) {
    return ByteSequence.utf8("key/" + number);
  }

  private static ByteSequence randomKey() {
    return key(ThreadLocalRandom.current().nextInt(KEYS));
  }

  private void compare(String name, Consumer<RaftKvClient> call) {
    var _ = microsEach(local, call, WARM_UP);
    var _ = microsEach(remote, call, WARM_UP);
    double[] inside = new double[ROUNDS];
    double[] outside = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      inside[round] = microsEach(local, call, ROUND);
      outside[round] = microsEach(remote, call, ROUND);
    }
    Arrays.sort(inside);
    Arrays.sort(outside);
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %s | %.3f× |%n",
        name,
        text(inside),
        text(outside),
        inside[ROUNDS / 2] / outside[ROUNDS / 2]);
  }

  private static String text(double[] sorted) {
    return String.format(
        Locale.ROOT, "%,.1f (%,.1f–%,.1f)", sorted[ROUNDS / 2], sorted[0], sorted[ROUNDS - 1]);
  }

  private static double microsEach(
      List<RaftKvClient> clients, Consumer<RaftKvClient> call, Duration time) {
    long began = System.nanoTime();
    int calls = 0;
    while (System.nanoTime() - began < time.toNanos()) {
      call.accept(clients.get(calls++ % clients.size()));
    }
    return (System.nanoTime() - began) / 1e3 / calls;
  }
}
