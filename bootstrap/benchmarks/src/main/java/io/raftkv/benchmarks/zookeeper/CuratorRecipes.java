package io.raftkv.benchmarks.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.AtomicValue;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryOneTime;

/** The recipes of Curator. Its counter retries after a random backoff from 1 ms on. */
final class CuratorRecipes implements Recipes {
  private static final String KEY = "/config/key";

  private final CuratorFramework curator;
  private final DistributedAtomicLong counter;

  CuratorRecipes(String address) throws Exception {
    curator =
        CuratorFrameworkFactory.builder()
            .connectString(address)
            .sessionTimeoutMs((int) TIMEOUT.toMillis())
            .connectionTimeoutMs((int) TIMEOUT.toMillis())
            .retryPolicy(new RetryOneTime(100))
            .ensembleTracker(false)
            .build();
    curator.start();
    curator.blockUntilConnected();
    curator.create().orSetData().creatingParentsIfNeeded().forPath(KEY, new byte[0]);
    counter = new DistributedAtomicLong(curator, "/counter", new ExponentialBackoffRetry(1, 10));
  }

  @Override
  public AutoCloseable stand(String election, Runnable elected) throws Exception {
    LeaderLatch latch = new LeaderLatch(curator, "/" + election);
    latch.addListener(
        new LeaderLatchListener() {
          @Override
          public void isLeader() {
            elected.run();
          }

          @Override
          public void notLeader() {}
        });
    latch.start();
    return latch;
  }

  @Override
  public int candidates(String election) throws Exception {
    return curator.getChildren().forPath("/" + election).size();
  }

  @Override
  public AutoCloseable follow(Consumer<String> listener) {
    CuratorCache cache = CuratorCache.build(curator, "/config");
    cache
        .listenable()
        .addListener(
            CuratorCacheListener.builder()
                .forCreatesAndChanges(
                    (_, node) -> listener.accept(new String(node.getData(), UTF_8)))
                .build());
    cache.start();
    return cache;
  }

  @Override
  public void publish(String value) throws Exception {
    curator.setData().forPath(KEY, value.getBytes(UTF_8));
  }

  @Override
  public long next() throws Exception {
    while (true) {
      AtomicValue<Long> result = counter.increment();
      if (result.succeeded()) {
        return result.postValue();
      }
    }
  }

  @Override
  public void close() {
    curator.close();
  }
}
