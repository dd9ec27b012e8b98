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

  private final LocalStatus localStatus;
  private final PeerCalls peers;

  public PeerProbe(LocalStatus localStatus, PeerCalls peers) {
    this.localStatus = localStatus;
    this.peers = peers;
  }

  /**
   * The response of one member.
   *
   * @param rejectionReason why the member does not accept this node; empty if it does
   */
  record Response(PeerStatus report, String rejectionReason) {}

  /**
   * The responses of all members.
   *
   * @param responses the responses by the names of the members
   * @param silent the members that did not answer
   */
  record Result(Map<String, Response> responses, List<String> silent) {
    Result {
      responses = Map.copyOf(responses);
      silent = List.copyOf(silent);
    }

    List<String> rejectionReasons() {
      return responses.values().stream()
          .map(Response::rejectionReason)
          .filter(rejectionReason -> !rejectionReason.isEmpty())
          .toList();
    }
  }

  /** Asks each member except this node once. */
  Result probe(Member self, Map<String, String> members) {
    return probe(self, members, (address, request) -> peers.call(address, request, DEADLINE));
  }

  /** Asks each member except this node once, and waits for members that are still starting. */
  Result probeWhenReady(Member self, Map<String, String> members) {
    return probe(
        self, members, (address, request) -> peers.callWhenReady(address, request, DEADLINE));
  }

  private Result probe(
      Member self,
      Map<String, String> members,
      BiFunction<String, PeerMessage, CompletableFuture<PeerMessage>> call) {
    PeerMessage request = new PeerMessage.Report(localStatus.writeBeforeStart(self));
    Map<String, CompletableFuture<@Nullable Response>> calls = new HashMap<>();
    members.forEach(
        (name, address) -> {
          if (!name.equals(self.nodeId())) {
            calls.put(
                name,
                call.apply(address, request)
                    .handle(
                        (response, error) ->
                            response
                                    instanceof
                                    PeerMessage.ReportReply(var report, var rejectionReason)
                                ? new Response(report, rejectionReason)
                                : null));
          }
        });
    Map<String, Response> responses = new HashMap<>();
    List<String> silent = new ArrayList<>();
    calls.forEach(
        (name, given) -> {
          Response response = given.join();
          if (response == null) {
            silent.add(name);
          } else {
            responses.put(name, response);
          }
        });
    return new Result(responses, silent);
  }

  /**
   * Returns why the node's data belong to another cluster, if a majority of the listed nodes says
   * so. Else returns null: a single objecting node may itself be of another cluster.
   */
  @Nullable String otherClusterReason(Member self, StartMode startMode) {
    if (!(startMode instanceof StartMode.CreateTogether all)) {
      return null;
    }
    List<String> rejectionReasons =
        probe(self, all.members()).rejectionReasons().stream()
            .filter(StatusGossip::isOfOtherCluster)
            .toList();
    return 2 * rejectionReasons.size() > all.members().size() ? rejectionReasons.getFirst() : null;
  }
}
