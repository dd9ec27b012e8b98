package io.raftkv.system.load;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that keep writing new keys and reading them back, until the load is closed. It records
 * what each client received, and reads that return another value than the written one.
 */
public final class SteadyLoad implements AutoCloseable {
  private static final Duration THINKING = Duration.ofMillis(10);

  private final AtomicBoolean goOn = new AtomicBoolean(true);
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<User> users = new ArrayList<>();
  private final Queue<String> unknownWrites = new ConcurrentLinkedQueue<>();
  private final Queue<String> failedReads = new ConcurrentLinkedQueue<>();
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private final Map<String, String> written = new ConcurrentHashMap<>();

  private final class User {
    private final String name;
    private final ContractClient client;
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicLong longestNanos = new AtomicLong();

    User(String name, ContractClient client) {
      this.name = name;
      this.client = client;
    }

    void work() {
      for (int i = 0; goOn.get(); i++) {
        long began = System.nanoTime();
        String key = name + "-" + i;
        try {
          read(key, write(key));
        } catch (IllegalStateException strange) {
          wrong.add(key + ": " + strange.getMessage());
        }
        done.incrementAndGet();
        longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
        Thinking.after(began, THINKING);
      }
      client.close();
    }

    private boolean write(String key) {
      try {
        client.put(key, "of " + key);
        written.put(key, "of " + key);
        return true;
      } catch (IOException unknown) {
        unknownWrites.add(java.time.Instant.now() + " " + key + ": " + unknown.getMessage());
        return false;
      }
    }

    private void read(String key, boolean known) {
      try {
        String value = client.get(key);
        if (!value.equals("of " + key) && (known || !value.isEmpty())) {
          wrong.add(key + " was '" + value + "'");
        }
      } catch (IOException failed) {
        failedReads.add(java.time.Instant.now() + " " + key + ": " + failed.getMessage());
      }
    }

    @Override
    public String toString() {
      return name + " " + done + ", longest " + longestNanos.get() / 1_000_000 + " ms";
    }
  }

  /** Adds a client and starts it. The client is closed together with the load. */
  public void add(String name, ContractClient client) {
    User user = new User(name, client);
    users.add(user);
    threads.execute(user::work);
  }

  /** Waits until each client has written and read {@code more} further keys. */
  public void awaitMore(int more) {
    Map<User, Integer> enough = new ConcurrentHashMap<>();
    users.forEach(user -> enough.put(user, user.done.get() + more));
    Await.until(
        ClusterProcesses.AGREEMENT,
        "each client goes on: " + users,
        () -> enough.entrySet().stream().allMatch(e -> e.getKey().done.get() >= e.getValue()));
  }

  /** Returns the acknowledged values by key. */
  public Map<String, String> written() {
    return Map.copyOf(written);
  }

  /** Returns the writes whose outcome is unknown. */
  public List<String> unknownWrites() {
    return List.copyOf(unknownWrites);
  }

  /** Returns the reads that failed or returned a value that was not written. */
  public List<String> badReads() {
    List<String> bad = new ArrayList<>(failedReads);
    bad.addAll(wrong);
    return bad;
  }

  /** Returns the number of operations of each client, for people to read. */
  @Override
  public String toString() {
    return users.toString();
  }

  @Override
  public void close() {
    goOn.set(false);
    threads.close();
  }
}
