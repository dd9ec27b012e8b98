package io.raftkv.bootstrap.join;

import io.raftkv.application.port.log.Replication;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.join.JoinTargets.Target;
import io.raftkv.bootstrap.tls.HostContext;
import io.raftkv.bootstrap.tls.NodeTls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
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
  private final String body;
  private final String token;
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
      JoinTargets targets) {
    this.waiting = waiting;
    this.tls = tls;
    this.targets = targets;
    this.body =
        "{\"node_id\":\""
            + configuration.value(Settings.NODE_ID) // has no character to escape
            + "\",\"addr\":\""
            + configuration.value(Settings.RAFT_ADDR)
            + (configuration.value(MemberSettings.LEARNER) ? "\",\"learner\":true}" : "\"}");
    this.token = configuration.value(Settings.CLUSTER_TOKEN);
  }

  public static JoinClient of(
      Replication replication, Configuration configuration, Optional<NodeTls> tls) {
    return new JoinClient(
        () -> replication.participation().joining(),
        configuration,
        tls,
        JoinTargets.of(configuration.value(Settings.JOIN_ADDR)));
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
    URI uri = target.uri().resolve("/cluster/join");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .timeout(DEADLINE)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (!token.isEmpty()) {
      request.header("X-Cluster-Token", token);
    }
    HttpClient client = client(target); // a new one, since the files of TLS may have changed
    CompletableFuture<Void> sent =
        client
            .sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
            .handle((response, error) -> handle(uri, response, error));
    client.shutdown(); // once the request has ended
    return sent;
  }

  private @Nullable Void handle(
      URI uri, @Nullable HttpResponse<String> response, @Nullable Throwable error) {
    if (response == null) {
      failed(uri, "no answer: " + error);
    } else if (response.statusCode() == 200) {
      LOG.info("joined the cluster through {}", uri);
    } else {
      failed(uri, response.body().strip());
    }
    return null;
  }

  private HttpClient client(Target target) {
    HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(CONNECT);
    SSLContext context = tls.map(NodeTls::context).orElse(null);
    if (target.host() != null && "https".equals(target.uri().getScheme())) {
      context = new HostContext(context == null ? ownContext() : context, target.host());
    }
    return (context == null ? builder : builder.sslContext(context)).build();
  }

  private static SSLContext ownContext() {
    try {
      return SSLContext.getDefault();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must have a context for TLS", e);
    }
  }

  /** Logs a failure, once for a series of equal ones at the same target. */
  private void failed(URI uri, String what) {
    if (!what.equals(lastFailures.put(uri, what))) {
      LOG.warn("could not join through {}: {}; trying again", uri, what);
    }
  }
}
