package io.raftkv.adapters.grpc.etcd.watch;

import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.protocol.etcd.Event;
import io.raftkv.protocol.etcd.KeyValue;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Makes the events that etcd's Watch service reports. Thousands of watches may report the same
 * changes, one after the other, so they share the messages of the latest changes. Thread-safe.
 */
final class ChangeEvents {
  private static final int CHANGES = 2048;

  private record Made(KeyChange of, Event event) {}

  /**
   * Two slots for each change: without and with previous values. Weak, since values may be large.
   */
  private final AtomicReferenceArray<@Nullable WeakReference<Made>> latest =
      new AtomicReferenceArray<>(2 * CHANGES);

  /**
   * Returns the event for a change.
   *
   * @param revision our revision that made the change
   * @param previous whether the event shows the key as it was before
   */
  @SuppressWarnings("ReferenceEquality") // a change is one object, for all watches
  Event of(KeyChange change, long revision, boolean previous) {
    int slot = 2 * Math.floorMod(System.identityHashCode(change), CHANGES) + (previous ? 1 : 0);
    WeakReference<Made> kept = latest.get(slot);
    Made known = kept == null ? null : kept.get();
    if (known != null && known.of() == change) {
      return known.event();
    }
    Made made = new Made(change, make(change, revision, previous));
    latest.set(slot, new WeakReference<>(made));
    return made.event();
  }

  private static Event make(KeyChange change, long revision, boolean previous) {
    Event.Builder event = Event.newBuilder();
    if (change.now().isTombstone()) {
      event
          .setType(Event.EventType.DELETE)
          .setKv(
              KeyValue.newBuilder()
                  .setKey(EtcdMessages.bytes(change.key()))
                  .setModRevision(ResponseHeaders.toEtcd(revision)));
    } else {
      event.setKv(EtcdMessages.keyValue(change.key(), change.now(), true));
    }
    if (previous && change.before() != null) {
      event.setPrevKv(EtcdMessages.keyValue(change.key(), change.before(), true));
    }
    return event.build();
  }
}
