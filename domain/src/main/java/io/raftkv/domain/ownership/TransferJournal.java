package io.raftkv.domain.ownership;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.RangeTransfer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers when ranges of keys came to a group and left it, so that watches and reads of the past
 * can follow their keys from group to group. It is no part of the replicated state: a watch whose
 * node has forgotten the entries that it needs begins anew. The apply thread writes, any thread
 * reads.
 */
public final class TransferJournal {
  /** The number of entries to remember. No watch can be resumed before the oldest. */
  private static final int ENTRIES_MAX = 1_000;

  private volatile long lastIngest = -1;
  private volatile Entries entries = new Entries(List.of(), 0, 0);

  /**
   * The latest entries, the oldest first.
   *
   * @param count the number of all entries, with those that were forgotten
   * @param forgotten the revision of the last entry that was forgotten
   */
  private record Entries(List<Entry> latest, long count, long forgotten) {}

  /**
   * A range that came or left.
   *
   * @param revision the revision of the transfer in this group. No key changes at that revision
   */
  public record Entry(RangeTransfer transfer, KeyRange range, boolean incoming, long revision) {
    /** Returns the keys that the group serves after this transfer, given those before. */
    public KeyRanges after(KeyRanges ownedRanges) {
      return incoming ? with(ownedRanges) : ownedRanges.without(range);
    }

    /** Returns the keys that the group served before this transfer, given those after. */
    public KeyRanges before(KeyRanges ownedRanges) {
      return incoming ? ownedRanges.without(range) : with(ownedRanges);
    }

    private KeyRanges with(KeyRanges ownedRanges) {
      return ownedRanges.or(KeyRanges.of(List.of(range)));
    }

    private boolean touches(KeyRange other) {
      return !KeyRanges.of(List.of(range.and(other))).isEmpty();
    }
  }

  TransferJournal() {}

  /** Returns the number of entries so far. */
  public long position() {
    return entries.count();
  }

  public void acquired(RangeTransfer transfer, KeyRange range, long revision) {
    add(new Entry(transfer, range, true, revision));
  }

  public void released(RangeTransfer transfer, KeyRange range, long revision) {
    add(new Entry(transfer, range, false, revision + 1)); // the group leaves the next revision out
  }

  /** Notes that keys of another group have replaced versions here, with their history. */
  public void ingested(long revision) {
    lastIngest = revision;
  }

  /**
   * Returns whether the group served the keys at a revision, and no transfer has replaced their
   * versions since.
   *
   * @param ownedRanges the keys that the group served at any later moment before this call
   */
  public boolean isIntactSince(long revision, KeyRange range, KeyRanges ownedRanges) {
    return after(revision, range).isEmpty()
        ? ownedRanges.covers(range)
        : lastIngest < revision && ownedAt(revision, ownedRanges).covers(range);
  }

  /** Notes that the entries up to this revision are not known, before those of a snapshot come. */
  public void forgetUpTo(long revision) {
    entries = new Entries(List.of(), 0, revision);
  }

  public void add(Entry entry) {
    Entries before = entries;
    long position = before.count() + 1;
    List<Entry> next = new ArrayList<>(before.latest());
    next.add(entry);
    long forgotten = before.forgotten();
    if (next.size() > ENTRIES_MAX) {
      forgotten = next.removeFirst().revision();
    }
    entries = new Entries(List.copyOf(next), position, forgotten);
  }

  /** Returns the entries about keys of the range after this revision, the oldest first. */
  public List<Entry> after(long revision, KeyRange range) {
    List<Entry> latest = entries.latest();
    if (latest.isEmpty() || latest.getLast().revision() <= revision) {
      return List.of();
    }
    return latest.stream()
        .filter(entry -> entry.revision() > revision && entry.touches(range))
        .toList();
  }

  /** Returns this group's entry about a transfer; null if it has none. */
  public @Nullable Entry find(RangeTransfer transfer, boolean incoming) {
    return entries.latest().stream()
        .filter(entry -> entry.incoming() == incoming && entry.transfer().equals(transfer))
        .findFirst()
        .orElse(null);
  }

  /** Returns the revision of the last entry that was forgotten; 0 if there is none. */
  public long forgotten() {
    return entries.forgotten();
  }

  /**
   * Returns the keys that the group served at a revision.
   *
   * @param ownedRanges the keys that the group served at any later moment before this call
   */
  public KeyRanges ownedAt(long revision, KeyRanges ownedRanges) {
    KeyRanges then = ownedRanges;
    for (Entry entry : after(revision, KeyRange.ALL).reversed()) {
      then = entry.before(then);
    }
    return then;
  }
}
