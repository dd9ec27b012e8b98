package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The resumable transfers in which this node sends a group's snapshot. Each keeps its snapshot open
 * over a break, and keeps the log after that snapshot for the receiver. Thread-safe.
 */
public final class SnapshotTransfers implements AutoCloseable {
  private static final Logger LOG = LogManager.getLogger(SnapshotTransfers.class);

  /** The time for which an unread snapshot stays open. */
  static final Duration RESUMABLE = Duration.ofMinutes(2);

  /** The time after the last read in which the receiver loads the snapshot and gets the log. */
  static final Duration LOG_KEPT = Duration.ofMinutes(10);

  /** The size by which a kept log may exceed the sent bytes. Then a new snapshot costs less. */
  static final long LOG_EXTRA_BYTES = 1L << 30;

  /** More than the buffers of two sockets hold with Linux's defaults, which is 10 MiB. */
  static final int RECENT_BYTES = 12 << 20;

  private final SnapshotStore snapshots;
  private final Memory memory;
  private final LongSupplier nanoTime;
  private final Map<UUID, Transfer> transfers = new ConcurrentHashMap<>();
  private volatile boolean closed;

  private record Transfer(long index, OutgoingSnapshot snapshot) {}

  /** The memory for the last bytes of transfers, which the groups of a node share. Thread-safe. */
  public static final class Memory {
    private static final int TRANSFERS_MAX = 2;

    private final Map<UUID, OutgoingSnapshot> holders = new ConcurrentHashMap<>();

    /** Creates the memory of one node. */
    public Memory() {}

    /** Further transfers remember so little that they will probably begin anew after a break. */
    private synchronized OutgoingSnapshot open(UUID id, InputStream in, LongSupplier nanoTime) {
      boolean hasRoom = holders.size() < TRANSFERS_MAX;
      OutgoingSnapshot snapshot =
          new OutgoingSnapshot(in, hasRoom ? RECENT_BYTES : 64 << 10, nanoTime);
      if (hasRoom) {
        holders.put(id, snapshot);
      }
      return snapshot;
    }
  }

  /** Creates the transfers of the group that has these snapshots. */
  public SnapshotTransfers(SnapshotStore snapshots, Memory memory, LongSupplier nanoTime) {
    this.snapshots = snapshots;
    this.memory = memory;
    this.nanoTime = nanoTime;
  }

  /**
   * Begins or continues a transfer. Blocks.
   *
   * @throws IOException if no snapshot is new enough, or the transfer cannot continue there
   */
  public InputStream open(PeerMessage.TransferSnapshot request) throws IOException {
    Transfer known = transfers.get(request.transfer());
    if (known != null) {
      return known.snapshot().from(request.offset());
    }
    if (request.offset() != 0) {
      throw new IOException("this node no longer has the snapshot of that transfer");
    }
    AppliedState newest = snapshots.newest();
    if (newest == null || newest.appliedIndex() < request.fetch().leastIndex()) {
      throw new IOException("this node has no snapshot of entry " + request.fetch().leastIndex());
    }
    InputStream in = snapshots.read(request.fetch().withHistory());
    Transfer transfer =
        new Transfer(newest.appliedIndex(), memory.open(request.transfer(), in, nanoTime));
    if (transfers.putIfAbsent(request.transfer(), transfer) != null || closed) {
      var _ = release(request.transfer(), transfer);
    }
    return transfer.snapshot().from(0);
  }

  /**
   * Returns the last entry that the log may drop.
   *
   * @param oldest the last entry that no snapshot of this node needs
   * @param logBytes returns the present size of the log
   */
  public long purgeLimit(long oldest, LongSupplier logBytes) {
    long limit = oldest;
    for (Transfer transfer : transfers.values()) {
      if (transfer.index() < limit
          && logBytes.getAsLong() <= LOG_EXTRA_BYTES + transfer.snapshot().taken()) {
        limit = transfer.index();
      }
    }
    return limit;
  }

  /** Ends the transfers that nobody has read for too long. Called regularly; may use the disk. */
  public void tick() {
    transfers.forEach(
        (id, transfer) -> {
          long idle = transfer.snapshot().idleNanos();
          if (idle > RESUMABLE.toNanos() && release(id, transfer) && idle > LOG_KEPT.toNanos()) {
            transfers.remove(id);
          }
        });
  }

  private boolean release(UUID id, Transfer transfer) {
    try {
      if (!transfer.snapshot().closeIfUnused()) {
        return false;
      }
    } catch (IOException e) {
      LOG.warn("a snapshot that was sent could not be closed", e);
    }
    memory.holders.remove(id, transfer.snapshot());
    return true;
  }

  @Override
  public void close() {
    closed = true;
    transfers.forEach(
        (id, transfer) -> {
          transfer.snapshot().closeAfterRead();
          var _ = release(id, transfer);
          memory.holders.remove(id, transfer.snapshot());
        });
  }
}
