package io.raftkv.application.shard;

import io.raftkv.application.api.PageQuery;
import io.raftkv.application.api.PageReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.state.HeldKeys;
import io.raftkv.domain.state.KeyEntry;
import java.util.List;
import java.util.function.Predicate;

/**
 * The keys of a shard that only other nodes have, read page by page, so that this node needs no
 * memory for them. Blocks while a page is on its way.
 */
final class DistantKeys implements HeldKeys {
  private static final int PAGE_KEYS = 5_000;
  private static final long PAGE_BYTES = 2L << 20;
  private static final Sender ITSELF = new Sender(null, 0, new RequestTrace("backup", null, false));

  private final DistantPlace place;
  private final long revision;
  private int longestKeyBytes;
  private boolean isVoid;

  DistantKeys(DistantPlace place) {
    this.place = place;
    this.revision =
        page(place.shard().range(), 0, 1) instanceof PageReply.Page page ? page.storeRevision() : 0;
    this.isVoid = revision == 0;
  }

  private PageReply page(KeyRange range, long at, int limit) {
    PageQuery query =
        new PageQuery(List.of(range), at, false, limit, PAGE_BYTES, ReadConsistency.LINEARIZABLE);
    return ((VisitReply.Listed) place.read(ITSELF, new StoreCall.Scan(query)).join()).reply();
  }

  @Override
  public KeyRanges held() {
    return isVoid ? KeyRanges.NONE : KeyRanges.of(List.of(place.shard().range()));
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public int longestKeyBytes() {
    return longestKeyBytes;
  }

  @Override
  public boolean isVoid() {
    return isVoid;
  }

  @Override
  public void scan(KeyRange range, Predicate<KeyEntry> visitor) {
    KeyRange left = range;
    while (!isVoid) {
      if (!(page(left, revision, PAGE_KEYS) instanceof PageReply.Page page)) {
        isVoid = true;
        return;
      }
      for (KeyEntry entry : page.entries()) {
        longestKeyBytes = Math.max(longestKeyBytes, entry.key().size());
        if (!visitor.test(entry)) {
          return;
        }
      }
      if (!page.hasMore()) {
        return;
      }
      left = left.from(page.entries().getLast().key(), false);
    }
  }

  @Override
  public void close() {
    // Nothing is open.
  }
}
