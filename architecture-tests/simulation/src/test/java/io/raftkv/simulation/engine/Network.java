package io.raftkv.simulation.engine;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The network between the nodes. It loses, delays and reorders messages. */
public final class Network {
  private final Simulator simulator;
  private final SeededRandom random;
  private final Set<Link> cut = new HashSet<>();
  private double lossRate;
  private double lateRate;

  private record Link(String from, String to) {}

  /** The end of a call. */
  public sealed interface Response<R> {
    record Received<R>(R value) implements Response<R> {}

    /** No response came. The other node may have got the request if it was sent. */
    record Missing<R>(boolean wasSent) implements Response<R> {}
  }

  public Network(Simulator simulator) {
    this.simulator = simulator;
    this.random = simulator.random();
  }

  /** Cuts one direction between two nodes. */
  public void cut(String from, String to) {
    cut.add(new Link(from, to));
  }

  public void reconnect() {
    cut.clear();
  }

  /** Sets the shares of the messages that are lost, and that come up to seconds late. */
  public void disturb(double lost, double late) {
    lossRate = lost;
    lateRate = late;
  }

  /** Returns whether messages get from one process to the other now. */
  public boolean reaches(SimulatedProcess from, SimulatedProcess to) {
    return from.isRunning() && to.isRunning() && !isCut(from, to);
  }

  public boolean connects(SimulatedProcess one, SimulatedProcess other) {
    return reaches(one, other) && reaches(other, one);
  }

  private boolean isCut(SimulatedProcess from, SimulatedProcess to) {
    return !cut.isEmpty() && cut.contains(new Link(from.name(), to.name()));
  }

  /** Sends a message, whose arrival runs in the other process. */
  public void send(SimulatedProcess from, SimulatedProcess to, Runnable arrival) {
    if (from.equals(to)) {
      to.pool().execute(arrival);
    } else if (isCut(from, to) && random.chance(0.5)) {
      // TCP sends it again, and may get through after the partition.
      simulator.after(random.millis(200, 5_000), () -> send(from, to, arrival));
    } else if (isCut(from, to) || random.chance(lossRate)) {
      simulator.count(RareEvent.MESSAGE_LOST);
    } else if (random.chance(lateRate)) {
      simulator.count(RareEvent.MESSAGE_LATE);
      to.runAfter(random.millis(5, 10_000), arrival);
    } else {
      to.runAfter(Duration.ofNanos(random.nextLong(50_000, 1_000_000)), arrival);
    }
  }

  /** Sends a request, which the handler answers in the other process. */
  public <R> CompletableFuture<Response<R>> call(
      SimulatedProcess from,
      SimulatedProcess to,
      Duration timeout,
      Supplier<CompletableFuture<R>> handler) {
    CompletableFuture<Response<R>> response = new CompletableFuture<>();
    if (!to.isAlive() || (isCut(from, to) && random.chance(0.3))) {
      return from.completeOnTimeout(response, new Response.Missing<>(false), random.millis(1, 20));
    }
    BiConsumer<R, @Nullable Throwable> respond =
        (value, error) -> {
          if (error != null) {
            simulator.fail(error);
          } else {
            send(to, from, () -> response.complete(new Response.Received<>(value)));
          }
        };
    send(
        from,
        to,
        () -> {
          var _ = handler.get().whenComplete(respond);
        });
    return from.completeOnTimeout(response, new Response.Missing<>(true), timeout);
  }
}
