package io.raftkv.application.plan;

import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a file, of which each request has the next few. The page ends at the last of them, or
 * earlier if the store has many or large keys before it. The client then sends the rest again.
 */
public final class ImportTarget implements Target {
  private static final int SCANNED_KEYS_MAX = 2 * Steps.ATOMIC_KEYS_MAX;
  private static final Pattern INDEX = Pattern.compile("/(0|[1-9][0-9]*)(?=/|\\z)|\\[[0-9]+\\]");

  private final byte[] prefix;
  private final Options options;
  private final NavigableMap<Key, Entry> entries = new TreeMap<>();
  private final boolean entriesGoOn;
  private final List<KeyRange> lists = new ArrayList<>(); // that may have keys after the last page
  private @Nullable Key last; // of the previous page, and then of this one
  private boolean hasKeys;
  private boolean hasMore;
  private boolean isPartlyReadable;

  /**
   * The kind of import.
   *
   * @param deletes whether the other keys with the prefix go
   * @param sparesHidden whether keys stay of which a part begins with a dot
   * @param overwrites whether a key is written even if it changes after the plan has read it
   */
  public record Options(boolean deletes, boolean sparesHidden, boolean overwrites) {}

  /**
   * A key of the file.
   *
   * @param value null if the key is to be absent, as the name of a list usually is
   * @param timeToLiveMillis 0 if the key never expires
   * @param listSeparator the character between the key and an index, if the key names a list;
   *     otherwise 0. A list is one value, so its surplus elements go
   */
  public record Entry(Key key, @Nullable Value value, long timeToLiveMillis, char listSeparator) {}

  /**
   * Creates the target.
   *
   * @param entries distinct keys with the prefix. With lists or deletions, they come after those of
   *     the earlier pages
   * @param entriesGoOn whether the file has further entries
   */
  public ImportTarget(
      Cursor from, byte[] prefix, Options options, List<Entry> entries, boolean entriesGoOn) {
    this.prefix = prefix;
    this.options = options;
    this.entriesGoOn = entriesGoOn;
    entries.forEach(entry -> this.entries.put(entry.key(), entry));
    last = from.key();
    hasKeys = from.flag();
    for (int left = from.count(); left > 0; left--) {
      lists.add(new KeyRange(from.key(), true, from.key(), false));
    }
  }

  /** Returns whether the entries come too late, since an earlier page may have deleted them. */
  public boolean isOutOfOrder() {
    return (options.deletes || !lists.isEmpty()) && last != null && entries.floorKey(last) != null;
  }

  @Override
  public boolean isPartlyReadable() {
    return isPartlyReadable;
  }

  /** Returns the number of entries that this page has used. */
  public int taken() {
    return entries.size();
  }

  @Override
  public CompletableFuture<List<List<Difference>>> compare(Reads reads, KeyRules rules) {
    isPartlyReadable =
        options.deletes && !rules.limits().readable().covers(KeyRange.prefix(prefix));
    KeyRange rest = last == null ? KeyRange.ALL : KeyRange.ALL.from(last, false);
    KeyRange covered = entriesGoOn ? rest.to(entries.lastKey(), true) : rest;
    List<KeyRange> ranges = new ArrayList<>(entries.keySet().stream().map(KeyRange::of).toList());
    Stream<KeyRange> replaced =
        options.deletes
            ? Stream.of(KeyRange.prefix(prefix))
            : Stream.concat(lists.stream(), listsOfEntries());
    replaced.map(covered::and).forEach(ranges::add);
    PageQuery query =
        new PageQuery(
            KeyRanges.of(ranges).parts(),
            0,
            false,
            SCANNED_KEYS_MAX,
            Steps.ATOMIC_BYTES_MAX,
            ReadConsistency.LINEARIZABLE);
    return reads
        .scan(query)
        .thenCompose(page -> rules.apply(merge(page, rules.limits()), KeyRules.Job.FOLDER))
        .thenApply(all -> all.stream().map(List::of).toList());
  }

  private Stream<KeyRange> listsOfEntries() {
    return entries.values().stream()
        .filter(entry -> entry.listSeparator() != 0)
        .map(
            entry ->
                new KeyRange(element(entry, '0'), true, element(entry, (char) ('9' + 1)), false));
  }

  private static Key element(Entry list, char index) {
    ByteBuffer name = ByteBuffer.allocate(list.key().size() + 2);
    list.key().writeTo(name);
    return Key.wrap(name.put((byte) list.listSeparator()).put((byte) index).array());
  }

  private List<Difference> merge(PageReply.Page present, WriteLimits limits) {
    Set<Key> starts =
        Stream.concat(lists.stream(), listsOfEntries())
            .map(KeyRange::from)
            .collect(Collectors.toSet());
    hasMore = present.hasMore() || entriesGoOn;
    if (hasMore) {
      Key end = present.hasMore() ? present.entries().getLast().key() : entries.lastKey();
      entries.tailMap(end, false).clear();
      listsOfEntries().forEach(lists::add);
      lists.removeIf(list -> !list.reachesUpTo(end));
      last = end;
    }
    NavigableMap<Key, Difference> found = new TreeMap<>();
    present.entries().stream()
        .filter(
            stored ->
                options.deletes
                    || entries.containsKey(stored.key())
                    || isElement(stored.key(), starts))
        .forEach(stored -> found.put(stored.key(), surplus(stored)));
    for (Entry entry : entries.values()) {
      Value value = entry.value();
      if (value != null) {
        Difference stored = found.get(entry.key());
        found.put(entry.key(), compare(entry, value, stored == null ? null : stored.now(), limits));
        hasKeys = true;
      }
    }
    return List.copyOf(found.values());
  }

  /** Returns whether the key belongs to an element of a list, unlike {@code hosts/10.0.0.1}. */
  private static boolean isElement(Key key, Set<Key> firstElements) {
    String name = new String(key.toByteArray(), StandardCharsets.ISO_8859_1);
    return INDEX
        .matcher(name)
        .results()
        .map(index -> name.substring(0, index.start() + 1) + "0")
        .anyMatch(
            first -> firstElements.contains(Key.wrap(first.getBytes(StandardCharsets.ISO_8859_1))));
  }

  private Difference surplus(KeyEntry stored) {
    Difference deletion = Difference.of(stored.key(), null, stored.versioned());
    return options.sparesHidden && isHidden(stored.key())
        ? deletion.leftOut(Obstacle.HIDDEN)
        : deletion;
  }

  private boolean isHidden(Key key) {
    String name =
        new String(
            key.toByteArray(),
            prefix.length,
            key.size() - prefix.length,
            StandardCharsets.ISO_8859_1);
    return name.startsWith(".") || name.contains("/.");
  }

  private Difference compare(
      Entry entry, Value value, @Nullable VersionedValue now, WriteLimits limits) {
    VersionedValue wanted =
        VersionedValue.copy(value, 1, 1, 1, Command.NO_DEADLINE, Command.NO_LEASE);
    if (entry.timeToLiveMillis() == 0 && Difference.areAlike(wanted, now)) {
      return Difference.of(entry.key(), wanted, now).kept();
    }
    boolean isBlind =
        (options.overwrites && !KeyRules.hasLease(now)) || !limits.readable().contains(entry.key());
    Difference.Action action = isBlind ? Difference.Action.OVERWRITE : Difference.Action.WRITE;
    return new Difference(entry.key(), wanted, now, action, null, entry.timeToLiveMillis());
  }

  @Override
  public Mode mode() {
    return Mode.ALL_KEYS;
  }

  @Override
  public boolean reliesOnUnchanged() {
    return !options.overwrites;
  }

  @Override
  public boolean hasMore() {
    return hasMore;
  }

  @Override
  public void save(Cursor next) {
    next.add(last).add(hasKeys).add(lists.size());
    lists.forEach(list -> next.add(list.from()).add(list.to()));
  }

  @Override
  public @Nullable PlanRefusal refusal() {
    return options.deletes && !hasKeys
        ? new PlanRefusal(
            "empty_source",
            "the source has no keys, so all keys of the prefix would go; check it, or delete the prefix instead")
        : null;
  }
}
