package io.raftkv.benchmarks.zookeeper;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** ZooKeeper's own asynchronous client, and Curator's lock on the same session. */
final class ZooKeeperNodeClient implements NodeClient {
  private static final int ANY_VERSION = -1;
  private static final int RETRY_MILLIS = 100;

  private final CuratorFramework curator;
  private final ZooKeeper client;

  /** Connects to the node. Blocks. */
  ZooKeeperNodeClient(String address) {
    curator =
        CuratorFrameworkFactory.builder()
            .connectString(address)
            .retryPolicy(new RetryOneTime(RETRY_MILLIS))
            .ensembleTracker(false)
            .build();
    curator.start();
    try {
      if (!curator.blockUntilConnected(1, TimeUnit.MINUTES)) {
        throw new IllegalStateException("no connection within a minute");
      }
      client = curator.getZookeeperClient().getZooKeeper();
    } catch (Exception e) { // as Curator declares it
      curator.close();
      throw new IllegalStateException("ZooKeeper at " + address + " cannot be reached", e);
    }
  }

  @Override
  public CompletableFuture<?> create(String key, byte[] value) {
    Reply reply = new Reply();
    client.create(
        key,
        value,
        ZooDefs.Ids.OPEN_ACL_UNSAFE,
        CreateMode.PERSISTENT,
        (code, _, _, _) -> reply.end(code),
        null);
    return reply;
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    Reply reply = new Reply();
    client.setData(key, value, ANY_VERSION, (code, _, _, _) -> reply.end(code), null);
    return reply;
  }

  /** Sends the read right behind a sync, since a session's requests keep their order. */
  @Override
  public CompletableFuture<?> get(String key) {
    Reply synced = new Reply();
    client.sync(key, (code, _, _) -> synced.end(code), null);
    return CompletableFuture.allOf(synced, getStale(key));
  }

  @Override
  public CompletableFuture<?> getStale(String key) {
    Reply reply = new Reply();
    client.getData(key, false, (code, _, _, _, _) -> reply.end(code), null);
    return reply;
  }

  @Override
  public void lockAndRelease(String name) {
    InterProcessMutex lock = new InterProcessMutex(curator, name);
    try {
      lock.acquire();
      lock.release();
    } catch (Exception e) { // as Curator declares it
      throw new IllegalStateException("the lock " + name + " has failed", e);
    }
  }

  @Override
  public void close() {
    curator.close();
  }

  private static final class Reply extends CompletableFuture<Code> {
    void end(int number) {
      Code code = Code.get(number);
      if (code == Code.OK) {
        complete(code);
      } else {
        completeExceptionally(KeeperException.create(code));
      }
    }
  }
}
