package io.raftkv.application.shard;

import io.raftkv.application.api.Cluster;
import io.raftkv.application.api.Cluster.ChangeReply;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.Shards;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.SurveyReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Shows and changes the table of shards. The {@link ShardMover} does what the table says. */
public final class ShardTable implements Shards {
  private final ShardGroups groups;
  private final int replicas;

  /**
   * Creates the use case for the groups of this node.
   *
   * @param replicas the number of nodes that are to have a new shard
   */
  public ShardTable(ShardGroups groups, int replicas) {
    this.replicas = replicas;
    this.groups = groups;
  }

  @Override
  public List<View> list() {
    SurveyReply.Description first = Survey.describe(groups.first());
    List<View> views = new ArrayList<>();
    views.add(
        new View(
            0,
            null,
            null,
            0,
            first.keys(),
            first.bytes(),
            first.revision(),
            first.leaderId(),
            groups.first().replication().cluster().lastReported().stream()
                .map(Cluster.Member::id)
                .sorted()
                .toList()));
    groups.first().stateMachine().territory().shards().forEach(shard -> views.add(view(shard)));
    return views;
  }

  private View view(Shard shard) {
    Group group = groups.of(shard.id());
    SurveyReply.Description now =
        group == null ? groups.distant().survey().description(shard) : Survey.describe(group);
    return new View(
        shard.id(),
        shard.range(),
        shard.stage(),
        shard.sinceMillis(),
        now == null ? 0 : now.keys(),
        now == null ? 0 : now.bytes(),
        now == null ? 0 : now.revision(),
        now == null ? null : now.leaderId(),
        List.copyOf(shard.replicas().keySet()));
  }

  @Override
  public CompletableFuture<Reply> split(KeyRange range) {
    Cluster cluster = groups.first().replication().cluster();
    List<Shard> shards = groups.first().stateMachine().territory().shards();
    if (shards.size() >= SHARDS_MAX) {
      return CompletableFuture.completedFuture(
          refused(
              "too_many_shards",
              "there are " + SHARDS_MAX + " shards; merge some, and wait until they are gone"));
    }
    Map<String, String> members =
        new Placement(cluster.lastReported(), shards, replicas, _ -> false).ofNew();
    if (members.isEmpty()) { // nobody would create the group
      return CompletableFuture.completedFuture(
          new Reply.Failed(new ChangeReply.Unavailable(Refusal.RECOVERING)));
    }
    return change(
        new ShardStep.Add(range, members),
        "range_taken",
        "some of these keys belong to another shard; choose a range between the shards, or merge"
            + " that shard first");
  }

  @Override
  public CompletableFuture<Reply> merge(long id) {
    boolean exists = Part.live(groups).stream().anyMatch(shard -> shard.id() == id);
    return exists
        ? change(
                new ShardStep.Merge(id, 0),
                "keys_moving",
                "the keys are still on their way to shard " + id + "; merge it once it serves them")
            .thenApply(reply -> reply instanceof Reply.Begun ? new Reply.Begun(id) : reply)
        : CompletableFuture.completedFuture(
            refused("no_such_shard", "there is no shard " + id + " with keys"));
  }

  private CompletableFuture<Reply> change(ShardStep step, String code, String reason) {
    return groups
        .first()
        .commit()
        .submit(new Command.ForShards(step))
        .thenApply(
            reply ->
                switch (reply) {
                  case WriteReply.Applied(Outcome.ShardStepDone done) ->
                      new Reply.Begun(done.number());
                  case WriteReply.Applied _, WriteReply.Denied _ -> refused(code, reason);
                  case WriteReply.Refused(var why) ->
                      new Reply.Failed(new ChangeReply.Unavailable(why));
                  case WriteReply.Unknown(String why) ->
                      new Reply.Failed(new ChangeReply.Unknown(why));
                });
  }

  private static Reply refused(String code, String reason) {
    return new Reply.Failed(new ChangeReply.Refused(code, reason));
  }
}
