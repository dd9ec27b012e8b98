package io.raftkv.bootstrap.access;

import io.raftkv.application.port.auth.Passwords;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and verifies passwords with Bouncy Castle's bcrypt. The work runs on as many threads as
 * there are processors. When its short queue is full, attempts are refused.
 */
public final class BcryptPasswords implements Passwords, AutoCloseable {
  /** The version of bcrypt without known flaws. */
  private static final String VERSION = "2b";

  private static final int SALT_BYTES = 16;
  private static final Duration IDLE = Duration.ofSeconds(30);

  /** The largest number of tasks that wait for a thread. */
  static final int QUEUE_MAX = 32;

  private final int cost;
  private final Check check;
  private final SecureRandom random = new SecureRandom();
  private final ThreadPoolExecutor threads;
  private final AtomicReference<@Nullable String> decoyHash = new AtomicReference<>();

  /** Checks whether a password, of {@link #BYTES_MAX} bytes at most, matches the hash. */
  @FunctionalInterface
  interface Check {
    boolean has(String hash, byte[] password);
  }

  /**
   * Creates a hasher with the given cost.
   *
   * @param cost the binary logarithm of the number of rounds, from 4 to 31; each step doubles the
   *     time
   */
  public BcryptPasswords(int cost) {
    this(cost, Runtime.getRuntime().availableProcessors(), IDLE, OpenBSDBCrypt::checkPassword);
  }

  BcryptPasswords(int cost, int threadsMax, Duration idle, Check check) {
    this.cost = cost;
    this.check = check;
    this.threads =
        new ThreadPoolExecutor(
            threadsMax,
            threadsMax,
            idle.toMillis(),
            TimeUnit.MILLISECONDS,
            new ArrayBlockingQueue<>(QUEUE_MAX),
            task -> Thread.ofPlatform().name("raftkv-passwords").daemon().unstarted(task));
    threads.allowCoreThreadTimeOut(true);
    threads.execute(this::decoyHash); // else the first unknown name would take twice as long
  }

  /**
   * Returns the hash of a random secret. Names without a user are checked against it, so that they
   * take as long as others.
   */
  private String decoyHash() {
    String hash = decoyHash.get();
    if (hash == null) {
      byte[] secret = new byte[SALT_BYTES];
      random.nextBytes(secret);
      hash = hashed(secret);
      decoyHash.set(hash);
    }
    return hash;
  }

  @Override
  public CompletableFuture<String> hash(String password) {
    return submit(() -> hashed(password.getBytes(StandardCharsets.UTF_8)));
  }

  private String hashed(byte[] password) {
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    return OpenBSDBCrypt.generate(VERSION, password, salt, cost);
  }

  @Override
  public CompletableFuture<Boolean> matches(String password, String hash) {
    return submit(
        () -> {
          byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
          // A hash from etcd may be of a longer password, of which Go's bcrypt has read as much.
          byte[] tried = Arrays.copyOf(bytes, Math.min(bytes.length, BYTES_MAX));
          String against = hash.isEmpty() ? decoyHash() : hash;
          return check.has(against, tried) && !hash.isEmpty();
        });
  }

  private <T> CompletableFuture<T> submit(Supplier<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      threads.execute(new Task<>(work, result));
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(new BusyException());
    }
    return result;
  }

  /** A queued task and the future of its result. */
  private record Task<T>(Supplier<T> work, CompletableFuture<T> result) implements Runnable {
    @Override
    public void run() {
      try {
        result.complete(work.get());
      } catch (RuntimeException error) {
        result.completeExceptionally(error);
      }
    }

    void giveUp() {
      result.completeExceptionally(new BusyException());
    }
  }

  /** Refuses new work, without blocking. Queued work fails with {@link BusyException}. */
  @Override
  public void close() {
    for (Runnable waiting : threads.shutdownNow()) {
      if (waiting instanceof Task<?> task) {
        task.giveUp();
      }
    }
  }

  @Override
  public int parallelism() {
    return threads.getMaximumPoolSize();
  }

  int threads() {
    return threads.getPoolSize();
  }
}
