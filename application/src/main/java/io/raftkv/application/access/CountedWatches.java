package io.raftkv.application.access;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.watch.PermittedWatches;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a user with a root prefix, which count against the root's quota while they are
 * open.
 */
record CountedWatches(PermittedWatches watches, TenantQuotas tenants, Key root)
    implements PermittedWatches {
  /** Ends a watch before it opens. So a refusal comes on the thread of all other signals. */
  private static final WatchPermit NO_ROOM =
      new WatchPermit() {
        @Override
        public boolean isCurrent() {
          return false;
        }

        @Override
        public Verdict authorize(KeyRange requested) {
          return new Verdict.Denied(Denial.SCOPE);
        }
      };

  @Override
  public Watch open(WatchQuery query, WatchPermit permit, Watcher watcher) {
    Refusal refusal = tenants.beginWatch(root, query.range().boundBytes());
    Counted counted = new Counted(query.range(), refusal, watcher);
    Watch watch = watches.open(query, refusal == null ? permit : NO_ROOM, counted);
    return new Watch() {
      @Override
      public void ready() {
        watch.ready();
      }

      @Override
      public void requestProgress() {
        watch.requestProgress();
      }

      @Override
      public void cancel() {
        counted.end();
        watch.cancel();
      }
    };
  }

  @Override
  public boolean isInOneShard(KeyRange range) {
    return watches.isInOneShard(range);
  }

  /** A watcher that frees its memory in the quota with its last signal. */
  private final class Counted implements Watcher {
    private final KeyRange range;
    private final @Nullable Refusal refusal;
    private final Watcher watcher;
    private final AtomicBoolean ended = new AtomicBoolean();

    Counted(KeyRange range, @Nullable Refusal refusal, Watcher watcher) {
      this.refusal = refusal;
      this.range = range;
      this.watcher = watcher;
    }

    void end() {
      if (refusal == null && ended.compareAndSet(false, true)) {
        tenants.endWatch(root, range.boundBytes());
      }
    }

    @Override
    public boolean isReady() {
      return watcher.isReady();
    }

    @Override
    public void next(WatchSignal signal) {
      watcher.next(noted(signal));
    }

    @Override
    public void next(WatchSignal signal, ResumeToken after) {
      watcher.next(noted(signal), after);
    }

    private WatchSignal noted(WatchSignal signal) {
      if (!(signal instanceof WatchSignal.Ended)) {
        return signal;
      }
      end();
      return refusal == null ? signal : new WatchSignal.Refused(refusal);
    }

    @Override
    public void pause() {
      watcher.pause();
    }
  }
}
