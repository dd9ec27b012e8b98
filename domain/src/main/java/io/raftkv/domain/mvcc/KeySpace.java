package io.raftkv.domain.mvcc;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The MVCC store: an ordered map from keys to their versions.
 *
 * <p>The apply thread writes while any number of threads read without locks. New versions are
 * linked in front of the old ones before their revision is published. So a reader at a published
 * revision always sees the versions of that revision, no matter what is written meanwhile.
 *
 * <p>Versions below the {@link #floor()} are dropped; the history may still have them. A reader
 * must check the floor <em>after</em> it has read, and discard its result if its revision is below
 * the floor.
 */
public final class KeySpace {
  /**
   * The number of old versions to drop for each newly superseded one, and of bytes for each byte.
   * It is above one, so that history shrinks whenever it exceeds its limits.
   */
  private static final int DROPPED_PER_SUPERSEDED = 4;

  /** The approximate memory for a superseded version besides its value and key, in bytes. */
  private static final int VERSION_OVERHEAD_BYTES = 160;

  /** The most tombstones that scans must step over, since the history has the old versions. */
  private static final int CACHED_TOMBSTONES = 10_000;

  private final VersionTree newest;
  private final KeyHash hash;

  /** The keys of bulk removals that are below the floor, but still in the tree. */
  private final Queue<RemovedKeys> leftovers = new ConcurrentLinkedQueue<>();

  private final ArrayDeque<OldVersions> history = new ArrayDeque<>();
  private Supplier<Retention> limits;
  private int tombstonesMax = Integer.MAX_VALUE;
  private int tombstones; // in the history

  private final Set<Pin> pins = ConcurrentHashMap.newKeySet();
  private long historyBytes;
  private volatile long publishedHistoryBytes;
  private int supersededSinceCompaction;
  private long bytesSinceCompaction;
  private long largestEntryBytes; // the most that one entry has superseded while over the limit
  private long largestEntryRevision;
  private int longestKeyBytes; // of all keys so far; apply thread only
  private long compactedTo; // by a command; apply thread only
  private volatile long floor;
  private volatile long dropped;
  private volatile Counted counted;

  /** The keys as of a revision, for counts only: their versions may be newer. */
  record Counted(TreeNode root, long revision) {
    long count(KeyRange range) {
      return VersionTree.count(root, range);
    }
  }

  /** Creates an empty key space that keeps its existing keys in the hash. */
  public KeySpace(Supplier<Retention> limits, KeyHash hash) {
    this.hash = hash;
    this.newest = new VersionTree(hash);
    this.counted = new Counted(newest.root(), 0);
    this.limits = limits;
  }

  /** Old versions that are dropped together. */
  private sealed interface OldVersions {
    long sinceRevision();

    long bytes();
  }

  private record RemovedInBulk(BulkRemoval removal, long sinceRevision, long bytes)
      implements OldVersions {}

  /**
   * A version that superseded older ones. It leads to the versions to cut off without a walk along
   * the list of versions.
   *
   * @param removed the key if the version is a tombstone, which goes with its history; otherwise
   *     null, because the key object of a command should not stay in memory
   * @param by the newer version
   * @param bytes the approximate memory of the superseded version
   */
  private record Superseded(@Nullable Key removed, VersionedValue by, long bytes)
      implements OldVersions {
    @Override
    public long sinceRevision() {
      return by.modRevision();
    }
  }

  /** Returns the size of the longest key that this key space has had. Apply thread only. */
  public int longestKeyBytes() {
    return longestKeyBytes;
  }

  /** Returns the newest version of the key, possibly a tombstone or not yet published, or null. */
  public @Nullable VersionedValue newest(Key key) {
    return newest.get(key);
  }

  /** Returns the bytes that the existing keys save by sharing their prefixes. Thread-safe. */
  public long sharedKeyBytes() {
    return newest.root().sharedKeyBytes();
  }

  /** Returns the keys to count, as of the latest revision that was published or is about to be. */
  Counted counted() {
    return counted;
  }

  /** Lets readers count the keys of this revision, before its view is published. */
  public void publishCounts(long revision) {
    counted = new Counted(newest.root(), revision);
  }

  /** Returns the lowest revision at which reads get complete results. */
  public long floor() {
    return floor;
  }

  /**
   * Returns whether all versions of the revision are in memory, even if reads of it are refused.
   */
  public boolean holds(long revision) {
    return dropped <= revision;
  }

  /**
   * Passes the keys of the range that existed at the revision to the visitor, in order. Stops when
   * the visitor returns false.
   */
  public void scan(KeyRange range, long revision, boolean reverse, Predicate<KeyEntry> visitor) {
    if (range.isEmpty()) {
      return;
    }
    newest.scan(
        range,
        revision,
        reverse,
        (keys, position, head) -> {
          VersionedValue versioned = head.at(revision);
          return versioned == null
              || versioned.isTombstone()
              || visitor.test(new KeyEntry(keys, position, versioned));
        });
  }

  /** Passes all versions of all keys to the visitor. Any thread may call this. */
  public void forEachVersion(BiConsumer<Key, VersionedValue> visitor) {
    newest.scan(
        KeyRange.ALL,
        false,
        (keys, position, head) -> {
          Key key = keys.get(position);
          for (VersionedValue version = head; version != null; version = version.previous()) {
            visitor.accept(key, version);
          }
          return true;
        });
  }

  /**
   * Adds a new version of the key. Apply thread only.
   *
   * @param replaced the key's newest version so far; may be null if that is a tombstone
   */
  public void add(Key key, VersionedValue versioned, @Nullable VersionedValue replaced) {
    put(key, versioned);
    // No reader sees a version that its own revision has replaced, but the history holds it.
    long unseenBytes =
        replaced != null
                && replaced.modRevision() == versioned.modRevision()
                && replaced != versioned.previous()
                && !replaced.isTombstone()
            ? MemoryEstimate.inHistory(replaced.value())
            : 0;
    long bytes = supersede(key, versioned, unseenBytes);
    if (bytes > 0) {
      bytesSinceCompaction += bytes;
      supersededSinceCompaction++;
    }
  }

  /** Returns the number of keys that the range has now, published or not. Apply thread only. */
  public long countNewest(KeyRange range) {
    return VersionTree.count(newest.root(), range);
  }

  /** Deletes the keys of the range at a new revision. Apply thread only. */
  public BulkRemoval removeRange(KeyRange range, long revision) {
    BulkRemoval removal = new BulkRemoval(newest, KeyChange.Kind.DELETE, revision);
    removal.removeRange(range);
    return addedToHistory(removal);
  }

  /**
   * Removes the keys of a lease at a new revision. Apply thread only.
   *
   * @param candidateAfter returns the next key that may have the lease, or for null the first
   */
  public BulkRemoval removeLeased(
      long lease,
      Function<@Nullable Key, @Nullable Key> candidateAfter,
      KeyChange.Kind kind,
      long revision) {
    BulkRemoval removal = new BulkRemoval(newest, kind, revision);
    removal.removeLeased(lease, candidateAfter);
    return addedToHistory(removal);
  }

  private BulkRemoval addedToHistory(BulkRemoval removal) {
    if (removal.totals().keys() > 0) {
      long bytes = removal.totals().historyBytes(VERSION_OVERHEAD_BYTES);
      history.add(new RemovedInBulk(removal, removal.revision(), bytes));
      historyBytes += bytes;
      bytesSinceCompaction += bytes;
      supersededSinceCompaction++;
      tombstones += removal.totals().keys();
    }
    return removal;
  }

  void put(Key key, VersionedValue versioned) {
    newest.put(key, versioned);
    longestKeyBytes = Math.max(longestKeyBytes, key.size());
  }

  /** Adds the next keys of a snapshot, which fit into one leaf. */
  void append(List<KeyEntry> entries, KeyTotals totals) {
    newest.append(TreeNode.Leaf.of(entries, totals, hash));
    for (KeyEntry entry : entries) {
      longestKeyBytes = Math.max(longestKeyBytes, entry.key().size());
    }
  }

  /** Counts what a version from a snapshot has superseded. The oldest version must come first. */
  void countLoaded(Key key, VersionedValue versioned) {
    var _ = supersede(key, versioned, 0);
    publishedHistoryBytes = historyBytes;
  }

  /** Adds the versions before this one to the history, and returns their bytes; 0 if none. */
  private long supersede(Key key, VersionedValue by, long moreBytes) {
    VersionedValue previous = by.previous();
    if (previous == null && !by.isTombstone()) {
      return 0;
    }
    long bytes = VERSION_OVERHEAD_BYTES + (by.isTombstone() ? key.size() : 0L);
    bytes += by.bytesReplacedOf(previous) + moreBytes;
    history.add(new Superseded(by.isTombstone() ? key : null, by, bytes));
    historyBytes += bytes;
    tombstones += by.isTombstone() ? 1 : 0;
    return bytes;
  }

  /**
   * Keeps the versions of a published revision and all later ones, until the pin is closed or they
   * take too much memory. Any thread may call this.
   */
  public Pin pin(long revision) {
    return pin(revision, null);
  }

  /**
   * Works as {@link #pin(long)}, for a reader of all keys.
   *
   * @param isSpoiled learns of each version that a transfer brings, and says whether that ends the
   *     pin
   */
  public Pin pin(long revision, @Nullable BiPredicate<Key, VersionedValue> isSpoiled) {
    Pin pin = new Pin(revision, isSpoiled);
    pins.add(pin);
    return pin;
  }

  /** The versions that an image needs, or a write under way for its reply. Thread-safe. */
  public final class Pin implements AutoCloseable {
    private final long from;
    private final @Nullable BiPredicate<Key, VersionedValue> isSpoiled;
    private boolean keeps = true; // apply thread only

    private Pin(long from, @Nullable BiPredicate<Key, VersionedValue> isSpoiled) {
      this.from = from;
      this.isSpoiled = isSpoiled;
    }

    /** Returns whether the keys are complete at the revision. Call this after the read. */
    public boolean covers(KeySpace keys, long revision) {
      return keys == KeySpace.this && from <= revision && holds(revision);
    }

    @Override
    public void close() {
      pins.remove(this);
    }
  }

  /**
   * Makes images void, because keys are about to come or go that no revision tells apart. Apply
   * thread only.
   */
  public void spoilImages(Key key, VersionedValue next) {
    pins.removeIf(pin -> pin.isSpoiled != null && pin.isSpoiled.test(key, next));
  }

  /** Returns the memory of the older versions as of the last entry, in bytes. Thread-safe. */
  public long historyBytes() {
    return publishedHistoryBytes;
  }

  /** Raises the floor. Older versions may stay in memory, but reads of them are refused. */
  public void beginHistoryAt(long revision) {
    floor = revision;
  }

  /**
   * Keeps old versions only as a cache within these limits, since the history's blocks have them.
   */
  public void cacheWithin(Supplier<Retention> cache) {
    limits = cache;
    tombstonesMax = CACHED_TOMBSTONES;
  }

  /** Refuses reads of earlier revisions, and lets {@link #compact} drop them. Apply thread only. */
  public void compactTo(long revision) {
    compactedTo = revision;
    floor = Math.max(floor, revision);
  }

  /**
   * Drops history that exceeds the {@link Retention}. A call drops a few times the versions and the
   * bytes that were superseded since the last call. So history never grows beyond its limit, and no
   * call takes long. Apply thread only, after the revision has been published.
   */
  public void compact(long publishedRevision) {
    int versions = DROPPED_PER_SUPERSEDED * (1 + supersededSinceCompaction);
    long bytesLeft = historyBytes - DROPPED_PER_SUPERSEDED * bytesSinceCompaction;
    if (bytesSinceCompaction > largestEntryBytes) {
      largestEntryBytes = bytesSinceCompaction;
      largestEntryRevision = publishedRevision;
    }
    supersededSinceCompaction = 0;
    bytesSinceCompaction = 0;
    compact(publishedRevision, versions, bytesLeft);
  }

  /** Returns whether versions remain that a compaction has made unreadable. Apply thread only. */
  public boolean hasCompactedVersions() {
    OldVersions oldest = history.peek();
    return oldest != null && oldest.sinceRevision() <= compactedTo;
  }

  /**
   * Drops the last versions of keys that have moved to another group, if they are older than the
   * compacted revision. No read reaches them here. Returns false if an image or a pin still needs
   * one. Apply thread only.
   */
  public boolean dropMoved(long publishedRevision, Predicate<Key> isOwned) {
    long keptFrom = keptFrom(publishedRevision, limits.get());
    for (OldVersions old : history) {
      for (VersionedValue tombstone : tombstonesOfMoved(old, isOwned)) {
        VersionedValue last = tombstone.previous();
        if (last != null && last.modRevision() <= compactedTo) {
          if (old.sinceRevision() > keptFrom || pins.stream().anyMatch(pin -> !pin.keeps)) {
            return false;
          }
          tombstone.cutHistory();
        }
      }
    }
    return true;
  }

  private List<VersionedValue> tombstonesOfMoved(OldVersions old, Predicate<Key> isOwned) {
    if (old instanceof Superseded(Key removed, VersionedValue by, _)) {
      return removed == null || isOwned.test(removed) ? List.of() : List.of(by);
    }
    List<VersionedValue> found = new ArrayList<>();
    for (RemovedKeys part : ((RemovedInBulk) old).removal().parts()) {
      for (int i = 0; i < part.size(); i++) {
        Key key = part.key(i);
        VersionedValue tombstone = isOwned.test(key) ? null : tombstoneOf(key, part.revision());
        if (tombstone != null) {
          if (newest.leafOf(key).isRemovedBy(part.revision())) {
            newest.put(key, tombstone); // such a leaf has no tombstones that could be cut
          }
          found.add(tombstone);
        }
      }
    }
    return found;
  }

  private @Nullable VersionedValue tombstoneOf(Key key, long revision) {
    VersionedValue head = newest.get(key);
    VersionedValue then = head == null ? null : head.at(revision);
    return then != null && then.isTombstone() ? then : null;
  }

  /** Drops all history that exceeds the {@link Retention}. Apply thread only. */
  public void trim(long publishedRevision) {
    compact(publishedRevision, 0, 0);
  }

  /**
   * Drops history beyond the limits, until both that many versions are gone and that much is left.
   */
  private void compact(long publishedRevision, int versions, long bytesLeft) {
    Retention retention = limits.get();
    long keptFrom = keptFrom(publishedRevision, retention);
    long target = Math.min(bytesLeft, retention.imageBytes());
    for (int i = 0; i < versions || historyBytes > target || tombstones > tombstonesMax; i++) {
      OldVersions oldest = history.peek();
      if (oldest == null
          || oldest.sinceRevision() > keptFrom
          || (oldest.sinceRevision()
                  > Math.max(compactedTo, publishedRevision - retention.revisions())
              && historyBytes <= retention.bytes()
              && tombstones <= tombstonesMax)) {
        break;
      }
      history.remove();
      historyBytes -= oldest.bytes();
      drop(oldest);
    }
    if (historyBytes <= retention.bytes()
        || history.element().sinceRevision() > largestEntryRevision) {
      largestEntryBytes = 0;
    }
    publishedHistoryBytes = historyBytes;
  }

  /** Returns the oldest revision that pins need. They keep nothing once they take too much. */
  private long keptFrom(long publishedRevision, Retention retention) {
    long keptFrom = publishedRevision;
    for (Pin pin : pins) {
      // A deletion of any size can return its values: they took the same memory a moment before.
      long bytes = historyBytes - (pin.isSpoiled == null ? largestEntryBytes : 0);
      pin.keeps &= bytes <= retention.imageBytes();
      keptFrom = pin.keeps ? Math.min(keptFrom, pin.from) : keptFrom;
    }
    return keptFrom;
  }

  private void drop(OldVersions old) {
    dropped = old.sinceRevision();
    floor =
        Math.max(
            floor,
            dropped); // before the cut, so that a reader that misses a version sees the floor
    if (old instanceof Superseded(Key removed, VersionedValue kept, _)) {
      kept.cutHistory();
      if (removed != null) {
        tombstones--;
        newest.remove(removed, kept); // does nothing if the key was created again
      }
    } else if (old instanceof RemovedInBulk(BulkRemoval removal, _, _)) {
      tombstones -= removal.totals().keys();
      leftovers.addAll(removal.parts());
    }
  }

  /** Returns whether {@link #cleanUp} has work. Thread-safe. */
  public boolean hasLeftovers() {
    return !leftovers.isEmpty();
  }

  /**
   * Takes about so many leftovers out of the tree. A whole leaf counts as one. Apply thread only.
   */
  public void cleanUp(long count) {
    for (long left = count; left > 0 && hasLeftovers(); ) {
      RemovedKeys part = leftovers.remove();
      TreeNode.Leaf leaf = newest.leafOf(part.key(0));
      boolean goesAsWhole = leaf.isRemovedBy(part.revision()) && leaf.find(part.key(0)) >= 0;
      for (int i = 0; i < (goesAsWhole ? 1 : part.size()); i++) {
        Key key = part.key(i);
        VersionedValue tombstone = tombstoneOf(key, part.revision());
        if (tombstone != null) {
          tombstone.cutHistory();
          newest.remove(key, tombstone);
        }
        left--;
      }
    }
  }
}
