package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.gossip.LocalStatus;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.peer.PeerCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members what they know of this node, before the node creates or opens a log. They
 * may know it by data that it has lost, or belong to another cluster. Blocks, with deadlines.
 */
public final class PeerProbe {
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final LocalStatus selfReport;
  private final PeerCalls peers;

  public PeerProbe(LocalStatus selfReport, PeerCalls peers) {
    this.selfReport = selfReport;
    this.peers = peers;
  }

  /**
   * The response of one member.
   *
   * @param objection why the member does not accept this node; empty if it does
   */
  record Response(PeerStatus report, String objection) {}

  /**
   * The responses of all members.
   *
   * @param answers the responses by the names of the members
   * @param silent the members that did not answer
   */
  record Result(Map<String, Response> answers, List<String> silent) {
    Result {
      answers = Map.copyOf(answers);
      silent = List.copyOf(silent);
    }

    List<String> objections() {
      return answers.values().stream()
          .map(Response::objection)
          .filter(objection -> !objection.isEmpty())
          .toList();
    }
  }

  /** Asks each member except this node once. */
  Result ask(Member self, Map<String, String> members) {
    return ask(self, members, (address, question) -> peers.call(address, question, DEADLINE));
  }

  /** Asks each member except this node once, and waits for members that are still starting. */
  Result askWhenReady(Member self, Map<String, String> members) {
    return ask(
        self, members, (address, question) -> peers.callWhenReady(address, question, DEADLINE));
  }

  private Result ask(
      Member self,
      Map<String, String> members,
      BiFunction<String, PeerMessage, CompletableFuture<PeerMessage>> call) {
    PeerMessage question = new PeerMessage.Report(selfReport.writeBeforeStart(self));
    Map<String, CompletableFuture<@Nullable Response>> calls = new HashMap<>();
    members.forEach(
        (name, address) -> {
          if (!name.equals(self.nodeId())) {
            calls.put(
                name,
                call.apply(address, question)
                    .handle(
                        (answer, fault) ->
                            answer instanceof PeerMessage.ReportReply(var report, var objection)
                                ? new Response(report, objection)
                                : null));
          }
        });
    Map<String, Response> answers = new HashMap<>();
    List<String> silent = new ArrayList<>();
    calls.forEach(
        (name, given) -> {
          Response answer = given.join();
          if (answer == null) {
            silent.add(name);
          } else {
            answers.put(name, answer);
          }
        });
    return new Result(answers, silent);
  }

  /**
   * Returns why the node's data belong to another cluster, if a majority of the listed nodes says
   * so. Else returns null: a single objecting node may itself be of another cluster.
   */
  @Nullable String otherClusterObjection(Member self, StartMode startMode) {
    if (!(startMode instanceof StartMode.CreateTogether all)) {
      return null;
    }
    List<String> objections =
        ask(self, all.members()).objections().stream()
            .filter(StatusGossip::isOfOtherCluster)
            .toList();
    return 2 * objections.size() > all.members().size() ? objections.getFirst() : null;
  }
}
