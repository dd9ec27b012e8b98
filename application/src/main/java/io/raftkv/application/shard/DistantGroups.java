package io.raftkv.application.shard;

import io.raftkv.application.visit.Neighbours;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The way to the groups in which this node takes no part. Thread-safe; does not block. */
public final class DistantGroups {
  /** The longest time to wait for one node if another one can answer as well. */
  private static final Duration ATTEMPT = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofMillis(20);

  private final ShardGroups groups;
  private final String nodeId;
  private final Neighbours neighbours;
  private final Map<Long, String> preferred = new ConcurrentHashMap<>();
  private final Map<Long, VisitReply.Description> descriptions = new ConcurrentHashMap<>();

  /**
   * Creates the way from this node.
   *
   * @param nodeId the id of this node
   */
  public DistantGroups(ShardGroups groups, String nodeId, Neighbours neighbours) {
    this.groups = groups;
    this.nodeId = nodeId;
    this.neighbours = neighbours;
  }

  /**
   * Asks one of the nodes that have the shard.
   *
   * @param repeatable whether the question may be asked twice
   * @return the answer; {@link VisitReply.Absent} if the shard seems to have moved to other nodes
   */
  CompletableFuture<VisitReply> ask(Shard shard, Visit.Question question, boolean repeatable) {
    long end = System.nanoTime() + groups.first().commit().deadline().toNanos();
    return new Inquiry(new Visit(shard.id(), question), repeatable, end).run(nodes(shard));
  }

  /** Returns the nodes that have the shard, beginning with the one that leads its group. */
  private List<Map.Entry<String, String>> nodes(Shard shard) {
    List<Map.Entry<String, String>> nodes = new ArrayList<>();
    String first = preferred.get(shard.id());
    for (Map.Entry<String, String> node : shard.replicas().entrySet()) {
      if (node.getKey().equals(first)) {
        nodes.addFirst(node);
      } else if (!node.getKey().equals(nodeId)) {
        nodes.add(node);
      }
    }
    return nodes;
  }

  /** Returns the addresses of the nodes that have the shard, the best one first. */
  List<String> addresses(Shard shard) {
    return nodes(shard).stream().map(Map.Entry::getValue).toList();
  }

  /** Asks this node, and no other one. */
  CompletableFuture<VisitReply> askNode(
      String address, Shard shard, Visit.Question question, Duration deadline) {
    return neighbours.ask(address, new Visit(shard.id(), question), deadline);
  }

  /** Returns the reply once this node knows the directory that the distant group knew. */
  <T> CompletableFuture<T> obeying(VisitReply reply, T known) {
    long revision =
        switch (reply) {
          case VisitReply.Found(var _, long directory) -> directory;
          case VisitReply.Listed(var _, long directory) -> directory;
          default -> 0;
        };
    return LocalPlace.obeying(groups, revision, known);
  }

  /** Returns what is known of the group's size and leader; null if nothing is. */
  VisitReply.@Nullable Description description(Shard shard) {
    return descriptions.get(shard.id());
  }

  /** Asks for the sizes and leaders of the distant groups. Call this method every other second. */
  public void look() {
    List<Shard> shards = groups.first().stateMachine().territory().shards();
    descriptions.keySet().removeIf(id -> shards.stream().noneMatch(shard -> shard.id() == id));
    for (Shard shard : shards) {
      if (groups.of(shard.id()) == null && !nodes(shard).isEmpty()) {
        var _ =
            ask(shard, new Visit.Describe(), true)
                .thenAccept(
                    reply -> {
                      if (reply instanceof VisitReply.Description now) {
                        descriptions.put(shard.id(), now);
                        if (now.leaderId() != null) {
                          preferred.put(shard.id(), now.leaderId());
                        }
                      }
                    });
      }
    }
  }

  /** One question on its way from node to node. */
  private final class Inquiry {
    private final Visit visit;
    private final boolean repeatable;
    private final long endNanos;

    Inquiry(Visit visit, boolean repeatable, long endNanos) {
      this.visit = visit;
      this.repeatable = repeatable;
      this.endNanos = endNanos;
    }

    CompletableFuture<VisitReply> run(List<Map.Entry<String, String>> nodes) {
      return ask(nodes, new VisitReply.Absent());
    }

    private CompletableFuture<VisitReply> ask(
        List<Map.Entry<String, String>> left, VisitReply last) {
      Duration time = Duration.ofNanos(endNanos - System.nanoTime());
      if (left.isEmpty() || !time.isPositive()) {
        return last instanceof VisitReply.Lost && time.compareTo(PAUSE) > 0
            ? again()
            : CompletableFuture.completedFuture(last);
      }
      boolean isPatient = !repeatable || left.size() == 1;
      return neighbours
          .ask(
              left.getFirst().getValue(),
              visit,
              isPatient || time.compareTo(ATTEMPT) < 0 ? time : ATTEMPT)
          .thenCompose(
              reply ->
                  switch (reply) {
                    case VisitReply.Lost(boolean mayBeDone, String _)
                        when mayBeDone && !repeatable ->
                        CompletableFuture.completedFuture(reply);
                    case VisitReply.Lost _ -> ask(left.subList(1, left.size()), reply);
                    case VisitReply.Absent _ ->
                        ask(
                            left.subList(1, left.size()),
                            last instanceof VisitReply.Lost ? last : reply);
                    default -> CompletableFuture.completedFuture(reply);
                  });
    }

    /** Asks all nodes again after a pause, since some were silent. */
    private CompletableFuture<VisitReply> again() {
      CompletableFuture<VisitReply> reply = new CompletableFuture<>();
      var _ =
          groups
              .waiting()
              .schedule(
                  () -> {
                    Shard shard = Part.find(visit.shard(), groups); // it may have other nodes now
                    if (shard == null) {
                      reply.complete(new VisitReply.Absent());
                    } else {
                      var _ = run(nodes(shard)).thenAccept(reply::complete);
                    }
                  },
                  PAUSE.toMillis(),
                  TimeUnit.MILLISECONDS);
      return reply;
    }
  }
}
