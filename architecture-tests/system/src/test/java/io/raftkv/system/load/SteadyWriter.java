package io.raftkv.system.load;

import io.raftkv.domain.command.Precondition;
import io.raftkv.history.Call;
import io.raftkv.system.chaos.KeyExchange;
import io.raftkv.system.chaos.KeyExchange.Ending;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Clients that keep writing new keys until the writer is closed, and a record of their responses.
 * Each client writes through one node.
 */
public final class SteadyWriter implements AutoCloseable {
  private static final Duration THINKING = Duration.ofMillis(5);
  private static final int PAGE = 10_000;

  private final String prefix;
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicBoolean goOn = new AtomicBoolean(true);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<Write> acknowledged = new ConcurrentLinkedQueue<>();
  private final Queue<Write> refused = new ConcurrentLinkedQueue<>();
  private final Queue<String> unknown = new ConcurrentLinkedQueue<>();
  private final Queue<String> strange = new ConcurrentLinkedQueue<>();

  /** A write with its start and end time. */
  private record Write(String key, long begun, long ended) {}

  /**
   * Starts to write.
   *
   * @param prefix the prefix of the keys, which no other client uses
   * @param nodes the nodes, each of which gets one client
   */
  public SteadyWriter(String prefix, List<ClusterNode> nodes) {
    this.prefix = prefix;
    for (ClusterNode node : nodes) {
      threads.execute(() -> write(node));
    }
  }

  private void write(ClusterNode node) {
    while (goOn.get()) {
      String key = prefix + next.getAndIncrement();
      long begun = System.nanoTime();
      Ending ending =
          KeyExchange.send(node.client(), key, new Call.Put("of " + key, Precondition.NONE), "");
      Write write = new Write(key, begun, System.nanoTime());
      switch (ending) {
        case Ending.Answered _ -> acknowledged.add(write);
        case Ending.Refused _ -> refused.add(write);
        case Ending.Unknown(String why) -> unknown.add(node + ": " + why);
        case Ending.Unexpected(NodeResponse response) ->
            strange.add(node + " answered " + response);
      }
      Thinking.after(begun, THINKING);
    }
  }

  /** Waits until {@code more} further writes have been acknowledged. */
  public void awaitAcknowledged(int more) {
    int enough = acknowledged.size() + more;
    Await.until(
        ClusterProcesses.AGREEMENT,
        more + " more writes are acknowledged",
        () -> acknowledged.size() >= enough);
  }

  /**
   * Returns the time from {@code nanoTime} until the first write that began later is acknowledged.
   */
  public Duration firstAfter(long nanoTime) {
    return Await.value(
        ClusterProcesses.AGREEMENT,
        "a write that began after the fault is acknowledged",
        () -> firstSince(nanoTime));
  }

  /** Returns the longest time without an acknowledged write since the given time. */
  public Duration longestGapSince(long nanoTime) {
    long[] ends = acknowledged.stream().mapToLong(Write::ended).filter(t -> t > nanoTime).toArray();
    Arrays.sort(ends);
    long longest = 0;
    long last = nanoTime;
    for (long end : ends) {
      longest = Math.max(longest, end - last);
      last = end;
    }
    return Duration.ofNanos(longest);
  }

  private @Nullable Duration firstSince(long nanoTime) {
    return acknowledged.stream()
        .filter(write -> write.begun() > nanoTime)
        .map(write -> Duration.ofNanos(write.ended() - nanoTime))
        .min(Duration::compareTo)
        .orElse(null);
  }

  /** Stops writing after each client has got its response. */
  @Override
  public void close() {
    goOn.set(false);
    threads.close();
  }

  /** Stops writing, and checks that the node has all acknowledged writes and no refused ones. */
  public void verifyAt(ClusterNode node) throws IOException {
    close();
    Map<String, String> stored = contents(node);
    for (Write write : acknowledged) {
      if (!("of " + write.key()).equals(stored.get(write.key()))) {
        throw new AssertionError(
            node
                + " lacks "
                + write.key()
                + ", which was acknowledged: "
                + stored.get(write.key()));
      }
    }
    for (Write write : refused) {
      if (stored.containsKey(write.key())) {
        throw new AssertionError(node + " has " + write.key() + ", which was refused");
      }
    }
    if (!strange.isEmpty()) {
      throw new AssertionError("answers against the contract: " + strange);
    }
  }

  /** Checks that every write so far was acknowledged. */
  public void verifyNoneFailed() {
    if (!refused.isEmpty() || !unknown.isEmpty()) {
      throw new AssertionError("refused: " + refused + ", unknown: " + unknown);
    }
  }

  /** Returns the number of acknowledged writes. */
  public int count() {
    return acknowledged.size();
  }

  private Map<String, String> contents(ClusterNode node) throws IOException {
    Map<String, String> contents = new HashMap<>();
    String target = "/keys?values=true&limit=" + PAGE + "&prefix=" + prefix;
    String cursor = "";
    do {
      String page = target + cursor;
      Fields response =
          Await.value(ClusterProcesses.AGREEMENT, node + " lists", () -> listed(node, page));
      for (Fields entry : response.objects("entries")) {
        byte[] value = Base64.getDecoder().decode(entry.text("value_base64"));
        contents.put(entry.text("key"), new String(value, StandardCharsets.UTF_8));
      }
      cursor = response.flag("has_more") ? "&cursor=" + response.text("next_cursor") : "";
    } while (!cursor.isEmpty());
    return contents;
  }

  /** Returns a page of the list, or null while the node cannot answer. */
  private static @Nullable Fields listed(ClusterNode node, String page) throws IOException {
    NodeResponse response = node.client().get(page);
    return switch (response.status()) {
      case 200 -> response.json();
      case 503 -> null;
      default -> throw new AssertionError(node + " answered " + response);
    };
  }
}
