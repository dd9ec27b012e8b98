package io.raftkv.application.shard.txn;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.DryRun;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Replaces the revision of a dry run in the reply to a two-phase commit by the revisions at which
 * the groups have written.
 *
 * @param primaryRevision the revision of the reply as a whole
 * @param ofKey the revision at which the group of a key has written
 */
record CommitRevisions(DryRun dryRun, long primaryRevision, ToLongFunction<Key> ofKey) {
  <R> R reply(KvRequest.Write<R> request, int keysMax) {
    Outcome outcome = dryRun.outcome();
    return switch (request) {
      case KvRequest.Txn txn ->
          request.replyOf(
              txn, in(KvRequests.reply(txn, outcome, dryRun, keysMax), txn.transaction()));
      case KvRequest.OrderedTxn txn ->
          request.replyOf(txn, in(KvRequests.reply(txn, outcome, dryRun, keysMax)));
      case KvRequest.PlainWrite _, KvRequest.DeleteRange _ ->
          KvRequests.reply(request, outcome.at(primaryRevision), dryRun, keysMax);
    };
  }

  private OrderedTxnReply in(OrderedTxnReply reply) {
    return switch (reply) {
      case OrderedTxnReply.Done(_, var chosen) ->
          new OrderedTxnReply.Done(primaryRevision, in(chosen));
      case OrderedTxnReply.Unread(_, String why) ->
          new OrderedTxnReply.Unread(primaryRevision, why);
      default -> reply;
    };
  }

  private TxnReply in(TxnReply reply, Transaction transaction) {
    if (!(reply instanceof TxnReply.Done done)) {
      return reply instanceof TxnReply.Unread(_, String why)
          ? new TxnReply.Unread(primaryRevision, why)
          : reply;
    }
    List<TxnReply.Result> results = new ArrayList<>(done.results());
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof TxnReply.Result.Read(VersionedValue found) && found != null) {
        results.set(
            i,
            new TxnReply.Result.Read(in(transaction.chosen(done.succeeded()).get(i).key(), found)));
      }
    }
    return new TxnReply.Done(primaryRevision, done.succeeded(), results);
  }

  private OrderedTxnReply.Chosen in(OrderedTxnReply.Chosen chosen) {
    return new OrderedTxnReply.Chosen(
        chosen.succeeded(), chosen.results().stream().map(this::in).toList());
  }

  private OrderedTxnReply.Result in(OrderedTxnReply.Result result) {
    return switch (result) {
      case OrderedTxnReply.Result.Nested(var inner) -> new OrderedTxnReply.Result.Nested(in(inner));
      case OrderedTxnReply.Result.Read(var entries, boolean hasMore, long total) ->
          new OrderedTxnReply.Result.Read(
              entries.stream()
                  .map(entry -> new KeyEntry(entry.key(), in(entry.key(), entry.versioned())))
                  .toList(),
              hasMore,
              total);
      default -> result;
    };
  }

  private VersionedValue in(Key key, VersionedValue found) {
    if (!dryRun.isOwn(found.modRevision())) {
      return found;
    }
    long revision = ofKey.applyAsLong(key);
    return VersionedValue.copy(
        found.value(),
        found.version(),
        dryRun.isOwn(found.createRevision()) ? revision : found.createRevision(),
        revision,
        found.deadlineMillis(),
        found.lease());
  }
}
