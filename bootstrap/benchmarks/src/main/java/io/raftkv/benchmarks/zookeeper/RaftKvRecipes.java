package io.raftkv.benchmarks.zookeeper;

import io.raftkv.client.ByteSequence;
import io.raftkv.client.HeldLock;
import io.raftkv.client.LeaderListener;
import io.raftkv.client.RaftKvClient;
import java.util.function.Consumer;

/** The recipes of RaftKV's client. */
final class RaftKvRecipes implements Recipes {
  private final RaftKvClient client;

  RaftKvRecipes(String address) {
    client = RaftKvClient.connect(address);
  }

  @Override
  public AutoCloseable stand(String election, Runnable elected) {
    LeaderListener listener =
        new LeaderListener() {
          @Override
          public void elected(HeldLock leadership) {
            elected.run();
          }

          @Override
          public void deposed() {}
        };
    return client.election(election).timeToLive(TIMEOUT).stand("", listener);
  }

  @Override
  public int candidates(String election) {
    return client.lock(election).contenders().size();
  }

  @Override
  public AutoCloseable follow(Consumer<String> listener) {
    return client
        .copyOf("config/", ByteSequence::utf8)
        .listen((_, _, value) -> value.ifPresent(listener));
  }

  @Override
  public void publish(String value) {
    var _ = client.put("config/key", value);
  }

  @Override
  public long next() {
    return client.counter("counter").next();
  }

  @Override
  public void close() {
    client.close();
  }
}
