package io.raftkv.application.shard;

import io.raftkv.application.group.Group;
import io.raftkv.application.visit.SurveyReply;
import io.raftkv.application.visit.SurveyVisit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The sizes and leaders of the groups, as far as this node knows them. Thread-safe. */
public final class Survey {
  private final ShardGroups groups;
  private final Map<Long, SurveyReply.Description> descriptions = new ConcurrentHashMap<>();

  Survey(ShardGroups groups) {
    this.groups = groups;
  }

  /** Returns what other nodes have told of the group; null if they have told nothing. */
  SurveyReply.@Nullable Description description(Shard shard) {
    return descriptions.get(shard.id());
  }

  /** Asks about the distant groups. Call this method every second. */
  public void look() {
    ShardMap map = groups.map();
    descriptions.keySet().removeIf(id -> map.find(id) == null);
    for (Shard shard : map.all()) {
      if (groups.of(shard.id()) == null) {
        var _ =
            groups
                .distant()
                .ask(shard, new SurveyVisit.Describe(), true)
                .thenAccept(
                    reply -> {
                      if (reply instanceof SurveyReply.Description now) {
                        descriptions.put(shard.id(), now);
                      }
                    });
      }
    }
  }

  /** Answers another node. */
  CompletableFuture<VisitReply> answer(LocalPlace place, SurveyVisit question) {
    return switch (question) {
      case SurveyVisit.Describe _ -> CompletableFuture.completedFuture(describe(place.group()));
    };
  }

  static SurveyReply.Description describe(Group group) {
    return new SurveyReply.Description(
        group.stateMachine().view().keys(),
        group.stateMachine().bytes(),
        group.stateMachine().view().revision(),
        group.replication().cluster().leadership().leaderId());
  }
}
