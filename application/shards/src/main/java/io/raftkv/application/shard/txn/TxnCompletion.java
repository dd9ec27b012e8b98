package io.raftkv.application.shard.txn;

import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.shard.routing.ReadRouter;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.TxnIntent;
import io.raftkv.domain.state.DryRun;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last phase of a two-phase commit: the secondary groups apply their mutations, and the client
 * gets its reply. The dry run has all values for the reply. Only a read of a key that the
 * transaction has written needs more: the revision at which the key's group applied the mutation.
 */
final class TxnCompletion {
  /** The most later versions of a key to pass in the search for that of the transaction. */
  private static final int VERSIONS_MAX = 100;

  private final ReadRouter reader;
  private final Map<Long, KeyRanges> keys;
  private final DryRun dryRun;
  private final long revision;

  /**
   * The revisions of the groups that have resolved their intents; 0 if a group did so at another
   * request.
   */
  private final Map<Long, Long> resolved = new ConcurrentHashMap<>();

  /**
   * Creates the completion of one transaction.
   *
   * @param keys the keys of each group
   * @param revision the revision at which the primary has committed
   */
  TxnCompletion(ReadRouter reader, Map<Long, KeyRanges> keys, DryRun dryRun, long revision) {
    this.reader = reader;
    this.keys = keys;
    this.dryRun = dryRun;
    this.revision = revision;
  }

  /**
   * Returns the reply. A group that has not resolved its intent by then lets nobody read its keys.
   */
  <R> CompletableFuture<R> run(
      TxnIntent committed, TxnLabel label, KvRequest.Write<R> request, RetryBudget retries) {
    resolved.put(committed.primary(), revision);
    return retries
        .repeat(
            () ->
                IntentResolver.complete(reader.groups(), committed, label)
                    .thenApply(
                        now -> {
                          now.forEach(resolved::putIfAbsent);
                          return draft(request);
                        }),
            draft -> !resolved.keySet().containsAll(draft.lacking()))
        .thenCompose(draft -> draft.lacking().isEmpty() ? draft.done() : searched(draft, request));
  }

  /** A reply that is right if it lacks the revision of no group. */
  private record Draft<R>(R reply, Set<Long> lacking) {
    CompletableFuture<R> done() {
      return CompletableFuture.completedFuture(reply);
    }
  }

  private <R> Draft<R> draft(KvRequest.Write<R> request) {
    Set<Long> lacking = new HashSet<>();
    CommitRevisions revisions =
        new CommitRevisions(
            dryRun,
            revision,
            key -> {
              long group = groupOf(key);
              long known = resolved.getOrDefault(group, 0L);
              if (known == 0) {
                lacking.add(group);
              }
              return known;
            });
    return new Draft<>(revisions.reply(request, reader.groups().cluster().responseKeys()), lacking);
  }

  private long groupOf(Key key) {
    return keys.entrySet().stream()
        .filter(group -> group.getValue().contains(key))
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  /** Returns the reply with revisions from history, or one without reads if it lacks some. */
  private <R> CompletableFuture<R> searched(Draft<R> first, KvRequest.Write<R> request) {
    return CompletableFuture.allOf(
            first.lacking().stream()
                .filter(resolved::containsKey)
                .map(group -> search(group).thenAccept(found -> resolved.put(group, found)))
                .toArray(CompletableFuture[]::new))
        .thenApply(
            _ -> {
              Draft<R> last = draft(request);
              return last.lacking().isEmpty()
                  ? last.reply()
                  : KvRequests.reply(request, dryRun.outcome().at(revision), null, 0);
            });
  }

  /**
   * Finds the revision of a group's mutations; 0 if it cannot. It is that of the version which
   * follows the one read under the intent. A new key proves nothing, since others may have deleted
   * and created it again.
   */
  private CompletableFuture<Long> search(long group) {
    for (KeyChange change : dryRun.changes()) {
      VersionedValue before = change.before();
      if (before != null
          && !dryRun.isOwn(before.modRevision())
          && !change.now().isTombstone()
          && groupOf(change.key()) == group) {
        return successor(change.key(), before.modRevision(), 0, VERSIONS_MAX);
      }
    }
    return CompletableFuture.completedFuture(0L);
  }

  /**
   * Goes back from the version {@code later}, or with 0 from now, to the version read under the
   * intent.
   */
  private CompletableFuture<Long> successor(Key key, long before, long later, int versions) {
    long at = later == 0 ? KvRequest.Get.NOW : later - 1;
    return reader
        .read(
            reader.groups().map().shardOf(key),
            new KvRequest.Get(key, at, ReadConsistency.LINEARIZABLE))
        .thenCompose(
            reply -> {
              long found =
                  reply instanceof ReadReply.Found(var version, _) ? version.modRevision() : 0;
              return found > before && versions > 0
                  ? successor(key, before, found, versions - 1)
                  : CompletableFuture.completedFuture(found == before ? later : 0L);
            });
  }
}
