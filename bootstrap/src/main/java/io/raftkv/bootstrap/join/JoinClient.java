package io.raftkv.bootstrap.join;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.adapters.raft.network.PeerJoinTransport;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.problem.Problems;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.PeerUrl;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.http.NodeRequest;
import io.raftkv.bootstrap.join.JoinTargets.Target;
import io.raftkv.bootstrap.tls.NodeTls;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Asks a member of a cluster to add this node. The request is repeated until the node has joined,
 * since the member may start later, or have no leader yet. Each attempt goes to the next target.
 * For one thread at a time; does not block.
 */
public final class JoinClient {
  private static final Logger LOG = LogManager.getLogger(JoinClient.class);
  private static final Duration CONNECT = Duration.ofSeconds(5);

  /** The time limit of one request; the node may have much to catch up with. */
  private static final Duration DEADLINE = Duration.ofSeconds(90);

  private final BooleanSupplier waiting;
  private final Optional<NodeTls> tls;
  private final JoinTargets targets;
  private final Supplier<PeerJoinTransport> peers;
  private final JoinRequest self;
  private final ObjectNode body = JsonNodeFactory.instance.objectNode();
  private final String proof;
  private final Map<URI, String> lastFailures = new ConcurrentHashMap<>();
  private CompletableFuture<?> pending = CompletableFuture.completedFuture(null);

  /**
   * Creates a client of the members of {@code raft.join_addr}.
   *
   * @param waiting whether the node still waits to become a member
   * @param tls the TLS of the connection; without it, an https URL is verified by the JDK's own CAs
   */
  JoinClient(
      BooleanSupplier waiting,
      Configuration configuration,
      Optional<NodeTls> tls,
      JoinTargets targets,
      Supplier<PeerJoinTransport> peers) {
    this.peers = peers;
    this.waiting = waiting;
    this.tls = tls;
    this.targets = targets;
    self =
        new JoinRequest(
            configuration.value(Settings.NODE_ID),
            configuration.value(Settings.RAFT_ADDR).toString(),
            configuration.value(MemberSettings.LEARNER));
    body.put("node_id", self.nodeId());
    body.put("addr", self.address());
    body.put("learner", self.learner());
    proof = new ClusterTokens(configuration.value(Settings.CLUSTER_TOKEN)).proofFor(self);
  }

  public static JoinClient of(
      Replication replication,
      Configuration configuration,
      Optional<NodeTls> tls,
      PeerJoinTransport peers) {
    return new JoinClient(
        () -> replication.participation().joining(),
        configuration,
        tls,
        JoinTargets.of(configuration.value(Settings.JOIN_ADDR)),
        () -> peers);
  }

  /**
   * Sends the request, unless the node has joined or an earlier request is under way. Returns a
   * future that completes when the request has ended.
   */
  public CompletableFuture<?> send() {
    if (pending.isDone() && waiting.getAsBoolean()) {
      pending = CompletableFuture.supplyAsync(targets::next).thenComposeAsync(this::sendTo);
    }
    return pending;
  }

  private CompletableFuture<Void> sendTo(Target target) {
    if (PeerUrl.isValid(target.uri().toString())) {
      return sendToPeer(target.uri());
    }
    URI uri = target.uri().resolve("/cluster/join");
    return new NodeRequest(uri, sockets(target), CONNECT, DEADLINE)
        .header("X-Cluster-Token", proof)
        .post(body)
        .sendAsync(response -> Map.entry(response.status(), response.text().strip()))
        .exceptionally(error -> Map.entry(0, "no answer: " + error.getCause()))
        .thenAccept(reply -> report(uri, reply.getKey() == 200, reply.getValue()));
  }

  private CompletableFuture<Void> sendToPeer(URI uri) {
    return peers
        .get()
        .send(PeerUrl.addressOf(uri.toString()), self, proof, DEADLINE)
        .exceptionally(error -> new ChangeReply.Unknown("no answer: " + error.getCause()))
        .thenAccept(reply -> report(uri, reply instanceof ChangeReply.Done, textOf(reply)));
  }

  private static String textOf(ChangeReply reply) {
    return switch (reply) {
      case ChangeReply.Done _, ChangeReply.NotMember _ -> reply.toString();
      case ChangeReply.Refused(String _, String reason) -> reason;
      case ChangeReply.Unavailable(Refusal why) -> Problems.of(why).message();
      case ChangeReply.Unknown(String reason) -> reason;
    };
  }

  /** Returns the sockets for the present files of TLS. */
  private @Nullable SSLSocketFactory sockets(Target target) {
    if (!"https".equals(target.uri().getScheme())) {
      return null;
    }
    SSLSocketFactory sockets =
        tls.map(own -> own.context().getSocketFactory())
            .orElseGet(HttpsURLConnection::getDefaultSSLSocketFactory);
    return target.host() == null ? sockets : new HostSockets(sockets, target.host());
  }

  /** Logs the result. A series of equal failures at the same target is logged once. */
  private void report(URI uri, boolean hasJoined, String text) {
    if (hasJoined) {
      LOG.info("joined the cluster through {}", uri);
    } else if (!text.equals(lastFailures.put(uri, text))) {
      LOG.warn("could not join through {}: {}; trying again", uri, text);
    }
  }
}
