package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.ImageVisit;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.SurveyVisit;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.application.visit.WatchVisit;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Answers nodes that lack the replica of a shard that this node has. The other node has admitted
 * the client, and judges what the client may see. Thread-safe; does not block.
 */
public final class Reception {
  private static final VisitReply ABSENT = new VisitReply.Absent();

  /** The greatest size of the keys in one answer. A message between nodes has 64 MiB at most. */
  private static final long KEY_BYTES_MAX = 60L << 20;

  /** The most that a transaction reads for another node. A message between nodes has 64 MiB. */
  private static final long READ_BYTES_MAX = 40L << 20;

  private final ShardGroups groups;
  private final HostedWatches watches;
  private final PinnedImages images;

  /** Creates the reception of the groups of this node. */
  public Reception(ShardGroups groups, HostedWatches watches) {
    this.groups = groups;
    this.watches = watches;
    this.images = new PinnedImages(groups, PinnedImages.KEPT);
  }

  /** Answers a question. */
  public CompletableFuture<VisitReply> answer(Visit visit) {
    Group group = visit.shard() == 0 ? groups.first() : groups.of(visit.shard());
    if (group == null
        || !(needsKeys(visit.question()) ? Part.isReady(group) : Part.takesPart(group))) {
      return CompletableFuture.completedFuture(ABSENT);
    }
    LocalPlace place = new LocalPlace(groups, visit.shard(), group);
    return switch (visit.question()) {
      case Visit.Request(Sender sender, StoreCall.RunOrdered(var txn, var id), long nextAttempt) ->
          place.write(
              sender, new StoreCall.RunOrdered(txn.readingAtMost(READ_BYTES_MAX), id), nextAttempt);
      case Visit.Request(Sender sender, StoreCall.Write call, long nextAttempt) ->
          place.write(sender, call, nextAttempt);
      case Visit.Request(Sender sender, StoreCall.Read call, _) -> place.read(sender, call);
      case Visit.Recall question -> place.recall(question).thenApply(reply -> reply);
      case Visit.TakeClaim question -> place.claim(question);
      case Visit.AskHolds(var keys) -> place.holds(keys).thenApply(reply -> reply);
      case Visit.AskLeased(long lease, var within, int keysAtMost) ->
          place.leased(lease, within, keysAtMost).thenApply(Reception::bounded);
      case Visit.EndCopy(var lease) -> place.endCopy(lease).thenApply(VisitReply.CopyEnded::new);
      case Visit.Step(var command) -> place.submit(command).thenApply(VisitReply.Written::new);
      case Visit.AmendDirectory(long revision) ->
          place.amendDirectory(revision).thenApply(done -> new VisitReply.Holds(done, null));
      case SurveyVisit question -> groups.distant().survey().answer(place, question);
      case ImageVisit question -> images.answer(group, question);
      case WatchVisit question -> watches.answer(visit.shard(), question);
    };
  }

  private static VisitReply bounded(VisitReply.Keys reply) {
    return reply.keys().stream().mapToLong(key -> 8 + key.size()).sum() > KEY_BYTES_MAX
        ? new VisitReply.Keys(List.of(), Refusal.TOO_LARGE)
        : reply;
  }

  /** Returns whether the group of a new shard must not answer the question yet. */
  private static boolean needsKeys(Visit.Question question) {
    return question instanceof Visit.Request
        || question instanceof ImageVisit
        || question instanceof WatchVisit;
  }
}
