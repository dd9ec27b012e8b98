package io.raftkv.adapters.grpc.etcd.kv;

import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeRequest.SortOrder;
import io.raftkv.protocol.etcd.RangeRequest.SortTarget;
import io.raftkv.protocol.etcd.ResponseHeader;
import java.util.Comparator;
import java.util.List;

/**
 * The plan for a valid Range request of etcd: the keys to read, and the response to make from them.
 */
public record RangePlan(RangeRequest request, KeyRange range) {
  public static RangePlan of(RangeRequest request) {
    KeyRange range = EtcdMessages.range(request.getKey(), request.getRangeEnd());
    if (request.getSortOrder() == SortOrder.UNRECOGNIZED
        || request.getSortTarget() == SortTarget.UNRECOGNIZED) {
      throw new EtcdException(EtcdErrors.INVALID_SORT);
    }
    return new RangePlan(
        request.getRevision() < 0 ? request.toBuilder().clearRevision().build() : request, range);
  }

  /** Returns whether all keys must be read although the response has a limit. */
  boolean needsAll() {
    return request.getSortTarget() != SortTarget.KEY || isFiltered();
  }

  /** Returns whether the response has another order than that of ascending keys. */
  boolean isSorted() {
    return request.getSortTarget() != SortTarget.KEY || reverse();
  }

  boolean isFiltered() {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  /** Returns whether the response shows the values, or depends on them. */
  boolean needsValues() {
    return !request.getKeysOnly() || sortsByValue();
  }

  boolean sortsByValue() {
    return request.getSortTarget() == SortTarget.VALUE;
  }

  /** Returns whether to read the keys in descending order. */
  boolean reverse() {
    return request.getSortTarget() == SortTarget.KEY && request.getSortOrder() == SortOrder.DESCEND;
  }

  /** Returns the greatest number of keys to read. */
  int limit() {
    if (request.getCountOnly()) {
      return 1;
    }
    return needsAll() || request.getLimit() <= 0
        ? Integer.MAX_VALUE
        : (int) Math.min(request.getLimit(), Integer.MAX_VALUE - 1);
  }

  /** Returns whether the number of all keys is only known after a count. */
  boolean counts() {
    return request.getCountOnly() || limit() < Integer.MAX_VALUE;
  }

  /**
   * Selects the keys of the response. A range with a limit ends early if it would be too large.
   *
   * @param entries the keys that were read
   * @param hasMore whether the range has more keys
   * @param total the number of keys in the range, if {@link #counts}
   */
  RangeResult result(
      ResponseHeader header,
      List<KeyEntry> entries,
      boolean hasMore,
      long total,
      ResponseBudget budget) {
    long count = counts() ? total : entries.size();
    boolean withValues = !request.getKeysOnly();
    if (request.getCountOnly()) {
      return new RangeResult(header, List.of(), withValues, false, count);
    }
    List<KeyEntry> all = needsAll() ? arranged(entries) : entries;
    // Only a client that reads in the order of the keys can ask for the next page.
    long room =
        request.getSortTarget() == SortTarget.KEY
            ? budget.pageBytes()
            : budget.limits().largestBytes();
    int shown = request.getLimit() > 0 ? fitting(all, room, budget.limits().keys()) : all.size();
    boolean isCut = shown < all.size();
    return new RangeResult(
        header,
        isCut ? List.copyOf(all.subList(0, shown)) : all,
        withValues,
        isCut || hasMore,
        count);
  }

  /** Returns how many keys fit into the limit and the bytes. The first one always does. */
  private int fitting(List<KeyEntry> entries, long room, int keysMax) {
    long most = Math.min(Math.min(entries.size(), keysMax), request.getLimit());
    long bytes = 0;
    int keys = 0;
    for (; keys < most; keys++) {
      bytes += ResponseBudget.bytesOf(entries.get(keys), !request.getKeysOnly());
      if (keys > 0 && bytes > room) {
        break;
      }
    }
    return keys;
  }

  private List<KeyEntry> arranged(List<KeyEntry> entries) {
    List<KeyEntry> passed =
        isFiltered()
            ? entries.stream().filter(entry -> passes(entry.versioned())).toList()
            : entries;
    if (request.getSortTarget() == SortTarget.KEY) {
      return passed;
    }
    Comparator<KeyEntry> order =
        switch (request.getSortTarget()) {
          case VERSION -> Comparator.comparingLong(entry -> entry.versioned().version());
          case CREATE -> Comparator.comparingLong(entry -> entry.versioned().createRevision());
          case MOD -> Comparator.comparingLong(entry -> entry.versioned().modRevision());
          case VALUE -> new ValueOrder(passed.size());
          case KEY, UNRECOGNIZED -> throw new IllegalStateException("checked before");
        };
    return passed.stream()
        .sorted(request.getSortOrder() == SortOrder.DESCEND ? order.reversed() : order)
        .toList();
  }

  private boolean passes(VersionedValue versioned) {
    return isWithin(
            ResponseHeaders.toEtcd(versioned.modRevision()),
            request.getMinModRevision(),
            request.getMaxModRevision())
        && isWithin(
            ResponseHeaders.toEtcd(versioned.createRevision()),
            request.getMinCreateRevision(),
            request.getMaxCreateRevision());
  }

  private static boolean isWithin(long revision, long least, long most) {
    return revision >= least && (most == 0 || revision <= most);
  }
}
