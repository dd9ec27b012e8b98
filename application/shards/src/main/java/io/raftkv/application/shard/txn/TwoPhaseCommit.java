package io.raftkv.application.shard.txn;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.lease.MissingLeases;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ReadRouter;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.routing.WriteRoute;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Authors;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.TxnIntent;
import io.raftkv.domain.state.DryRun;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates one attempt of a write whose keys are in several groups.
 *
 * <ol>
 *   <li>Each group prepares an intent on its keys, and sends the keys. The group of the lowest key
 *       is the primary, and comes first.
 *   <li>This node applies the command to a copy of the keys, and so learns the mutations of each
 *       group.
 *   <li>The primary logs the decision with all mutations, and applies its own.
 *   <li>The other groups apply theirs.
 * </ol>
 *
 * <p>An attempt never waits for another transaction's intents. It gives up its own intents, so
 * there is no deadlock. If this node fails, {@link IntentResolver} ends the attempt.
 *
 * @param <R> the type of the reply
 */
public final class TwoPhaseCommit<R> {
  private final TxnLabel label;
  private final UUID id;
  private final LocalReplicas groups;
  private final RequestContext context;
  private final TransactionCounts counts;
  private final RetryBudget retries;
  private final WriteRoute route;
  private final KvRequest.Write<R> request;
  private final long primary;
  private final Map<Long, KeyRanges> keys = new LinkedHashMap<>();
  private final Map<Long, ShardHandle.Vote> votes = new ConcurrentHashMap<>();
  private final List<Long> leases;
  private Set<Long> endedLeases = Set.of();

  public TwoPhaseCommit(
      LocalReplicas groups,
      RequestContext context,
      TransactionCounts counts,
      WriteRoute route,
      KvRequest.Write<R> request) {
    AuthContext sender = context.authContext();
    this.label =
        new TxnLabel(
            groups.cluster().labels().forSteps(context.label()),
            sender == null ? null : Authors.of(sender.actor()));
    this.id = label.transaction(groups.environment().newId());
    this.groups = groups;
    this.context = context;
    this.counts = counts;
    this.retries = new RetryBudget(groups);
    this.route = route;
    this.request = request;
    route.holders().forEach((group, ranges) -> keys.put(group, KeyRanges.of(ranges)));
    this.primary = keys.keySet().iterator().next();
    this.leases = request.leases().distinct().toList();
  }

  /** Makes the attempt. The reply says {@link Refusal#MOVED} if another one may succeed. */
  public CompletableFuture<R> run() {
    if (leases.isEmpty()) {
      return prepareAll();
    }
    return groups
        .cluster()
        .whenCurrent()
        .thenCompose(
            reached -> {
              LeaseTable existing = groups.cluster().leases();
              endedLeases =
                  leases.stream()
                      .filter(lease -> existing.get(lease) == null)
                      .collect(Collectors.toSet());
              return reached.refusal() == null
                  ? prepareAll()
                  : abort(request.refused(reached.refusal()));
            });
  }

  private Stream<Long> others() {
    return keys.keySet().stream().skip(1);
  }

  private KeyRanges keysOf(long group) {
    return Objects.requireNonNull(keys.get(group));
  }

  private CompletableFuture<R> prepareAll() {
    return prepare(Stream.of(primary))
        .thenCompose(_ -> prepare(prepareFailure() == null ? others() : Stream.of()))
        .thenCompose(
            _ -> {
              WriteReply why = prepareFailure();
              return why == null ? authorizeAndDecide() : abort(request.failed(why));
            });
  }

  private CompletableFuture<?> prepare(Stream<Long> from) {
    return CompletableFuture.allOf(
        from.map(
                group ->
                    ShardLocator.byId(group, groups)
                        .prepare(
                            new ShardRequest.PrepareAndRead(
                                new TwoPhaseCommand.Prepare(id, primary, keysOf(group)), leases))
                        .thenAccept(vote -> votes.put(group, vote)))
            .toArray(CompletableFuture[]::new));
  }

  /** Returns why a group has not prepared its intent; null if all have that were asked. */
  private @Nullable WriteReply prepareFailure() {
    for (ShardHandle.Vote vote : votes.values()) {
      if (vote instanceof ShardHandle.Vote.No(WriteReply why)) {
        return isTransient(why) ? new WriteReply.Refused(Refusal.MOVED) : why;
      }
    }
    return null;
  }

  /** Returns whether the next attempt may get further than one that has failed like this. */
  private static boolean isTransient(WriteReply why) {
    return switch (why) {
      case WriteReply.Unknown _, WriteReply.Applied(Outcome.ShardCommandRejected _) -> true;

      case WriteReply.Refused(Refusal refusal) -> LocalShard.hasLeft(refusal);
      default -> false;
    };
  }

  private ShardResponse.Prepared prepared(long group) {
    return ((ShardHandle.Vote.Yes) Objects.requireNonNull(votes.get(group))).keys();
  }

  /**
   * Authorizes the caller again, by an auth state that is as new as that of any group, and looks
   * for an earlier outcome. No other attempt of the same request can run while this one has the
   * keys.
   */
  private CompletableFuture<R> authorizeAndDecide() {
    if (request.id() != null
        && keys.keySet().stream().anyMatch(group -> prepared(group).epoch() >= route.nextEpoch())) {
      return abort(
          request.refused(Refusal.MOVED)); // the route may lack a group that has the outcome
    }
    long authRevision =
        keys.keySet().stream().mapToLong(group -> prepared(group).authRevision()).max().orElse(0);
    CompletableFuture<ShardResponse.StoredOutcome> earlier =
        route.lookupOutcome(groups, context, request.id());
    // The dry run may read values from disk, and must not hold up a thread that serves others.
    return ReadRouter.awaitAuthRevision(groups, authRevision)
        .thenCompose(
            reached ->
                reached.refusal() == null
                    ? earlier.thenComposeAsync(
                        this::decide, groups.environment().scheduler().disk())
                    : abort(request.refused(reached.refusal())));
  }

  private CompletableFuture<R> decide(ShardResponse.StoredOutcome earlier) {
    // A key that has not left with its lease yet would bring that lease into the dry run.
    Command command =
        KvRequests.command(
            new MissingLeases(endedLeases, groups.environment().random()).replacedIn(request));
    AuthContext authContext = context.authContext();
    boolean onlyReads = request instanceof KvRequest.OrderedTxn(var txn, _) && txn.onlyReads();
    Denial denial =
        onlyReads
            ? null // reads are authorized when they return
            : groups
                .cluster()
                .authorize(
                    authContext == null
                        ? command
                        : new Command.Authenticated(authContext, command));
    if (denial != null) {
      return abort(request.failed(new WriteReply.Denied(denial)));
    }
    R known = KvRequests.replyToRetry(request, earlier);
    if (known != null) {
      return abort(known);
    }
    List<KeyEntry> entries =
        keys.keySet().stream().flatMap(group -> prepared(group).entries().stream()).toList();
    DryRun dryRun;
    try {
      dryRun = new DryRun(command, entries, leases);
    } catch (UnreadableValueException e) {
      return abort(request.refused(Refusal.MOVED))
          .thenCompose(_ -> CompletableFuture.failedFuture(e));
    }
    for (long group : keys.keySet()) {
      if (dryRun.addedBytes(keysOf(group)) > prepared(group).roomBytes()) {
        return abort(request.refused(groups.shardClient().stats().whyFull(group)));
      }
    }
    if (primary == 0 && others().anyMatch(group -> isTooLarge(dryRun.mutations(keysOf(group))))) {
      return abort(request.refused(Refusal.TOO_LARGE));
    }
    if (readsTooMuch(dryRun)) {
      return abort(request.failed(new WriteReply.Applied(new Outcome.TooManyKeys())));
    }
    RequestId requestId = request.id();
    return requestId == null || onlyReads || !DedupRules.isFinal(dryRun.outcome())
        ? commit(dryRun, null)
        : commitOnce(dryRun, requestId);
  }

  private CompletableFuture<R> commitOnce(DryRun dryRun, RequestId requestId) {
    if (requestId.isSingleUse() && prepared(primary).refusesUuids()) {
      return abort(request.failed(new WriteReply.Applied(new Outcome.TooManyClients())));
    }
    return commit(
        dryRun,
        new TwoPhaseCommand.RecordedOutcome(
            DedupRules.clientOf(context.authContext(), requestId),
            requestId.sequence(),
            dryRun.outcome(),
            requestId.fingerprint()));
  }

  /** Returns whether the results of the dry run do not fit into a reply. */
  private boolean readsTooMuch(DryRun dryRun) {
    R reply = KvRequests.reply(request, dryRun.outcome(), dryRun, groups.cluster().responseKeys());
    return reply instanceof TxnReply.Unread || reply instanceof OrderedTxnReply.Unread;
  }

  /**
   * Returns whether a shard could not log these mutations. The first group takes larger entries,
   * and a transaction that it has committed must not fail in a shard.
   */
  private boolean isTooLarge(List<Mutation> mutations) {
    return new TwoPhaseCommand.Resolve(id, mutations).approximateBytes() > groups.entryBytesMax();
  }

  /** Commits even if there are no mutations: that proves that all intents have held at one time. */
  private CompletableFuture<R> commit(
      DryRun dryRun, TwoPhaseCommand.@Nullable RecordedOutcome recorded) {
    List<TxnIntent.ShardWrites> secondaryWrites =
        others()
            .map(group -> new TxnIntent.ShardWrites(group, dryRun.mutations(keysOf(group))))
            .toList();
    List<Mutation> own = dryRun.mutations(keysOf(primary));
    return ShardLocator.byId(primary, groups)
        .submit(label.proposal(new TwoPhaseCommand.Commit(id, own, secondaryWrites, recorded), own))
        .thenCompose(
            reply ->
                switch (reply) {
                  case WriteReply.Applied(Outcome.ShardCommandApplied(long revision, _)) -> {
                    counts.committed.increment();
                    yield new TxnCompletion(new ReadRouter(groups, context), keys, dryRun, revision)
                        .run(
                            new TxnIntent(id, primary, keysOf(primary), secondaryWrites),
                            label,
                            request,
                            retries);
                  }
                  case WriteReply.Unknown _ ->
                      CompletableFuture.completedFuture(request.failed(reply));
                  default ->
                      abort(
                          isTransient(reply)
                              ? request.refused(Refusal.MOVED)
                              : request.failed(reply));
                });
  }

  /** Frees the keys of an attempt that will never be committed. */
  private CompletableFuture<R> abort(R reply) {
    counts.aborted.increment();
    votes.forEach(
        (group, vote) -> {
          if (!(vote instanceof ShardHandle.Vote.No(WriteReply.Refused _))) {
            var _ =
                ShardLocator.byId(group, groups).submit(new TwoPhaseCommand.Resolve(id, List.of()));
          }
        });
    return CompletableFuture.completedFuture(reply);
  }
}
