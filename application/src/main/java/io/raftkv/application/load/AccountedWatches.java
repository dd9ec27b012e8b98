package io.raftkv.application.load;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** A caller's watches, whose changes count as events, and whose initial keys count as scanned. */
record AccountedWatches(Watches watches, LoadAccount account, Caller caller, IntSupplier port)
    implements Watches {
  @Override
  public Watch open(WatchQuery query, Watcher watcher) {
    return watches.open(
        query,
        new Watcher() {
          @Override
          public boolean isReady() {
            return watcher.isReady();
          }

          @Override
          public void next(WatchSignal signal) {
            count(query, signal);
            watcher.next(signal);
          }

          @Override
          public void next(WatchSignal signal, ResumeToken after) {
            count(query, signal);
            watcher.next(signal, after);
          }

          @Override
          public void pause() {
            watcher.pause();
          }

          @Override
          public boolean joinsParts() {
            return watcher.joinsParts();
          }

          @Override
          public long joinedBytes() {
            return watcher.joinedBytes();
          }
        });
  }

  @Override
  public boolean isInOneShard(KeyRange range) {
    return watches.isInOneShard(range);
  }

  private void count(WatchQuery query, WatchSignal signal) {
    long bytes = 0;
    if (signal instanceof WatchSignal.Changed changed) {
      List<KeyChange> changes = changed.shown();
      for (KeyChange change : changes) {
        bytes += sizeOf(change.key(), change.now());
      }
      account.addEvents(
          caller, port, () -> subjectOf(changes), new Cost(0, bytes, 0, changes.size()));
    } else if (signal instanceof WatchSignal.Initial initial) {
      for (KeyEntry entry : initial.entries()) {
        bytes += sizeOf(entry.key(), entry.versioned());
      }
      account.addEvents(
          caller, port, () -> Subject.of(query.range()), Cost.of(bytes, initial.entries().size()));
    }
  }

  private static long sizeOf(Key key, VersionedValue version) {
    return (long) key.size() + (version.isTombstone() ? 0 : version.value().size());
  }

  private static @Nullable Subject subjectOf(List<KeyChange> changes) {
    Subject subject = null;
    for (KeyChange change : changes) {
      subject = Subject.of(change.key()).with(subject);
    }
    return subject;
  }
}
