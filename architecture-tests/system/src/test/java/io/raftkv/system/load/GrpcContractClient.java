package io.raftkv.system.load;

import io.raftkv.client.Entry;
import io.raftkv.client.Outcome;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.RetryPolicy;
import io.raftkv.system.chaos.KeyExchange;
import io.raftkv.system.harness.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client over gRPC: either plain calls to each server, or the Java client with its own retries.
 */
public final class GrpcContractClient implements ContractClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final List<RaftKvClient> channels;
  private final boolean retries;
  private int at;

  private GrpcContractClient(List<RaftKvClient> channels, boolean retries, int first) {
    this.channels = channels;
    this.retries = retries;
    this.at = first % channels.size();
  }

  /** Creates a client that sends each call once, and decides itself about retries. */
  public static ContractClient plain(
      Supplier<RaftKvClientBuilder> settings, List<String> servers, int first) {
    return new GrpcContractClient(
        servers.stream()
            .map(server -> settings.get().endpoints(server).retry(RetryPolicy.NONE).build())
            .toList(),
        true,
        first);
  }

  /** Creates a client that uses the Java client with its default retries. */
  public static ContractClient java(Supplier<RaftKvClientBuilder> settings, List<String> servers) {
    return new GrpcContractClient(List.of(settings.get().endpoints(servers).build()), false, 0);
  }

  @Override
  public void put(String key, String value) throws IOException {
    var _ = answered(client -> client.put(key, value));
  }

  @Override
  public String get(String key) throws IOException {
    return answered(client -> client.get(key).map(Entry::utf8).orElse(""));
  }

  private <T> T answered(Function<RaftKvClient, T> call) throws IOException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return call.apply(channels.get(at));
      } catch (RaftKvException error) {
        boolean again =
            retries
                && error.outcome() == Outcome.NOT_DONE
                && (error.code().equals(RaftKvException.UNREACHABLE)
                    || KeyExchange.isRefusal(error.code()));
        if (!again || System.nanoTime() > end) {
          throw new IOException(error.code() + ": " + error.getMessage(), error);
        }
      }
      at = (at + 1) % channels.size();
      Await.pass(PAUSE);
    }
  }

  @Override
  public void close() {
    channels.forEach(RaftKvClient::close);
  }
}
