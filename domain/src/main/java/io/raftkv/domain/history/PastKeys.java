package io.raftkv.domain.history;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.KeyReader;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.TransferJournal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a group at earlier revisions. A key's version then is the one that its next change
 * has replaced, or else its current one. The caller checks the {@link #floor} after it has read.
 *
 * <p>For one thread at a time. Reads work as those of a {@link HistoryReader}.
 */
public final class PastKeys implements KeyReader {
  /** Stands for a revision that is no longer kept. */
  public static final long GONE = -1;

  /** The weight of the keys that a scan collects at a time. It doubles while the scan goes on. */
  private static final long FIRST_WEIGHT = 64 << 10;

  private static final long WEIGHT_MAX = 2 << 20;

  /** The usual weight of a key, and the most keys that a scan reads ahead. */
  private static final int KEY_WEIGHT = 128;

  private static final int AHEAD_KEYS_MAX = 10_000;

  private final ChangeHistory history;
  private final HistoryReader reader;
  private final KeySpace keys;
  private final TransferJournal transfers;
  private int expectedKeys;

  public PastKeys(ChangeHistory history, KeySpace keys, TransferJournal transfers) {
    this.history = history;
    this.reader = new HistoryReader(history, keys);
    this.keys = keys;
    this.transfers = transfers;
  }

  /** Says how many keys the next scan will probably take, and returns this object. */
  public PastKeys expecting(int count) {
    expectedKeys = count > AHEAD_KEYS_MAX ? 0 : count;
    return this;
  }

  public HistoryReader reader() {
    return reader;
  }

  /**
   * Returns the oldest revision since which the group has these keys and their history. Does not
   * wait.
   */
  public long floor(List<KeyRange> ranges) {
    long floor = Math.max(history.readFloor(), transfers.forgotten());
    for (KeyRange range : ranges) {
      List<TransferJournal.Entry> later = transfers.after(floor, range);
      floor = later.isEmpty() ? floor : later.getLast().revision();
    }
    return floor;
  }

  /**
   * Returns the revision that was the newest at a time, or {@link #GONE}. It may not be published
   * yet.
   */
  public long revisionAt(long millis) {
    Mark found = reader.before(mark -> mark.millis() > millis);
    return found.millis() <= millis && found.revision() >= history.readFloor()
        ? found.revision()
        : GONE;
  }

  /** Returns the earliest time by which the group had certainly reached the revision. */
  public long reachedMillis(long revision) {
    Mark first = history.first();
    if (revision <= first.revision()) {
      return first.millis();
    }
    HistoryRecord reaching = reader.first(mark -> mark.revision() >= revision);
    return (reaching == null ? history.end() : reaching.to()).millis();
  }

  /**
   * Returns the version of a key that the group served at the revision; null if the key was absent.
   */
  public @Nullable VersionedValue get(Key key, long revision) {
    VersionedValue current = reader.current(key);
    boolean isUnchanged =
        current != null
            && current.modRevision() <= revision
            && transfers.after(revision, KeyRange.of(key)).isEmpty();
    IndexEntry next = isUnchanged ? null : reader.nextChange(key, reader.positionAfter(revision));
    if (next == null) {
      return current == null || current.isTombstone() ? null : current;
    }
    return replacedBy(next, revision);
  }

  /** If the block of the change is damaged, the key's previous change has the same version. */
  private @Nullable VersionedValue replacedBy(IndexEntry change, long revision) {
    try {
      return change.existed() ? reader.replacedAt(change.position()) : null;
    } catch (DamagedHistoryException e) {
      List<KeyRange> key = List.of(KeyRange.of(change.key()));
      List<KeyChange> previous = new ArrayList<>();
      reader.visitBack(
          key, floor(key), revision, piece -> !previous.addAll(piece.changes().changes()));
      return previous.stream().map(KeyChange::now).findFirst().orElseThrow(() -> e);
    }
  }

  /** Works as {@link KeySpace#scan}, for keys that the group served at the revision. */
  @Override
  public void scan(KeyRange range, long revision, boolean reverse, Predicate<KeyEntry> visitor) {
    Map<Long, VersionedValue> ahead = new HashMap<>(); // by the position of the next change
    visit(
        range,
        revision,
        reverse,
        window -> readAhead(window, ahead),
        found -> {
          VersionedValue known =
              found.current == null ? ahead.remove(found.next.position()) : found.current;
          VersionedValue version = known == null ? replacedBy(found.next, revision) : known;
          return version == null || visitor.test(new KeyEntry(found.next.key(), version));
        });
  }

  /**
   * Reads the versions of the expected keys in the order of the history. Neighbouring keys may have
   * been written at any times, so that each would otherwise cost the decoding of a block.
   */
  private void readAhead(Window window, Map<Long, VersionedValue> ahead) {
    List<Candidate> wanted =
        window.found.values().stream()
            .filter(found -> found.next.existed())
            .limit(expectedKeys)
            .toList();
    expectedKeys -= wanted.size();
    long room = WEIGHT_MAX;
    for (Candidate found :
        wanted.stream()
            .filter(each -> each.current == null)
            .sorted(Comparator.comparingLong(each -> each.next.position()))
            .toList()) {
      try {
        long position = found.next.position();
        VersionedValue version = room > 0 ? reader.replacedAt(position) : null;
        if (version != null) {
          ahead.put(position, version);
          room -= version.value().size();
        }
      } catch (DamagedHistoryException _) {
        return; // the scan deals with that, if it gets so far
      }
    }
  }

  /** Returns the number of keys that the range had at the revision. Reads only the index. */
  @Override
  public long count(KeyRange range, long revision) {
    long[] count = new long[1];
    visit(range, revision, false, _ -> {}, _ -> ++count[0] > 0);
    return count[0];
  }

  private void visit(
      KeyRange range,
      long revision,
      boolean reverse,
      Consumer<Window> prepare,
      Predicate<Candidate> visitor) {
    long position = reader.positionAfter(revision);
    KeyRange rest = range;
    long first = Math.max(FIRST_WEIGHT, KEY_WEIGHT * (expectedKeys + 1L));
    for (long weight = first; !rest.isEmpty(); weight = Math.min(2 * weight, WEIGHT_MAX)) {
      Window window = collect(rest, position, reverse, weight);
      prepare.accept(window);
      for (Candidate found : window.found.values()) {
        if (found.next.existed() && !visitor.test(found)) {
          return;
        }
      }
      Key end = window.end;
      if (end == null) {
        return;
      }
      rest = reverse ? rest.to(end, true) : rest.from(end, true);
    }
  }

  /** The current keys come first, so that the history has every change which they lack. */
  private Window collect(KeyRange range, long position, boolean reverse, long weight) {
    Window window = new Window(reverse, weight);
    keys.scan(
        range,
        history.end().revision(),
        reverse,
        entry ->
            window.offer(new IndexEntry(entry.key(), Long.MAX_VALUE, true), entry.versioned()));
    ChangeHistory.Index index = history.index(Integer.MAX_VALUE);
    for (IndexSegment segment : index.segments()) {
      reader.visit(segment, range, position, reverse, entry -> window.offer(entry, null));
    }
    IndexEntry.collect(
        index.pending(),
        range::contains,
        entry -> {
          if (entry.position() >= position) {
            var _ = window.offer(entry, null);
          }
        });
    return window;
  }

  /** A key with its next change, or with its current version if it has none. */
  private record Candidate(IndexEntry next, @Nullable VersionedValue current) {}

  /** The first keys of a range, up to a weight. */
  private static final class Window {
    private final Comparator<Key> order;
    private final NavigableMap<Key, Candidate> found;
    private long room;
    private @Nullable Key end; // the first key that was left out

    Window(boolean reverse, long weight) {
      order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
      found = new TreeMap<>(order);
      room = weight;
    }

    /** Short keys count as usual ones, so that the first window has no more than are expected. */
    private static long weightOf(IndexEntry entry) {
      return Math.max(KEY_WEIGHT, entry.weight());
    }

    /** Keeps the earliest change of each key. Returns false if the key lies beyond the window. */
    boolean offer(IndexEntry entry, @Nullable VersionedValue current) {
      if (end != null && order.compare(entry.key(), end) >= 0) {
        return false;
      }
      Candidate known = found.get(entry.key());
      if (known == null || entry.position() < known.next.position()) {
        found.put(entry.key(), new Candidate(entry, current));
        room -= known == null ? weightOf(entry) : 0;
      }
      while (room < 0 && found.size() > 1) {
        IndexEntry last = found.pollLastEntry().getValue().next;
        room += weightOf(last);
        end = last.key();
      }
      return true;
    }
  }
}
