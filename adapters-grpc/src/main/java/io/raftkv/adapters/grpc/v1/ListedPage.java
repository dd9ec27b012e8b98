package io.raftkv.adapters.grpc.v1;

import com.google.protobuf.MessageLite;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A page of an ordered list. A page begins after a position, not after a number of items. So items
 * that are added or removed between two pages make no other item appear twice or not at all.
 *
 * @param items the items, at most as many as requested, and fewer if they are large
 * @param next the position of the last item, or an empty text if the page is the last
 */
record ListedPage<M extends MessageLite>(List<M> items, String next) {
  private static final int ITEMS_DEFAULT = 100;
  private static final int ITEMS_MAX = 1_000;

  /** The most bytes of a page. Many clients accept no messages above 4 MiB. */
  private static final int BYTES_MAX = 1 << 20;

  /**
   * Returns the page after a position.
   *
   * @param all the whole list, in ascending order of positions
   * @param after the position of the last item that was shown, or null for the first page
   */
  static <T, P extends Comparable<P>, M extends MessageLite> ListedPage<M> of(
      List<T> all, @Nullable P after, int size, Function<T, P> position, Function<T, M> message) {
    int most = size <= 0 ? ITEMS_DEFAULT : Math.min(size, ITEMS_MAX);
    List<M> items = new ArrayList<>();
    int bytes = 0;
    String last = "";
    for (T each : all) {
      if (after != null && Comparator.<P>naturalOrder().compare(position.apply(each), after) <= 0) {
        continue;
      }
      M shown = message.apply(each);
      bytes += shown.getSerializedSize();
      if (items.size() == most || (bytes > BYTES_MAX && !items.isEmpty())) {
        return new ListedPage<>(items, last);
      }
      items.add(shown);
      last = position.apply(each).toString();
    }
    return new ListedPage<>(items, "");
  }
}
