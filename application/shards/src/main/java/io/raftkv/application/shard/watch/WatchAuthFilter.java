package io.raftkv.application.shard.watch;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Filters a watch's keys to those that its caller may see. Shards report all keys, and this node
 * authorizes.
 */
final class WatchAuthFilter {
  private final WatchPermit permit;
  private final KeyRange range;
  private final Consumer<WatchSignal.Ended> end;
  private @Nullable KeyRanges visible;

  /**
   * Creates the filter of one watch.
   *
   * @param end ends the watch
   */
  WatchAuthFilter(WatchPermit permit, KeyRange range, Consumer<WatchSignal.Ended> end) {
    this.permit = permit;
    this.range = range;
    this.end = end;
  }

  /** Returns a permit for a group's hub. Only that of the first group authorizes by itself. */
  WatchPermit permit(long group) {
    return group == 0 ? permit.another() : WatchPermit.full(permit.client());
  }

  /** Authorizes the caller anew, and ends the watch if the caller may not go on. */
  void authorize() {
    visible = KeyRanges.NONE;
    switch (permit.authorize(range)) {
      case WatchPermit.Verdict.Denied(var why) -> end.accept(new WatchSignal.Denied(why));
      case WatchPermit.Verdict.Expired _ -> end.accept(new WatchSignal.TokenExpired());
      case WatchPermit.Verdict.Refused(var why) -> end.accept(new WatchSignal.Refused(why));
      case WatchPermit.Verdict.Visible(var ranges) -> visible = KeyRanges.of(ranges);
    }
  }

  /** Returns the entries whose keys the caller may see now. */
  List<KeyEntry> filter(List<KeyEntry> all) {
    KeyRanges now = visible();
    return now.covers(range) ? all : all.stream().filter(one -> now.contains(one.key())).toList();
  }

  WatchSignal.Changed filter(WatchSignal.Changed all) {
    KeyRanges now = visible();
    return now.covers(range) ? all : all.filter(now::contains);
  }

  private KeyRanges visible() {
    if (visible == null || !permit.isCurrent()) {
      authorize();
    }
    return Objects.requireNonNull(visible);
  }
}
