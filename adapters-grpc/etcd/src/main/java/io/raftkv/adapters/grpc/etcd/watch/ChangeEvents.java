package io.raftkv.adapters.grpc.etcd.watch;

import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.protocol.etcd.Event;
import io.raftkv.protocol.etcd.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Makes the events that etcd's Watch service reports. Thousands of watches may report the same
 * change, one after the other, so they share the message of the latest change. Thread-safe.
 */
final class ChangeEvents {
  private record Made(KeyChange of, Event event) {}

  private volatile @Nullable Made latest;
  private volatile @Nullable Made latestWithPrevious;

  /**
   * Returns the event for a change.
   *
   * @param revision our revision that made the change
   * @param previous whether the event shows the key as it was before
   */
  @SuppressWarnings("ReferenceEquality") // a change is one object, for all watches
  Event of(KeyChange change, long revision, boolean previous) {
    Made known = previous ? latestWithPrevious : latest;
    if (known != null && known.of() == change) {
      return known.event();
    }
    Made made = new Made(change, make(change, revision, previous));
    if (previous) {
      latestWithPrevious = made;
    } else {
      latest = made;
    }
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
