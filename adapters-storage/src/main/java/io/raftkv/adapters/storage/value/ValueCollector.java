package io.raftkv.adapters.storage.value;

import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Empties the value files that are mostly garbage. It finds the live values by a walk through the
 * state and its history, and appends those of such files to the newest file. For one thread.
 */
final class ValueCollector {
  private static final Logger LOG = LogManager.getLogger(ValueCollector.class);

  /** A byte that is moved frees at least one. So twice the turn of new values outruns them. */
  private static final int TURN_BYTES = 2 * ValueQueue.TURN_BYTES;

  /** The most bytes that one collection moves out of marked files. */
  private static final long MARKED_BYTES_MAX = 256 << 20;

  private final ValueFiles files;
  private final ValueEnvironment environment;
  private int pass;

  ValueCollector(ValueFiles files, ValueEnvironment environment) {
    this.files = files;
    this.environment = environment;
  }

  /**
   * Retires files, the emptiest first.
   *
   * @param sealed the files to choose from; all their values must be a part of the state already
   * @param budgetBytes the most bytes to write again
   * @throws IOException if values cannot be written; the files without live values are retired
   *     first
   */
  void collect(ReplicatedState state, List<FileExtent> sealed, long budgetBytes)
      throws IOException {
    Map<Long, Long> live = new HashMap<>();
    if (sealed.isEmpty()
        || !walk(
            state,
            (value, place) ->
                live.merge(
                    place.file(), (long) ValueFormat.recordBytes(value.size()), Long::sum))) {
      return;
    }
    Map<Long, List<StoredValue>> chosen = choose(sealed, live, budgetBytes);
    BiConsumer<StoredValue, ValuePlace> sort =
        (value, place) -> {
          List<StoredValue> ofFile = chosen.get(place.file());
          if (ofFile != null) {
            ofFile.add(value);
          }
        };
    if (chosen.keySet().stream().anyMatch(live::containsKey) && !walk(state, sort)) {
      return;
    }
    for (Map.Entry<Long, List<StoredValue>> file : chosen.entrySet()) {
      try {
        move(file.getValue());
        files.retire(file.getKey());
      } catch (UnreadableValueException e) {
        LOG.error("{}; the file stays until the value's key and history are gone", e.getMessage());
        files.unmark(file.getKey());
      }
    }
  }

  /** Returns an empty list for each file to empty. */
  private Map<Long, List<StoredValue>> choose(
      List<FileExtent> sealed, Map<Long, Long> live, long budgetBytes) throws IOException {
    List<FileExtent> byLiveBytes = new ArrayList<>(sealed);
    byLiveBytes.sort(Comparator.comparingLong(file -> live.getOrDefault(file.number(), 0L)));
    Map<Long, List<StoredValue>> chosen = new LinkedHashMap<>();
    Set<Long> marked = files.marked();
    // The emptied files stay for two snapshots, so a third of the free room is safe to use.
    long left =
        marked.isEmpty()
            ? budgetBytes
            : Math.min(Math.max(budgetBytes, MARKED_BYTES_MAX), files.usableBytes() / 3);
    // The garbage beyond the size of the live values.
    long excess = 0;
    for (FileExtent file : sealed) {
      excess += file.bytes() - 2 * live.getOrDefault(file.number(), 0L);
    }
    for (FileExtent file : byLiveBytes) {
      long bytes = live.getOrDefault(file.number(), 0L);
      // A file that is half full costs a byte for each one that it frees, so it waits while it can.
      // The short file of each restart is merged, too.
      boolean isSparse =
          4 * bytes <= Math.max(file.bytes(), environment.options.fileBytes())
              || (excess > 0 && 2 * bytes <= file.bytes());
      boolean isMarked = marked.contains(file.number());
      if (isMarked && ValueFormat.HEADER_BYTES + bytes >= file.bytes()) {
        files.keep(file.number()); // it has no garbage
        isMarked = false;
      }
      if ((bytes <= left && (isSparse || isMarked)) || files.isDamaged(file.number())) {
        chosen.put(file.number(), new ArrayList<>());
        left -= bytes;
        excess -= file.bytes() - bytes;
      }
    }
    return chosen;
  }

  /** Visits each written value once. Returns false if the state cannot be walked now. */
  private boolean walk(ReplicatedState state, BiConsumer<StoredValue, ValuePlace> visitor) {
    int current = ++pass;
    Consumer<StoredValue> once =
        value -> {
          if (value.location() instanceof ValuePlace place
              && files.has(place)
              && place.countedIn != current) {
            place.countedIn = current;
            visitor.accept(value, place);
          }
        };
    boolean isWalked = state.forEachStored(once);
    environment.pinned.values().forEach(values -> values.forEach(once));
    return isWalked;
  }

  /** Moves the values in the order of their file, which the disk reads fastest. */
  private void move(List<StoredValue> values) throws IOException {
    values.sort(
        Comparator.comparingInt(
            value -> value.location() instanceof ValuePlace place ? place.offset() : 0));
    for (Iterator<StoredValue> rest = values.iterator(); rest.hasNext(); ) {
      files.turn.lock();
      try {
        moveSome(rest);
      } finally {
        files.turn.unlock();
      }
    }
  }

  private void moveSome(Iterator<StoredValue> values) throws IOException {
    for (long moved = 0; moved < TURN_BYTES && values.hasNext(); ) {
      StoredValue value = values.next();
      var _ = files.append(value, value.unsafeArray());
      files.syncIfDue();
      environment.movedBytes.add(value.size());
      moved += value.size();
    }
  }
}
