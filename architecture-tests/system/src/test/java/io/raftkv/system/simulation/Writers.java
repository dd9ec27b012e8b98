package io.raftkv.system.simulation;

import io.raftkv.application.port.log.AppendReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.system.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The clients of a run. Each write puts a new key with its name as its value, through a random
 * node.
 */
final class Writers {
  private static final Duration PAUSE = Duration.ofMillis(1);

  private final List<SimulatedNode> nodes;
  private final WriteHistory history;
  private final Random random;
  private final AtomicLong keys = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean writing;

  Writers(List<SimulatedNode> nodes, WriteHistory history, Random random) {
    this.nodes = nodes;
    this.history = history;
    this.random = random;
  }

  /** Starts clients that wait for a reply, or until the timeout, before their next write. */
  void start(int clients, Duration timeout) {
    writing = true;
    for (int i = 0; i < clients; i++) {
      threads.add(Thread.ofPlatform().daemon().start(() -> writeUntilStopped(timeout)));
    }
  }

  private void writeUntilStopped(Duration timeout) {
    while (writing) {
      CompletableFuture<Boolean> reply = write();
      long end = System.nanoTime() + timeout.toNanos();
      do {
        Await.pass(PAUSE);
      } while (writing && !reply.isDone() && System.nanoTime() - end < 0);
    }
  }

  /** Sends a write, and returns whether it is acknowledged. */
  CompletableFuture<Boolean> write() {
    SimulatedNode.Running node = nodes.get(random.nextInt(nodes.size())).running();
    if (node == null) {
      return CompletableFuture.completedFuture(false);
    }
    String key = "k" + keys.incrementAndGet();
    Command write =
        new Command.Put(Key.of(key), Value.of(key), Command.NO_DEADLINE, Precondition.NONE);
    return CompletableFuture.completedFuture(new CommandBatch(1, List.of(write)))
        .thenCompose(node.group()::append)
        .exceptionally(error -> new AppendReply.Unknown("the power may be off: " + error))
        .thenApply(
            reply -> {
              history.replied(write, reply);
              return reply instanceof AppendReply.Applied;
            });
  }

  /** Stops the clients. Their last writes may still be under way. */
  void stop() {
    writing = false;
    Await.until(
        Duration.ofMinutes(1),
        "the clients stop",
        () -> threads.stream().noneMatch(Thread::isAlive));
    threads.clear();
  }
}
