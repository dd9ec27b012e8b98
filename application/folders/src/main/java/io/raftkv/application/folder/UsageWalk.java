package io.raftkv.application.folder;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.SizesReply;
import io.raftkv.application.api.kv.SizesReply.Gap;
import io.raftkv.application.api.kv.SizesReply.Past;
import io.raftkv.application.api.kv.SizesReply.Place;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Feeds a {@link UsageCounter} from a caller's store, one page at a time. Each page shows its own
 * moment, so that neither compactions nor moving shards end the walk.
 */
public final class UsageWalk {
  private final KeyValueStore store;
  private final KvRequest.ListSizes keys;
  private final long changes;
  private final UsageCounter counter;
  private final Executor pool;
  private final Supplier<CompletableFuture<Boolean>> goesOn;
  private final CompletableFuture<Reply> result = new CompletableFuture<>();
  private final Set<Gap> gaps = EnumSet.noneOf(Gap.class);
  private boolean hasAllKeys;

  /** The end of a walk. */
  public sealed interface Reply {}

  /** The usage, and the reasons why a part of the history is missing from it. */
  public record Counted(SpaceUsage usage, List<Gap> gaps) implements Reply {}

  /** A page could not be read. */
  public record Failed(ReadFailure why) implements Reply {}

  /**
   * Creates a walk.
   *
   * @param keys the request for the first page of existing keys
   * @param changes the number of each group's newest changes to examine; 0 leaves the history out
   * @param goesOn is called between pages, and says whether the caller still waits
   */
  public UsageWalk(
      KeyValueStore store,
      KvRequest.ListSizes keys,
      long changes,
      UsageCounter counter,
      Executor pool,
      Supplier<CompletableFuture<Boolean>> goesOn) {
    this.store = store;
    this.keys = keys;
    this.changes = changes;
    this.counter = counter;
    this.pool = pool;
    this.goesOn = goesOn;
  }

  /** Walks to the end. Call this method once. */
  public CompletableFuture<Reply> run() {
    if (changes == 0) {
      gaps.add(Gap.LIMIT);
    }
    read(
        CompletableFuture.completedFuture(true),
        changes == 0 ? keys : keys.at(Place.first(changes, 0)));
    return result;
  }

  /** The futures of the pages form no chain, which would grow with their number. */
  private void read(CompletableFuture<Boolean> isWanted, KvRequest.ListSizes request) {
    var _ =
        isWanted
            .thenCompose(
                wanted ->
                    wanted
                        ? store.execute(request)
                        : CompletableFuture.completedFuture(request.refused(Refusal.TIMED_OUT)))
            .thenAcceptAsync(this::add, pool)
            .whenComplete(
                (_, fault) -> {
                  if (fault != null) {
                    result.completeExceptionally(fault);
                  }
                });
  }

  private void add(SizesReply reply) {
    switch (reply) {
      case ReadFailure why -> result.complete(new Failed(why));
      case Past page -> continueWith(addVersions(page));
      case SizesReply.Current page -> continueWith(addKeys(page));
    }
  }

  private void continueWith(KvRequest.@Nullable ListSizes next) {
    if (next == null) {
      result.complete(new Counted(counter.result(), List.copyOf(gaps)));
    } else {
      read(goesOn.get(), next);
    }
  }

  private KvRequest.@Nullable ListSizes addVersions(Past page) {
    page.sizes().forEach(size -> counter.addVersion(size.key(), size.valueBytes()));
    if (page.gap() != null) {
      gaps.add(page.gap());
    }
    if (page.next() != null) {
      return keys.at(page.next());
    }
    return hasAllKeys ? null : keys;
  }

  private KvRequest.@Nullable ListSizes addKeys(SizesReply.Current page) {
    page.sizes().forEach(size -> counter.addKey(size.key(), size.valueBytes()));
    if (page.hasMore()) {
      return keys.withRanges(keys.query(0).rangesAfter(page.sizes().getLast().key()));
    }
    hasAllKeys = true;
    return counter.beginRecount() ? keys.at(Place.first(changes, 0)) : null;
  }
}
