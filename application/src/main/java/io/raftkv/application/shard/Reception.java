package io.raftkv.application.shard;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.Place.Outcomes;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Answers nodes that lack the replica of a shard that this node has. The other node has admitted
 * the client, and judges what the client may see. Thread-safe; does not block.
 */
public final class Reception {
  private static final VisitReply ABSENT = new VisitReply.Absent();

  private final ShardGroups groups;
  private final HostedWatches watches;

  /** Creates the reception of the groups of this node. */
  public Reception(ShardGroups groups, HostedWatches watches) {
    this.groups = groups;
    this.watches = watches;
  }

  /** Answers a question. */
  public CompletableFuture<VisitReply> answer(Visit visit) {
    Group group = groups.of(visit.shard());
    if (group == null || !Part.isReady(group)) {
      return CompletableFuture.completedFuture(ABSENT);
    }
    LocalPlace place = new LocalPlace(groups, visit.shard(), group);
    return switch (visit.question()) {
      case Visit.Request(Sender sender, StoreCall.Write call) ->
          place.write(sender, call.leases().toList(), call::at, outcomes(call));
      case Visit.Request(Sender sender, StoreCall.Read call) ->
          call.at(group.store().forSender(sender)).thenApply(reply -> dated(reply, group));
      case Visit.Recall(Sender sender, StoreCall.Write call) -> place.recall(sender, call::at);
      case Visit.AskHolds(var key) -> place.holds(key).thenApply(reply -> reply);
      case Visit.AskLeased(long lease, var within, int keysAtMost) ->
          place.leased(lease, within, keysAtMost).thenApply(reply -> reply);
      case Visit.EndCopy(var lease) -> place.endCopy(lease).thenApply(VisitReply.CopyEnded::new);
      case Visit.Obey(var directory) ->
          DirectorySpread.obey(group, directory).thenApply(VisitReply.Obeys::new);
      case Visit.Describe _ -> CompletableFuture.completedFuture(describe(group));
      case Visit.OfWatch question -> watches.answer(visit.shard(), question);
    };
  }

  private static Outcomes<VisitReply> outcomes(StoreCall.Write call) {
    return new Outcomes<>() {
      @Override
      public VisitReply failed(WriteReply why) {
        return call.failed(why);
      }

      @Override
      public @Nullable WriteReply failure(VisitReply reply) {
        return reply.failure();
      }
    };
  }

  /** Adds the revision of the directory that the group knows, now that it has read. */
  private static VisitReply dated(VisitReply reply, Group group) {
    long directory = group.stateMachine().directory().revision();
    return switch (reply) {
      case VisitReply.Found(var found, long _) -> new VisitReply.Found(found, directory);
      case VisitReply.Listed(var listed, long _) -> new VisitReply.Listed(listed, directory);
      default -> reply;
    };
  }

  static VisitReply.Description describe(Group group) {
    return new VisitReply.Description(
        group.stateMachine().view().keys(),
        group.stateMachine().bytes(),
        group.stateMachine().view().revision(),
        group.replication().cluster().leadership().leaderId());
  }
}
