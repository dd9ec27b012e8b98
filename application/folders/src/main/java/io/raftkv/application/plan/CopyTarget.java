package io.raftkv.application.plan;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one folder under the names of another. A new name must be free, or have the same
 * value, deadline and lease. So a copy or rename that has stopped can be repeated.
 */
public final class CopyTarget implements Target {
  private final byte[] from;
  private final byte[] to;
  private final boolean moves;
  private @Nullable Key last; // of the old names
  private boolean hasKeys;
  private boolean hasMore;
  private boolean isPartlyReadable;

  /** Creates the target. With {@code moves}, each old name goes in the step of its new one. */
  public CopyTarget(Cursor cursor, byte[] from, byte[] to, boolean moves) {
    this.from = from;
    this.to = to;
    this.moves = moves;
    last = cursor.key();
    hasKeys = cursor.flag();
  }

  private boolean overlaps() {
    return !KeyRange.prefix(from).and(KeyRange.prefix(to)).isEmpty();
  }

  @Override
  public CompletableFuture<List<List<Difference>>> compare(Reads reads, KeyRules rules) {
    if (overlaps()) {
      return CompletableFuture.completedFuture(List.of());
    }
    isPartlyReadable = !rules.limits().readable().covers(KeyRange.prefix(from));
    KeyRange rest = last == null ? KeyRange.prefix(from) : KeyRange.prefix(from).from(last, false);
    return reads
        .scan(Reads.query(List.of(rest), 0))
        .thenCompose(
            page -> {
              hasMore = page.hasMore();
              last = hasMore ? page.entries().getLast().key() : null;
              return compare(page.entries(), reads, rules);
            });
  }

  private CompletableFuture<List<List<Difference>>> compare(
      List<KeyEntry> olds, Reads reads, KeyRules rules) {
    List<List<Difference>> keys = new ArrayList<>();
    NavigableMap<Key, KeyEntry> byNewName = new TreeMap<>();
    for (KeyEntry old : olds) {
      if (KeyRules.isContender(old.key(), old.versioned())) {
        keys.add(List.of(deletionOf(old).leftOut(Obstacle.LOCK)));
      } else if (old.key().size() - from.length + to.length > Key.MAX_BYTES) {
        keys.add(List.of(deletionOf(old).skipped(Obstacle.TOO_LARGE)));
      } else if (!reads.store().deadlines().isOver(old.versioned().deadlineMillis())) {
        byNewName.put(newName(old.key()), old);
        hasKeys = true;
      }
    }
    List<Difference> pairs = new ArrayList<>();
    return reads
        .forEach(
            byNewName.navigableKeySet(),
            (name, twin) -> {
              KeyEntry old = Objects.requireNonNull(byNewName.get(name));
              pairs.add(copyOf(old, name, twin));
              pairs.add(moves ? deletionOf(old) : deletionOf(old).kept());
            })
        .thenCompose(_ -> rules.apply(pairs, KeyRules.Job.KEYS))
        .thenApply(
            judged -> {
              for (int i = 0; i < judged.size(); i += 2) {
                keys.add(together(judged.get(i), judged.get(i + 1)));
              }
              return keys;
            });
  }

  private Key newName(Key old) {
    ByteBuffer name = ByteBuffer.allocate(old.size() - from.length + to.length).put(to);
    return Key.wrap(name.put(old.asReadOnlyBuffer().position(from.length)).array());
  }

  private static Difference deletionOf(KeyEntry old) {
    return Difference.of(old.key(), null, old.versioned());
  }

  private static Difference copyOf(KeyEntry old, Key name, @Nullable VersionedValue twin) {
    Difference creation = Difference.of(name, old.versioned(), null);
    if (twin == null) {
      return creation;
    }
    return Difference.areAlike(twin, old.versioned())
        ? Difference.of(name, old.versioned(), twin).kept()
        : creation.skipped(Obstacle.EXISTS);
  }

  /** Half of a rename is no plan. A twin that stays is a condition of the old name's deletion. */
  private List<Difference> together(Difference copy, Difference old) {
    if (copy.obstacle() != null || !moves) {
      return List.of(copy);
    }
    return old.obstacle() != null ? List.of(old) : List.of(copy, old);
  }

  @Override
  public Mode mode() {
    return Mode.ALL_KEYS;
  }

  @Override
  public boolean isPartlyReadable() {
    return isPartlyReadable;
  }

  @Override
  public boolean hasMore() {
    return hasMore;
  }

  @Override
  public void save(Cursor next) {
    next.add(last).add(hasKeys);
  }

  @Override
  public @Nullable PlanRefusal refusal() {
    if (overlaps()) {
      return new PlanRefusal(
          "folders_overlap",
          "one of the two folders lies within the other; go through a third one");
    }
    return hasKeys
        ? null
        : new PlanRefusal("empty_source", "no key begins with the name of the old folder");
  }
}
