package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthRevision;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.AuthStateCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Copies the auth state (users and their rights) from the first group to the groups of shards.
 * Thread-safe; does not block.
 */
public final class AuthStatePropagator {
  private static final WriteReply TOO_LARGE = new WriteReply.Refused(Refusal.TOO_LARGE);

  private final LocalReplicas groups;
  private final Set<Long> inFlight =
      ConcurrentHashMap.newKeySet(); // own groups that have not answered

  public AuthStatePropagator(LocalReplicas groups) {
    this.groups = groups;
  }

  /** Brings the groups that this node leads up to this node's auth state. */
  public void reconcileLedGroups() {
    for (Shard shard : groups.map().live()) {
      Group group = groups.of(shard.id());
      if (group != null && group.replication().cluster().leads() && inFlight.add(shard.id())) {
        var _ =
            propagate(new LocalShard(groups, shard.id(), group))
                .whenComplete((_, _) -> inFlight.remove(shard.id()));
      }
    }
  }

  /**
   * Brings the groups of all shards up to this node's auth state.
   *
   * @return whether all of them have it now
   */
  public CompletableFuture<Boolean> propagateToAll() {
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (Shard shard : groups.map().live()) {
      if (shard.epoch() > 0) { // else it gets the auth state before its first key
        all = all.thenCombine(propagate(ShardLocator.ownGroup(shard, groups)), Boolean::logicalAnd);
      }
    }
    return all;
  }

  /** Brings the group up to this node's auth state, and returns whether the group has it now. */
  public CompletableFuture<Boolean> propagate(ShardHandle handle) {
    long revision = groups.cluster().auth().revision();
    if (revision == 0
        || (handle instanceof LocalShard(_, _, Group group)
            && group.stateMachine().authState().revision() >= revision)) {
      return CompletableFuture.completedFuture(true);
    }
    // Only an image shows the auth state of one moment, and the apply thread must not wait for one.
    return CompletableFuture.supplyAsync(this::authEntries, groups.waiting())
        .thenCompose(entries -> replace(handle, new ShardCommand.InstallAuthState(entries)))
        .thenCompose(
            reply ->
                reply.equals(TOO_LARGE)
                    ? handle.syncAuthState(revision)
                    : CompletableFuture.completedFuture(hasReached(reply, revision)));
  }

  /**
   * Sends the whole auth state if it may fit into an entry, since nodes of all versions know that
   * command. Its size is only an estimate, so the log has the last word.
   */
  private CompletableFuture<WriteReply> replace(ShardHandle handle, ShardCommand install) {
    return install.approximateBytes() > 1.25 * groups.entryBytesMax()
        ? CompletableFuture.completedFuture(TOO_LARGE)
        : handle.submit(new Command.ShardOp(install));
  }

  private static boolean hasReached(WriteReply reply, long revision) {
    return reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied done)
        && done.number() >= revision;
  }

  /** Does {@link ShardHandle#syncAuthState} for a group of this node. */
  CompletableFuture<Boolean> amend(LocalShard replica, long revision) {
    return ReadRouter.awaitAuthRevision(groups, revision)
        .thenCompose(
            first ->
                first.refusal() == null
                    ? replica.group().readGate().whenReadable(ReadConsistency.LINEARIZABLE)
                    : CompletableFuture.completedFuture(first))
        .thenComposeAsync(
            reached ->
                reached.refusal() == null
                    ? takeStep(replica, revision)
                    : CompletableFuture.completedFuture(false),
            groups.waiting());
  }

  private CompletableFuture<Boolean> takeStep(LocalShard replica, long revision) {
    List<AuthEntry> known;
    long nowMillis;
    try (StateImage image = replica.group().image()) {
      known = image.authEntries();
      nowMillis = image.view().clockMillis();
    }
    if (!known.isEmpty() && known.getFirst() instanceof AuthRevision(long own) && own >= revision) {
      return CompletableFuture.completedFuture(true);
    }
    // The group would forget expired tokens after each command, and get them again with the next.
    List<AuthEntry> wanted = new ArrayList<>(authEntries());
    wanted.removeIf(
        entry -> entry instanceof RevokedToken token && token.expiresMillis() <= nowMillis);
    return replica
        .submit(
            new Command.ShardOp(
                AuthStateCopy.nextStep(known, wanted, groups.commonEntryBytes() / 4)))
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied && !hasReached(reply, revision)
                    ? amend(replica, revision)
                    : CompletableFuture.completedFuture(hasReached(reply, revision)));
  }

  private List<AuthEntry> authEntries() {
    try (StateImage image = groups.first().image()) {
      return image.authEntries();
    }
  }
}
