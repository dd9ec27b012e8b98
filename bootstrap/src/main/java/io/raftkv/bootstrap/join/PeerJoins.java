package io.raftkv.bootstrap.join;

import io.raftkv.adapters.raft.network.PeerJoinTransport;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.syntax.PeerAddress;
import io.raftkv.application.syntax.RequestIds;
import io.raftkv.domain.access.Action;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Admits the nodes that ask at the peers' port, by the rules of {@code POST /cluster/join}. Such a
 * node has no credential but the cluster's token. Thread-safe.
 */
public final class PeerJoins implements PeerJoinTransport.Handler {
  private static final String NAME = "join";
  private static final Problem NO_TOKEN =
      new Problem(
          Problem.Kind.UNAUTHENTICATED,
          "unauthenticated",
          "a node joins this cluster by its token: give it and the members the same"
              + " raft.cluster_token");

  private final Cluster cluster;
  private final AdmissionControl admissionControl;
  private final ClusterTokens tokens;
  private final RequestIds ids = new RequestIds(ThreadLocalRandom.current());

  /** Creates the handler of a cluster with these tokens. */
  public PeerJoins(Cluster cluster, AdmissionControl admissionControl, ClusterTokens tokens) {
    this.cluster = cluster;
    this.admissionControl = admissionControl;
    this.tokens = tokens;
  }

  @Override
  public CompletableFuture<ChangeReply> join(JoinRequest request, String proof) {
    if (!Cluster.isNodeId(request.nodeId()) || !PeerAddress.isValid(request.address())) {
      return refused(new ChangeReply.Refused("invalid_request", "the name or address is invalid"));
    }
    // All newcomers count as one client, since they could name any address.
    return proceed(admit(request, proof, Origin.of("peers", false, ids.next())), request);
  }

  private Admission admit(JoinRequest request, String proof, Origin origin) {
    if (tokens.isEmpty()) {
      return admissionControl.admit(Credentials.NONE, origin, Action.MANAGE_CLUSTER, NAME);
    }
    return tokens.accepts(proof, request)
        ? admissionControl.admit(new Caller.Peer(origin), Action.MANAGE_CLUSTER, NAME)
        : admissionControl.refuse(NO_TOKEN, origin, Action.MANAGE_CLUSTER, NAME);
  }

  private CompletableFuture<ChangeReply> proceed(Admission admission, JoinRequest request) {
    return switch (admission) {
      case Admission.Granted _ -> cluster.join(request);
      case Admission.Refused(Problem why) -> {
        Problem told = why.kind() == Problem.Kind.UNAUTHENTICATED ? NO_TOKEN : why;
        yield refused(new ChangeReply.Refused(told.code(), told.message()));
      }
      case Admission.Later(var reply, var next) ->
          reply.thenCompose(decided -> proceed(next.apply(decided), request));
    };
  }

  private static CompletableFuture<ChangeReply> refused(ChangeReply.Refused why) {
    return CompletableFuture.completedFuture(why);
  }
}
