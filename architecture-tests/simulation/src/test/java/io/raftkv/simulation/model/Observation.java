package io.raftkv.simulation.model;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.RangeDeletionReply;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The effect of a write, as its reply reports it.
 *
 * @param revision the revision that the reply names; 0 if it names none
 * @param results the results as a flat list; null if the reply lacks them
 */
record Observation(long revision, @Nullable List<Object> results) {
  private static final String ABSENT = "absent";

  /** Returns what the reply says; null if the write did nothing, or the reply does not know. */
  static @Nullable Observation of(SimulatedUser user, Object reply) {
    return switch (reply) {
      case WriteReply.Applied(Outcome outcome) -> of(outcome);
      case TxnReply.Failed(WriteReply why) -> of(user, why);
      case OrderedTxnReply.Failed(WriteReply why) -> of(user, why);
      case TxnReply.Unread unread -> new Observation(unread.revision(), null);
      case OrderedTxnReply.Unread unread -> new Observation(unread.revision(), null);
      case RangeDeletionReply.Done done -> new Observation(done.revision(), List.of(done.keys()));
      case TxnReply.Done done -> {
        List<Object> results = new ArrayList<>(List.of(done.succeeded()));
        done.results().forEach(result -> results.add(flat(result)));
        yield new Observation(done.revision(), results);
      }
      case OrderedTxnReply.Done done -> {
        List<Object> results = new ArrayList<>();
        add(results, user, done.chosen());
        yield new Observation(done.revision(), results);
      }
      default -> null;
    };
  }

  private static @Nullable Observation of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written(long revision, long version) ->
          new Observation(revision, List.of(version));
      case Outcome.Deleted(long revision, boolean existed) ->
          new Observation(revision, List.of(existed ? 1L : 0L));
      case Outcome.BatchApplied(long revision, List<Long> versions) ->
          new Observation(revision, List.copyOf(versions));
      case Outcome.DeadlineSet(long revision) -> new Observation(revision, List.of());
      case Outcome.PreconditionFailed failed -> new Observation(0, List.of(failed));
      case Outcome.KeyNotFound _ -> new Observation(0, List.of(Evaluation.KEY_NOT_FOUND));
      default -> null;
    };
  }

  private static Object flat(TxnReply.Result result) {
    return switch (result) {
      case TxnReply.Result.Put(long version) -> version;
      case TxnReply.Result.Deleted(boolean existed) -> existed ? 1L : 0L;
      case TxnReply.Result.Read(VersionedValue seen) -> seen == null ? ABSENT : seen;
    };
  }

  private static void add(List<Object> results, SimulatedUser user, OrderedTxnReply.Chosen chosen) {
    results.add(chosen.succeeded());
    for (OrderedTxnReply.Result result : chosen.results()) {
      switch (result) {
        case OrderedTxnReply.Result.Written(long version) -> results.add(version);
        case OrderedTxnReply.Result.Deleted(long keys) -> results.add(keys);
        case OrderedTxnReply.Result.Nested(var inner) -> add(results, user, inner);
        case OrderedTxnReply.Result.Read(List<KeyEntry> entries, boolean hasMore, long total) -> {
          entries.forEach(
              entry -> results.addAll(List.of(user.toStore(entry.key()), entry.versioned())));
          results.add(hasMore);
          results.add(total);
        }
      }
    }
  }

  boolean fits(Evaluation expected) {
    return results == null
        || (results.size() == expected.results.size()
            && IntStream.range(0, results.size())
                .allMatch(i -> fits(results.get(i), expected.results.get(i))));
  }

  private static boolean fits(Object seen, Object expected) {
    if (expected instanceof Version version) {
      return seen instanceof VersionedValue stored
          ? version.matches(stored)
          : seen.equals(ABSENT) && !version.exists();
    }
    return seen.equals(expected);
  }
}
