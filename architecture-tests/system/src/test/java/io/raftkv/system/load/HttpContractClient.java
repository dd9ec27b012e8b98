package io.raftkv.system.load;

import io.raftkv.domain.command.Precondition;
import io.raftkv.history.Call;
import io.raftkv.history.Reply;
import io.raftkv.system.chaos.KeyExchange;
import io.raftkv.system.chaos.KeyExchange.Ending;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A client over plain HTTP with persistent connections, to nodes or to a proxy in front of them.
 */
public final class HttpContractClient implements ContractClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration PAUSE = Duration.ofMillis(20);

  /** The statuses with which a proxy reports that a node did not respond. */
  private static final Set<Integer> LOST = Set.of(502, 504);

  private final HttpClient connections;
  private final List<NodeClient> servers;
  private int at;

  /**
   * Creates a client for these servers.
   *
   * @param first the index of the server to begin with
   * @param headers the headers of every request, names and values in turn
   */
  public HttpContractClient(
      HttpClient connections, List<URI> servers, int first, String... headers) {
    this.connections = connections;
    this.servers =
        servers.stream().map(server -> new NodeClient(connections, server).with(headers)).toList();
    this.at = first % servers.size();
  }

  @Override
  public void put(String key, String value) throws IOException {
    var _ = answered(key, new Call.Put(value, Precondition.NONE));
  }

  @Override
  public String get(String key) throws IOException {
    return answered(key, new Call.Read()) instanceof Reply.Found found ? found.value() : "";
  }

  private Reply answered(String key, Call call) throws IOException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    String refusal = "";
    while (System.nanoTime() < end) {
      switch (KeyExchange.send(servers.get(at), key, call, "")) {
        case Ending.Answered(Reply reply) -> {
          return reply;
        }
        case Ending.Refused(String code) -> refusal = code;
        case Ending.Unknown(String why) -> throw new IOException(why);
        case Ending.Unexpected(NodeResponse response) -> {
          if (LOST.contains(response.status())) {
            throw new IOException("the proxy has lost the answer: " + response.status());
          }
          throw new IllegalStateException("an answer against the contract: " + response);
        }
      }
      at = (at + 1) % servers.size();
      Await.pass(PAUSE);
    }
    throw new IOException(
        "no server accepted the request within " + TIMEOUT + "; the last refusal was " + refusal);
  }

  @Override
  public void close() {
    connections.shutdownNow();
  }
}
