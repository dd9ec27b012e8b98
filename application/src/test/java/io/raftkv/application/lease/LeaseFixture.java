package io.raftkv.application.lease;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.LeaseRenewer.Request;
import io.raftkv.application.port.log.LeaseRenewer.Response;
import io.raftkv.application.watch.ChangePublisher;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A test node with a {@link LeaseExpirer}, whose time, log and leadership the test controls. */
final class LeaseFixture implements LeaderTerm {
  static final long TICK_MILLIS = LeaseExpirer.PERIOD.toMillis();

  private final ChangePublisher publisher = new ChangePublisher(ChangeListener.NONE);
  final StateMachine machine = new StateMachine(new Retention(100, 1 << 20), publisher);
  LeaseExpirer expirer;

  /** The commands that the clock has proposed, if the log holds them back. */
  final Queue<Held> held = new ArrayDeque<>();

  long millis;
  long term = 1;
  boolean hasQuorum = true;
  boolean holdsLog;
  private long index;

  record Held(Command command, CompletableFuture<WriteReply> reply) {}

  LeaseFixture() {
    restart(Duration.ZERO, null);
  }

  /** Replaces the expirer by that of a node with other settings. */
  void restart(Duration checkpointInterval, LeaseExpirer.@Nullable TestClock clock) {
    expirer =
        new LeaseExpirer(
            machine, this, this::propose, () -> millis * 1_000_000, checkpointInterval, clock);
    publisher.onLeases(expirer);
    expirer.tick();
  }

  @Override
  public long current() {
    return term;
  }

  @Override
  public CompletableFuture<Long> confirmed() {
    return CompletableFuture.completedFuture(hasQuorum ? term : NONE);
  }

  private CompletableFuture<WriteReply> propose(Command command) {
    CompletableFuture<WriteReply> reply = new CompletableFuture<>();
    if (holdsLog) {
      held.add(new Held(command, reply));
    } else {
      reply.complete(new WriteReply.Applied(apply(command)));
    }
    return reply;
  }

  Outcome apply(Command command) {
    return apply(term, command);
  }

  Outcome apply(long entryTerm, Command command) {
    index++;
    return machine
        .apply(new LogEntry(entryTerm, index, new CommandBatch(1, List.of(command))))
        .getFirst();
  }

  /** Applies the oldest command that was held back, and replies to it. */
  void release() {
    Held next = held.remove();
    next.reply().complete(new WriteReply.Applied(apply(next.command())));
  }

  void grant(long id, long timeToLiveMillis) {
    apply(new Command.GrantLease(id, timeToLiveMillis));
  }

  boolean exists(long id) {
    return machine.leases().get(id) != null;
  }

  /** Lets time pass, with a tick in each period. */
  void pass(long duration) {
    for (long left = duration; left > 0; left -= TICK_MILLIS) {
      millis += Math.min(left, TICK_MILLIS);
      expirer.tick();
    }
  }

  Response renew(Long... leases) {
    return expirer.send(new Request(Long.MAX_VALUE, List.of(leases), List.of())).join();
  }

  /** Returns the remaining time of the lease in milliseconds, without a renewal. */
  long remaining(long lease) {
    Response response = expirer.send(new Request(Long.MAX_VALUE, List.of(), List.of(lease))).join();
    return response instanceof Response.Remaining(List<Long> times, _) ? times.getFirst() : -9;
  }

  static Response remain(long... times) {
    List<Long> all = new ArrayList<>();
    for (long time : times) {
      all.add(time);
    }
    return new Response.Remaining(all, 0);
  }

  static Response noLeader() {
    return new Response.Refused(Refusal.NO_LEADER);
  }
}
