package org.apache.ratis.server.impl;

import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;

/**
 * Ends the idle threads of a Ratis server, which a node has once for each shard. This class is in
 * Ratis's package because only that package can access the pools.
 */
public final class ServerPools {
  private static final long IDLE_SECONDS = 2; // Ratis keeps idle threads for a minute

  private ServerPools() {}

  /** Ends idle threads from now on. The replica's server can open no further group. */
  public static void trim(RaftServer.Division replica) {
    RaftServer server = replica.getRaftServer();
    pool(server, "implExecutor").shutdown(); // its permanent thread only opens groups
    shortenIdleTime(pool(server, "executor"));
    shortenIdleTime(pool(replica, "serverExecutor"));
    shortenIdleTime(pool(replica, "clientExecutor"));
  }

  private static void shortenIdleTime(ExecutorService pool) {
    if (pool instanceof ThreadPoolExecutor threads) {
      threads.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    }
  }

  private static ExecutorService pool(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      Object value = field.get(owner);
      return (ExecutorService) (value instanceof Supplier<?> lazy ? lazy.get() : value);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Ratis has other pools", e);
    }
  }
}
