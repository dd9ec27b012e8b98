package io.raftkv.adapters.grpc;

import io.raftkv.application.api.PageReply;
import io.raftkv.application.edge.ListCursor;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.state.KeyEntry;
import io.raftkv.protocol.kvstore.ListResponse;

/** The pages of keys of the service {@code kvstore.KVStore}. */
final class LegacyPages {
  /** The most bytes of keys in a page. A page has at least one key, however long. */
  private static final long PAGE_BYTES_MAX = 3L << 20;

  private LegacyPages() {}

  static ListResponse response(PageReply.Page page, boolean reverse) {
    ListResponse.Builder response = ListResponse.newBuilder();
    Key last = null;
    long bytes = 0;
    for (KeyEntry entry : page.entries()) {
      bytes += entry.key().size();
      if (last != null && bytes > PAGE_BYTES_MAX) {
        break;
      }
      last = entry.key();
      response.addKeys(last.utf8());
    }
    boolean more = page.hasMore() || response.getKeysCount() < page.entries().size();
    response.setCount(response.getKeysCount()).setTotal(response.getKeysCount()).setHasMore(more);
    if (more && last != null) {
      response.setNextCursor(ListCursor.after(last, reverse));
    }
    return response.build();
  }
}
