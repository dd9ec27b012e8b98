package io.raftkv.domain.mvcc;

import io.raftkv.domain.DomainOnly;
import io.raftkv.domain.key.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes of the latest revisions, from which watches are served.
 *
 * <p>The apply thread writes while any number of threads read without locks. Readers must ignore
 * revisions above the published view's. The {@link Retention} limits the history in revisions and
 * in bytes, but the newest revision is always kept.
 */
public final class ChangeHistory {
  /** Stands for the time of a revision if nothing records it. It is later than all times. */
  static final long UNDATED = Long.MAX_VALUE;

  private static final int CHUNK_BITS = 10;
  private static final int CHUNK = 1 << CHUNK_BITS;

  private final Supplier<Retention> limits;

  private volatile Kept all = new Kept(List.of(), 0, new Window(0, List.of()));
  private volatile long floor;
  private volatile long floorMillis; // written before the floor, so never too early for a reader
  private long newest;
  private long count; // of the kept revisions
  private final AtomicLong bytes = new AtomicLong(); // other threads only read it
  private final AtomicLong evicted = new AtomicLong();
  private volatile long evictedAtMillis;
  private volatile boolean evictedByCount;
  private Consumer<Changes> onEviction = _ -> {};
  private final CompactedChanges compacted = new CompactedChanges();

  /**
   * The bytes of values that have left the store without a change, by the revision that has them.
   */
  private final Map<Long, Long> movedBytes = new HashMap<>();

  /**
   * The kept revisions. Readers see either all of a revision bump or nothing of it.
   *
   * @param earlier those before the last bumps, the oldest first; usually there were no bumps
   * @param begun the revision before the first one in the window
   */
  private record Kept(List<Span> earlier, long begun, Window window) {}

  /** The revisions between two bumps. There may be none. */
  private record Span(long first, long last, Window window) {}

  /** Revisions in chunks of equal size, so that a revision is located without a search. */
  private record Window(long firstChunk, List<AtomicReferenceArray<@Nullable Changes>> chunks) {
    @Nullable AtomicReferenceArray<@Nullable Changes> of(long revision) {
      long position = (revision >>> CHUNK_BITS) - firstChunk;
      return position < 0 || position >= chunks.size() ? null : chunks.get((int) position);
    }
  }

  /** Creates an empty history. The first revision to add is {@code revision + 1}. */
  @DomainOnly
  public ChangeHistory(Supplier<Retention> limits, long revision) {
    this.limits = limits;
    beginAt(revision);
  }

  /** Drops all changes. The next revision to add is {@code revision + 1}. Apply thread only. */
  @DomainOnly
  public void beginAt(long revision) {
    floorMillis = revision == 0 ? 0 : UNDATED;
    floor = revision; // first, so that a reader that misses a revision sees the floor
    newest = revision;
    bytes.set(0);
    movedBytes.clear();
    count = 0;
    all = new Kept(List.of(), revision, new Window(revision >>> CHUNK_BITS, List.of()));
  }

  /** Leaves out the revisions up to this one, which nothing will have. Apply thread only. */
  @DomainOnly
  public void bumpTo(long revision) {
    Kept before = all;
    List<Span> spans = new ArrayList<>(before.earlier());
    if (spans.isEmpty() || newest > before.begun()) { // else the last bump becomes longer
      spans.add(new Span(Math.max(floor, before.begun()) + 1, newest, before.window()));
    }
    newest = revision;
    all = new Kept(List.copyOf(spans), revision, new Window(revision >>> CHUNK_BITS, List.of()));
  }

  /** Returns the revision itself, or the first one after it if the history skips it. */
  public long afterBump(long revision) {
    Kept now = all;
    List<Span> spans = now.earlier();
    long found = revision;
    for (int i = 0; i < spans.size(); i++) {
      long next = i + 1 < spans.size() ? spans.get(i + 1).first() : now.begun() + 1;
      if (found > spans.get(i).last() && found < next) {
        found = next; // which may be left out by the next bump
      }
    }
    return found;
  }

  /** Drops all changes up to this revision, except for those of the newest. Apply thread only. */
  @DomainOnly
  public void dropUpTo(long revision) {
    while (floor < Math.min(revision, newest - 1)) {
      compacted.offer(at(floor + 1), limitBytes());
      dropOldest();
    }
  }

  /** Drops the oldest revision if it is this one, and has replaced values. Apply thread only. */
  @DomainOnly
  public void dropIfReplacing(long revision) {
    Changes oldest = revision == floor + 1 ? at(revision) : null;
    if (oldest != null && oldest.changes().stream().anyMatch(change -> change.before() != null)) {
      compacted.offer(oldest, limitBytes());
      dropOldest();
    }
  }

  /** Returns the compacted changes that are kept for open watches. */
  public CompactedChanges compacted() {
    return compacted;
  }

  /** Returns the newest revision whose changes, like all earlier ones, have been dropped. */
  public long floor() {
    return floor;
  }

  /** Returns the changes of the revision, or null if they were dropped or do not exist yet. */
  public @Nullable Changes at(long revision) {
    Kept now = all;
    Changes found = at(revision, now.window());
    for (Span span : found == null ? now.earlier() : List.<Span>of()) {
      if (span.first() <= revision && revision <= span.last()) {
        return at(revision, span.window());
      }
    }
    return found;
  }

  private static @Nullable Changes at(long revision, Window window) {
    AtomicReferenceArray<@Nullable Changes> chunk = window.of(revision);
    return chunk == null ? null : chunk.get(slot(revision));
  }

  /**
   * Returns the changes of this revision and the earlier ones, the newest first. The list ends
   * where the history begins, or skips a revision.
   */
  public List<Changes> backFrom(long revision) {
    List<Changes> found = new ArrayList<>();
    for (Changes next = at(revision); next != null; next = at(next.revision() - 1)) {
      found.add(next);
    }
    return found;
  }

  /**
   * Returns the revision that was the newest at a time, or the floor if that revision was dropped.
   *
   * @param published the revision of a view, which is returned if it is not later than the time
   */
  public long revisionAt(long millis, long published) {
    long found = floor;
    long low = found + 1;
    long high = published;
    while (low <= high) {
      long middle = (low + high) >>> 1;
      long probed = afterBump(middle);
      Changes changes = at(probed);
      if (probed > high || (changes != null && changes.atMillis() > millis)) {
        high = middle - 1;
      } else {
        found = probed;
        low = probed + 1;
      }
    }
    return found;
  }

  /** Returns the time of a kept revision or of the floor, and otherwise {@link #UNDATED}. */
  long millisOf(long revision) {
    Changes changes = at(revision);
    if (changes != null) {
      return changes.atMillis();
    }
    return revision == floor ? floorMillis : UNDATED;
  }

  /**
   * Returns the version that a revision wrote to the key, if its change is kept, or the oldest
   * change has replaced it. Otherwise returns null.
   */
  public @Nullable VersionedValue versionOf(Key key, long modRevision) {
    Changes changes = at(Math.max(modRevision, floor + 1));
    for (KeyChange change : changes == null ? List.<KeyChange>of() : changes.changes()) {
      VersionedValue version =
          change.now().modRevision() == modRevision ? change.now() : change.before();
      if (version != null && version.modRevision() == modRevision && change.key().equals(key)) {
        return version;
      }
    }
    return null;
  }

  /** Returns the number of revisions that were dropped because they exceeded the limits. */
  public long evicted() {
    return evicted.get();
  }

  /** Returns the time of the last of these revisions, in milliseconds since the epoch. */
  public long evictedAtMillis() {
    return evictedAtMillis;
  }

  /** Returns whether the limit in revisions, not that in bytes, caused the last eviction. */
  public boolean evictedByCount() {
    return evictedByCount;
  }

  /** Passes the versions before and after each change to the visitor. Any thread may call this. */
  @DomainOnly
  public void forEachVersion(BiConsumer<Key, VersionedValue> visitor) {
    Kept now = all;
    now.earlier().forEach(span -> forEachVersion(span.window(), visitor));
    forEachVersion(now.window(), visitor);
  }

  private static void forEachVersion(Window window, BiConsumer<Key, VersionedValue> visitor) {
    for (AtomicReferenceArray<@Nullable Changes> chunk : window.chunks()) {
      for (int i = 0; i < CHUNK; i++) {
        Changes changes = chunk.get(i);
        for (KeyChange change : changes == null ? List.<KeyChange>of() : changes.changes()) {
          visitor.accept(change.key(), change.now());
          if (change.before() != null) {
            visitor.accept(change.key(), change.before());
          }
        }
      }
    }
  }

  private static int slot(long revision) {
    return (int) (revision & (CHUNK - 1));
  }

  /** Adds the changes of the next revision. Apply thread only. */
  @DomainOnly
  public void add(Changes changes) {
    if (changes.revision() != newest + 1) {
      throw new IllegalArgumentException(
          "revision " + changes.revision() + " cannot follow " + newest);
    }
    newest = changes.revision();
    bytes.addAndGet(changes.approximateBytes());
    count++;
    AtomicReferenceArray<@Nullable Changes> chunk = all.window().of(newest);
    if (chunk == null) {
      chunk = grow();
    }
    chunk.set(slot(newest), changes);
    trim();
  }

  /** Returns the approximate memory of the changes, in bytes. */
  public long bytes() {
    return bytes.get();
  }

  /** Returns the most memory that the changes may take now, in bytes. */
  public long limitBytes() {
    return limits.get().bytes();
  }

  /**
   * Counts a value whose key has moved to another group. No later change counts it, but the change
   * that wrote it still holds it. Apply thread only.
   */
  @DomainOnly
  public void countMoved(VersionedValue version) {
    if (at(version.modRevision()) != null) {
      long size = MemoryEstimate.inHistory(version.value());
      movedBytes.merge(version.modRevision(), size, Long::sum);
      bytes.addAndGet(size);
      trim();
    }
  }

  /** Sets the listener for the changes that {@link #trim} drops. Apply thread only. */
  @DomainOnly
  public void onEviction(Consumer<Changes> listener) {
    onEviction = listener;
  }

  /** Drops the changes that exceed the limits. Apply thread only. */
  public void trim() {
    Retention retention = limits.get();
    while (floor + 1 < newest
        && (count > retention.revisions() || bytes.get() > retention.bytes())) {
      Changes oldest = at(floor + 1);
      if (oldest != null) {
        evictedAtMillis = oldest.atMillis();
        evictedByCount = count > retention.revisions();
        evicted.incrementAndGet();
        onEviction.accept(oldest);
      }
      dropOldest();
    }
  }

  /** Appends a chunk, and drops the chunks that are empty. */
  private AtomicReferenceArray<@Nullable Changes> grow() {
    Kept now = all;
    long first = (Math.max(floor, now.begun()) + 1) >>> CHUNK_BITS;
    List<AtomicReferenceArray<@Nullable Changes>> chunks = new ArrayList<>();
    for (long i = first; i < newest >>> CHUNK_BITS; i++) {
      AtomicReferenceArray<@Nullable Changes> kept = now.window().of(i << CHUNK_BITS);
      if (kept != null) {
        chunks.add(kept);
      } else {
        first = i + 1;
      }
    }
    AtomicReferenceArray<@Nullable Changes> added = new AtomicReferenceArray<>(CHUNK);
    chunks.add(added);
    all = new Kept(now.earlier(), now.begun(), new Window(first, List.copyOf(chunks)));
    return added;
  }

  private void dropOldest() {
    long oldest = floor + 1;
    Kept now = all;
    List<Span> spans = now.earlier();
    Span span = spans.isEmpty() ? null : spans.getFirst();
    if (span != null && oldest > span.last()) {
      floorMillis = UNDATED;
      floor = spans.size() > 1 ? spans.get(1).first() - 1 : now.begun();
      all = new Kept(List.copyOf(spans.subList(1, spans.size())), now.begun(), now.window());
      return;
    }
    AtomicReferenceArray<@Nullable Changes> chunk =
        (span == null ? now.window() : span.window()).of(oldest);
    Changes dropped = chunk == null ? null : chunk.get(slot(oldest));
    floorMillis = dropped == null ? UNDATED : dropped.atMillis();
    floor = oldest; // first, so that a reader that misses the changes sees the floor
    if (chunk != null && dropped != null) {
      Long moved = movedBytes.isEmpty() ? null : movedBytes.remove(oldest);
      bytes.addAndGet(-dropped.approximateBytes() - (moved == null ? 0 : moved));
      count--;
      chunk.set(slot(oldest), null);
    }
  }
}
