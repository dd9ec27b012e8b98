package io.raftkv.application.shard.transfer;

import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets this node's transfers of keys take turns in each group, so that few keys are in memory
 * twice. A transfer that makes no progress loses its turn. Thread-safe.
 */
final class TransferQueue {
  private final Scheduler scheduler;
  private final long idleNanos;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition freed = lock.newCondition();
  private final Map<Long, Ticket> tickets = new HashMap<>(); // by group; guarded by lock

  private record Ticket(long shard, long endNanos) {}

  /** Creates a queue whose turns end after this time without progress. */
  TransferQueue(Duration idle, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.idleNanos = idle.toNanos();
  }

  /** Waits until no other transfer of the shard's partner makes progress, and takes the turn. */
  void take(Shard shard) throws InterruptedException {
    lock.lock();
    try {
      for (long left = nanosLeft(shard); left > 0; left = nanosLeft(shard)) {
        scheduler.await(freed, Duration.ofNanos(left));
      }
      extend(shard);
    } finally {
      lock.unlock();
    }
  }

  private long nanosLeft(Shard shard) {
    Ticket ticket = tickets.get(shard.partner());
    return ticket == null ? 0 : ticket.endNanos() - scheduler.nanoTime();
  }

  /** Notes that the transfer has made progress. */
  void extend(Shard shard) {
    lock.lock();
    try {
      tickets.put(shard.partner(), new Ticket(shard.id(), scheduler.nanoTime() + idleNanos));
    } finally {
      lock.unlock();
    }
  }

  /** Ends the turn of the transfer, if it has it. */
  void end(Shard shard) {
    lock.lock();
    try {
      tickets.values().removeIf(ticket -> ticket.shard() == shard.id());
      freed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
