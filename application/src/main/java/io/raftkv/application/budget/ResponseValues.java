package io.raftkv.application.budget;

import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the values on disk that a response shows, so that a {@link Reservation} can load them. */
public final class ResponseValues {
  /**
   * The bytes that the events of one revision may always need from disk. Only the previous values
   * of a large deletion reach it, since the new values of a revision fit into one log entry.
   */
  public static final long EVENT_BYTES_MAX = 32 << 20;

  private ResponseValues() {}

  /** Returns the values of a read of one key. */
  public static List<StoredValue> of(ReadReply reply) {
    return reply instanceof ReadReply.Found found
            && found.versioned().value() instanceof StoredValue value
        ? List.of(value)
        : List.of();
  }

  /** Returns the values of a page; none if the response leaves them out. */
  public static List<StoredValue> of(PageReply reply, boolean withValues) {
    return withValues && reply instanceof PageReply.Page page ? of(page.entries()) : List.of();
  }

  /** Returns the values of these keys. */
  public static List<StoredValue> of(List<KeyEntry> entries) {
    List<StoredValue> values = new ArrayList<>();
    for (KeyEntry entry : entries) {
      add(entry.versioned(), values);
    }
    return values;
  }

  /** Returns the previous values of a deletion. */
  public static List<StoredValue> of(RangeDeletionReply reply) {
    return reply instanceof RangeDeletionReply.Done done ? of(done.previous()) : List.of();
  }

  /** Returns the values that a transaction has read. */
  public static List<StoredValue> of(TxnReply reply) {
    List<StoredValue> values = new ArrayList<>();
    if (reply instanceof TxnReply.Done done) {
      for (TxnReply.Result result : done.results()) {
        if (result instanceof TxnReply.Result.Read read) {
          add(read.versioned(), values);
        }
      }
    }
    return values;
  }

  /** Returns the values that an ordered transaction has read. */
  public static List<StoredValue> of(OrderedTxnReply reply) {
    List<StoredValue> values = new ArrayList<>();
    if (reply instanceof OrderedTxnReply.Done done) {
      add(done.chosen(), values);
    }
    return values;
  }

  /** Returns the size of the values. */
  public static long bytesOf(List<StoredValue> values) {
    return values.stream().mapToLong(Value::size).sum();
  }

  /** Returns the values of events that show each previous value that fits into so many bytes. */
  public static List<StoredValue> of(WatchSignal signal, long previousBytes) {
    long room = previousBytes;
    if (signal instanceof WatchSignal.Changed changed) {
      List<StoredValue> values = new ArrayList<>();
      for (KeyChange change : changed.shown()) {
        add(change.now(), values);
        VersionedValue before = change.before();
        if (before != null && !before.isTombstone() && before.value().size() <= room) {
          room -= before.value().size();
          add(before, values);
        }
      }
      return values;
    }
    return signal instanceof WatchSignal.Initial part ? of(part.entries()) : List.of();
  }

  private static void add(OrderedTxnReply.Chosen chosen, List<StoredValue> values) {
    for (OrderedTxnReply.Result result : chosen.results()) {
      if (result instanceof OrderedTxnReply.Result.Read read) {
        read.entries().forEach(entry -> add(entry.versioned(), values));
      } else if (result instanceof OrderedTxnReply.Result.Nested nested) {
        add(nested.chosen(), values);
      }
    }
  }

  private static void add(@Nullable VersionedValue version, List<StoredValue> values) {
    if (version != null && !version.isTombstone() && version.value() instanceof StoredValue value) {
      values.add(value);
    }
  }
}
