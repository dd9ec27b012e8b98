package io.raftkv.application.api.kv;

import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The reply to a read of a key's history. */
public sealed interface HistoryReply extends KvReply permits HistoryReply.Events, ReadFailure {
  /** The size up to which an event has its value, in bytes. */
  int VALUE_BYTES_MAX = 256;

  /**
   * The changes of a key, the newest first.
   *
   * @param hasMore whether the limit has cut off older changes
   * @param oldestRevision the oldest revision that can be read
   */
  record Events(
      List<Event> events,
      boolean hasMore,
      long oldestRevision,
      long storeRevision,
      @Nullable Arrival arrival)
      implements HistoryReply {
    public Events {
      events = List.copyOf(events);
    }

    /** Creates a history that goes on in no other group. */
    public Events(List<Event> events, boolean hasMore, long oldestRevision, long storeRevision) {
      this(events, hasMore, oldestRevision, storeRevision, null);
    }

    /**
     * Returns the events with the names of their authors in place of the ids, and with those of the
     * API keys.
     */
    public Events named(
        Function<UUID, @Nullable String> names, Function<UUID, @Nullable String> apiKeys) {
      return new Events(
          events.stream().map(event -> event.named(names, apiKeys)).toList(),
          hasMore,
          oldestRevision,
          storeRevision);
    }
  }

  /**
   * One change of a key.
   *
   * @param atMillis the replicated time; 0 if the value is older than the history
   * @param version the key's version afterwards; 0 if the key was removed
   * @param size the size of the value, in bytes
   * @param value null if the key was removed, or the value is long or on disk
   * @param author the user's name; null if it is unknown, or hidden from the caller
   * @param apiKey the name of the API key that the user sent; null for other credentials
   */
  record Event(
      long revision,
      long atMillis,
      KeyChange.Kind kind,
      long version,
      int size,
      @Nullable Value value,
      @Nullable UUID authorId,
      @Nullable String author,
      @Nullable String apiKey) {

    private Event named(
        Function<UUID, @Nullable String> names, Function<UUID, @Nullable String> apiKeys) {
      String name = authorId == null ? null : names.apply(authorId);
      String key = authorId == null || name == null ? null : apiKeys.apply(authorId);
      return new Event(revision, atMillis, kind, version, size, value, null, name, key);
    }
  }
}
