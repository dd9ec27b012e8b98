package io.raftkv.application.shard;

import io.raftkv.application.api.Cluster;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.visit.Neighbours;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.SurveyReply;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The way to the groups in which this node takes no part. Thread-safe; does not block. */
public final class DistantGroups {
  /** The longest time to wait for one node if another one can answer as well. */
  private static final Duration ATTEMPT = Duration.ofSeconds(1);

  /** The time for which a node that gave no answer is asked last. */
  private static final Duration SHUNNED = Duration.ofSeconds(3);

  /** The refusals that say something about one node, and nothing about its group. */
  private static final Set<Refusal> OF_ONE_NODE =
      Set.of(
          Refusal.NO_LEADER,
          Refusal.RECOVERING,
          Refusal.REMOVED,
          Refusal.DIVERGED,
          Refusal.OUTDATED,
          Refusal.LOG_FAILED,
          Refusal.LOG_STALLED,
          Refusal.SHUTTING_DOWN);

  private final ShardGroups groups;
  private final String nodeId;
  private final Neighbours neighbours;
  private final Survey survey;
  private final ShownRevisions shown;
  private final Map<String, Long> silentNanos = new ConcurrentHashMap<>(); // by address
  private final LongAdder forwarded = new LongAdder();

  /**
   * Creates the way from this node.
   *
   * @param nodeId the id of this node
   */
  public DistantGroups(ShardGroups groups, String nodeId, Neighbours neighbours) {
    this.groups = groups;
    this.nodeId = nodeId;
    this.neighbours = neighbours;
    this.survey = new Survey(groups);
    this.shown = new ShownRevisions(id -> groups.map().find(id) != null);
  }

  /** Returns the id of this node. */
  String nodeId() {
    return nodeId;
  }

  /** Returns the other nodes. */
  Neighbours neighbours() {
    return neighbours;
  }

  /** Returns how much of each group this node has shown to its clients. */
  ShownRevisions shown() {
    return shown;
  }

  /** Returns what this node knows of the groups. */
  public Survey survey() {
    return survey;
  }

  /** Returns the number of clients' requests that this node has sent to others. */
  public long forwarded() {
    return forwarded.sum();
  }

  /**
   * Asks one of the nodes that have the shard.
   *
   * @param repeatable whether the question may be asked twice
   * @return the answer; {@link VisitReply.Absent} if no node has the shard
   */
  CompletableFuture<VisitReply> ask(Shard shard, Visit.Question question, boolean repeatable) {
    if (question instanceof Visit.Request) {
      forwarded.increment();
    }
    return new Inquiry(shard, question, repeatable)
        .run()
        .thenApply(reply -> shown.note(shard.id(), question, reply));
  }

  /** Returns the addresses of the other nodes that are to have the shard, the best one first. */
  List<String> addresses(Shard shard) {
    SurveyReply.Description known = survey.description(shard);
    List<String> nodes = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    shard
        .replicas()
        .forEach(
            (id, address) -> {
              if (id.equals(nodeId)) {
                return;
              }
              Long since = silentNanos.get(address);
              if (since != null && System.nanoTime() - since < SHUNNED.toNanos()) {
                silent.add(address);
              } else {
                nodes.add(known != null && id.equals(known.leaderId()) ? 0 : nodes.size(), address);
              }
            });
    nodes.addAll(silent);
    return nodes;
  }

  /** Asks this node, and no other one. */
  CompletableFuture<VisitReply> askNode(
      String address, Shard shard, Visit.Question question, Duration deadline) {
    return neighbours.ask(address, new Visit(shard.id(), question), deadline);
  }

  /** One question on its way from node to node. */
  private final class Inquiry {
    private final Shard shard;
    private final Visit.Question question;
    private final boolean repeatable;
    private final Patience patience = new Patience(groups);

    /** The silence of a node that may have done the write. No later refusal makes up for it. */
    private VisitReply.@Nullable Lost inDoubt;

    Inquiry(Shard shard, Visit.Question question, boolean repeatable) {
      this.shard = shard;
      this.question = question;
      this.repeatable = repeatable;
    }

    CompletableFuture<VisitReply> run() {
      return patience
          .repeat(this::round, reply -> !(reply instanceof VisitReply.Absent) && goesOn(reply))
          .thenApply(
              reply ->
                  inDoubt != null
                          && (reply.refusal() != null
                              || reply.failure() instanceof WriteReply.Denied)
                      ? inDoubt
                      : reply);
    }

    /**
     * Asks the nodes that the table names. If none has the shard, it is on its way to them or the
     * table is stale, so all others are asked.
     */
    private CompletableFuture<VisitReply> round() {
      List<String> named =
          addresses(Objects.requireNonNullElse(groups.map().find(shard.id()), shard));
      return ask(named, new VisitReply.Absent())
          .thenCompose(
              reply ->
                  goesOn(reply)
                      ? ask(others(named), reply)
                      : CompletableFuture.completedFuture(reply));
    }

    private List<String> others(List<String> named) {
      return groups.first().replication().cluster().lastReported().stream()
          .filter(Cluster.Member::answers)
          .map(Cluster.Member::address)
          .filter(address -> !named.contains(address))
          .toList();
    }

    /** Returns whether another node is to be asked after this reply. */
    private boolean goesOn(VisitReply reply) {
      Refusal why = reply.refusal();
      return reply instanceof VisitReply.Absent
          || (why != null && OF_ONE_NODE.contains(why))
          || (repeatable && reply instanceof VisitReply.Lost);
    }

    private CompletableFuture<VisitReply> ask(List<String> left, VisitReply last) {
      Duration time = patience.left();
      if (left.isEmpty() || !time.isPositive()) {
        return CompletableFuture.completedFuture(last);
      }
      String address = left.getFirst();
      boolean isPatient = !repeatable || left.size() == 1 || time.compareTo(ATTEMPT) < 0;
      return askNode(address, shard, question, isPatient ? time : ATTEMPT)
          .thenCompose(
              reply -> {
                if (reply instanceof VisitReply.Lost lost) {
                  silentNanos.put(address, System.nanoTime());
                  inDoubt = lost.mayBeDone() && writes() ? lost : inDoubt;
                }
                return goesOn(reply)
                    ? ask(
                        left.subList(1, left.size()),
                        reply instanceof VisitReply.Absent ? last : reply)
                    : CompletableFuture.completedFuture(reply);
              });
    }

    private boolean writes() {
      return question instanceof Visit.Step
          || question instanceof Visit.Request(_, StoreCall.Write _, _);
    }
  }
}
