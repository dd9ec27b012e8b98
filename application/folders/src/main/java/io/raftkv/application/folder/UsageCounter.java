package io.raftkv.application.folder;

import io.raftkv.application.folder.SpaceUsage.Amount;
import io.raftkv.application.folder.SpaceUsage.Entry;
import io.raftkv.application.folder.SpaceUsage.Kind;
import io.raftkv.domain.key.Key;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Sums up sizes by folder, in fixed memory. Not thread-safe.
 *
 * <p>Add the old versions first, in any order, and then the existing keys in their order. If the
 * versions have too many names, the algorithm of Misra and Gries keeps the heavy ones. It
 * underestimates a name by at most a thousandth of the history. That affects only the choice of
 * entries, since the versions are then {@linkplain #beginRecount counted again}.
 */
public final class UsageCounter {
  public static final int LIMIT_DEFAULT = 20;
  public static final int LIMIT_MAX = 1_000;

  /** The most bytes of a name after the prefix. */
  private static final int NAME_BYTES_MAX = 1_024;

  private static final int HISTORY_NAMES_MAX = 2_048;
  private static final Comparator<Entry> LARGEST_FIRST =
      Comparator.<Entry>comparingLong(
              entry -> -entry.amount().bytes() - entry.amount().historyBytes())
          .thenComparing(Entry::name);

  private final Folders folders;
  private final int nameBytesMax;
  private final int limit;
  private final Queue<Entry> entries = new PriorityQueue<>(LARGEST_FIRST.reversed());
  private final Queue<Entry> largestKeys = new PriorityQueue<>(LARGEST_FIRST.reversed());
  private final Map<Key, Amount> open = new HashMap<>(); // the names whose amounts may still grow
  private Amount total = Amount.NONE;
  private @Nullable Key current;
  private boolean isEstimate;
  private boolean isRecount;

  /** Creates a counter that lists so many entries, and as many keys. */
  public UsageCounter(byte[] prefix, String delimiter, int limit) {
    this.folders = new Folders(prefix, delimiter);
    this.nameBytesMax = prefix.length + NAME_BYTES_MAX;
    this.limit = limit;
  }

  void addVersion(Key key, int valueBytes) {
    Amount amount = new Amount(0, 0, 1, (long) key.size() + valueBytes);
    total = total.plus(amount);
    Key name = nameOf(key);
    if (!isRecount || open.containsKey(name)) {
      open.merge(name, amount, Amount::plus);
    }
    if (open.size() > HISTORY_NAMES_MAX) {
      long median =
          open.values().stream()
              .mapToLong(Amount::historyBytes)
              .sorted()
              .toArray()[open.size() / 2];
      open.values().removeIf(known -> known.historyBytes() <= median);
      open.replaceAll((_, known) -> known.minus(new Amount(0, 0, 0, median)));
      isEstimate = true;
    }
  }

  /** Adds the next existing key below the prefix. */
  public void addKey(Key key, int valueBytes) {
    Amount amount = new Amount(1, (long) key.size() + valueBytes, 0, 0);
    total = total.plus(amount);
    Key name = nameOf(key);
    if (current != null && !current.equals(name)) {
      close(current);
    }
    current = name;
    open.merge(name, amount, Amount::plus);
    offer(
        largestKeys,
        new Entry(truncated(key), key.size() > nameBytesMax ? Kind.TRUNCATED : Kind.KEY, amount));
  }

  /** Ends the keys. Returns whether the old versions must be added once more. */
  boolean beginRecount() {
    if (isEstimate) {
      result().entries().forEach(entry -> open.put(entry.name(), withoutHistory(entry.amount())));
      entries.clear();
      total = withoutHistory(total);
      isRecount = true;
    }
    return isRecount;
  }

  /** Ends the count. */
  public SpaceUsage result() {
    List.copyOf(open.keySet()).forEach(this::close);
    Amount listed = entries.stream().map(Entry::amount).reduce(Amount.NONE, Amount::plus);
    return new SpaceUsage(
        total,
        entries.stream().sorted(LARGEST_FIRST).toList(),
        total.minus(listed),
        largestKeys.stream().sorted(LARGEST_FIRST).toList());
  }

  private static Amount withoutHistory(Amount amount) {
    return new Amount(amount.keys(), amount.bytes(), 0, 0);
  }

  private Key nameOf(Key key) {
    Key beginning = truncated(key);
    return Objects.requireNonNullElse(folders.of(beginning), beginning);
  }

  private Key truncated(Key key) {
    return key.size() > nameBytesMax ? Key.wrap(key.copyOf(nameBytesMax)) : key;
  }

  private void close(Key name) {
    Kind ofKey = name.size() < nameBytesMax ? Kind.KEY : Kind.TRUNCATED;
    offer(
        entries,
        new Entry(
            name,
            folders.of(name) == null ? ofKey : Kind.FOLDER,
            Objects.requireNonNull(open.remove(name))));
  }

  private void offer(Queue<Entry> largest, Entry entry) {
    largest.add(entry);
    if (largest.size() > limit) {
      largest.remove();
    }
  }
}
