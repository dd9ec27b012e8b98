package io.raftkv.application.lease;

import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes the checkpoints of one leader's term to the log, one command at a time. It knows the least
 * time that a later leader can give each lease. Thread-safe.
 */
final class LeaseCheckpointer {
  static final int LEASES_AT_ONCE = 500;

  private final long term;
  private final StateMachine machine;
  private final Function<Command, CompletableFuture<WriteReply>> log;

  // Guarded by this. The keys are the ids of leases.
  private final Map<Long, Command.LeaseTime> toClear = new LinkedHashMap<>();
  private final Map<Long, Command.LeaseTime> toWrite = new LinkedHashMap<>();
  private final Map<Long, Long> inFlightMillis = new HashMap<>();
  private final Map<Long, Long> inDoubtMillis = new HashMap<>(); // may be applied at any time
  private long number;

  LeaseCheckpointer(
      long term, StateMachine machine, Function<Command, CompletableFuture<WriteReply>> log) {
    this.term = term;
    this.machine = machine;
    this.log = log;
  }

  long term() {
    return term;
  }

  /** Queues a checkpoint for {@link #flush}. */
  synchronized void add(Lease lease, long remainingMillis) {
    toClear.remove(lease.id());
    toWrite.put(lease.id(), new Command.LeaseTime(lease.id(), lease.grantIndex(), remainingMillis));
  }

  /**
   * Returns whether a later leader gives the lease its full time. Otherwise queues the command that
   * makes it so.
   */
  synchronized boolean tryClear(Lease lease) {
    long id = lease.id();
    toWrite.remove(id);
    if (guaranteedMillis(id) >= lease.timeToLiveMillis()) {
      return true;
    }
    toClear.put(id, new Command.LeaseTime(id, lease.grantIndex(), lease.timeToLiveMillis()));
    return false;
  }

  /**
   * Returns the least time that a later leader gives the lease, whichever proposals are applied.
   */
  synchronized long guaranteedMillis(long id) {
    Lease lease = machine.leases().get(id);
    long applied = lease == null ? 0 : lease.remainingMillis();
    long proposed =
        Math.min(inFlightMillis.getOrDefault(id, applied), inDoubtMillis.getOrDefault(id, applied));
    return Math.min(applied, proposed);
  }

  synchronized void ended(long id) {
    toClear.remove(id);
    toWrite.remove(id);
    inDoubtMillis.remove(id);
  }

  /** Drops the checkpoints that were not proposed yet. */
  synchronized void dropQueued() {
    toWrite.clear();
  }

  /**
   * Proposes the queued times. A failed command is not repeated: the next interval, or the next
   * attempt of a renewal, queues its leases again.
   */
  void flush() {
    Command command = next();
    if (command != null) {
      var _ =
          log.apply(command)
              .whenComplete(
                  (reply, _) -> {
                    if (finish(reply)) {
                      flush();
                    }
                  });
    }
  }

  private synchronized @Nullable Command next() {
    if (!inFlightMillis.isEmpty()) {
      return null;
    }
    // A renewal is repeated while it waits, so its checkpoint may be cleared already.
    toClear.values().removeIf(time -> guaranteedMillis(time.id()) >= time.remainingMillis());
    List<Command.LeaseTime> times = new ArrayList<>();
    take(toClear, times); // first, since clients wait for them
    take(toWrite, times);
    return times.isEmpty() ? null : new Command.CheckpointLeases(term, ++number, times);
  }

  private void take(Map<Long, Command.LeaseTime> queue, List<Command.LeaseTime> into) {
    for (var rest = queue.values().iterator(); rest.hasNext() && into.size() < LEASES_AT_ONCE; ) {
      Command.LeaseTime time = rest.next();
      rest.remove();
      Lease lease = machine.leases().get(time.id());
      if (lease != null) {
        number = Math.max(number, lease.checkpoint());
        inFlightMillis.put(time.id(), time.remainingMillis());
        into.add(time);
      }
    }
  }

  /** Takes the reply to the command in flight, and returns whether the command took effect. */
  private synchronized boolean finish(@Nullable WriteReply reply) {
    boolean applied = reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied _);
    if (applied) { // its number makes all earlier proposals for these leases void
      inFlightMillis.keySet().forEach(inDoubtMillis::remove);
    } else if (!(reply instanceof WriteReply.Refused)) {
      inFlightMillis.forEach((id, millis) -> inDoubtMillis.merge(id, millis, Math::min));
    }
    inFlightMillis.clear();
    return applied;
  }
}
