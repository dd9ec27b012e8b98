package io.raftkv.client.cli.migrate;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.StopSignals;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The writer of copied keys. It collects changes, writes them in one step, and repeats the step
 * while the target is unreachable. Of several changes to one key, it writes only the last.
 */
public final class CopyWriter {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** The size at which a batch is full. Other writes wait for a batch to be applied. */
  private static final long BATCH_BYTES = 256 << 10;

  private final CopyTarget to;
  private final CopiedLeases leases;
  private final StopSignals signals;
  private final StepProgress progress;
  private final Map<ByteString, KeyState> queued = new LinkedHashMap<>();
  private long bytes;

  public CopyWriter(
      CopyTarget to, CopiedLeases leases, StopSignals signals, StepProgress progress) {
    this.to = to;
    this.leases = leases;
    this.signals = signals;
    this.progress = progress;
  }

  /** Adds the write or deletion of a key. Sends the queued batch first if it is full. */
  void add(KeyState key) {
    if (isFull(to, queued.size(), bytes, key)) {
      send();
    }
    queued.put(key.key(), key);
    bytes += key.bytes();
  }

  /** Returns whether a batch with so many keys and bytes has no room for the next key. */
  public static boolean isFull(CopyTarget to, int keys, long bytes, KeyState next) {
    return keys == to.keysAtOnce() || (bytes > 0 && bytes + next.bytes() > BATCH_BYTES);
  }

  boolean isEmpty() {
    return queued.isEmpty();
  }

  /** Writes what is queued. */
  void send() {
    boolean reported = false;
    while (!queued.isEmpty()) {
      List<KeyState> keys = List.copyOf(queued.values());
      try {
        if (to.write(leases.attached(keys))) {
          queued.clear();
          bytes = 0;
        } else {
          leases.forget(keys);
        }
      } catch (CliException error) {
        // Each step may be repeated, even if it was applied.
        if (error.exitCode() != CliException.UNREACHABLE || signals.await(PAUSE)) {
          throw error;
        }
        if (!reported) {
          progress.say("Waiting for " + to.name() + ": " + error.text());
          reported = true;
        }
      }
    }
  }

  /**
   * Writes the keys of leases again that have ended in the target, although they live in the
   * source. This happens if kvcli could not renew them in time.
   *
   * @param revision the revision of the source to read; 0 for the current one
   */
  void restoreLost(CopySource from, String prefix, long revision) {
    Set<Long> lost = leases.takeLost();
    if (lost.isEmpty()) {
      return;
    }
    progress.say(
        "Leases that ended in "
            + to.name()
            + " before they were renewed: "
            + lost.size()
            + "; writing their keys again");
    for (KeyScan keys = from.scan(prefix, revision); keys.hasNext(); ) {
      KeyState key = keys.next();
      if (lost.contains(key.lease())) {
        add(key);
      }
    }
    send();
  }
}
