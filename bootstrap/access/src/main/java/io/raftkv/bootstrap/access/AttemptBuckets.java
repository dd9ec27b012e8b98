package io.raftkv.bootstrap.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeMeter;
import io.raftkv.application.api.Origin;
import io.raftkv.application.port.auth.AttemptLimiter;
import io.raftkv.domain.access.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A rate limiter for logins, made of token buckets. Each attempt takes a token from the bucket of
 * its address and from the bucket of its address and user name. An attempt from an unknown address
 * also takes one from the bucket of the user name. A successful login returns its tokens.
 *
 * <p>An address is known for a user name once that user has logged in from it, until it is unused
 * for 30 days. The machine itself is always known. Guessing at a name from elsewhere therefore does
 * not lock out its owner. The idea is OWASP's "device cookies", with addresses for cookies. All
 * buckets are in bounded caches of this node, and are lost when the node stops.
 */
public final class AttemptBuckets implements AttemptLimiter {
  private static final int REMEMBERED_MAX = 100_000;
  private static final Duration IDLE = Duration.ofHours(1);
  private static final Duration KNOWN = Duration.ofDays(30);

  private static final Bandwidth PER_ADDRESS = bandwidth(30, Duration.ofSeconds(2));
  private static final Bandwidth PER_NAME_AND_ADDRESS = bandwidth(10, Duration.ofSeconds(6));
  private static final Bandwidth PER_NAME = bandwidth(20, Duration.ofSeconds(6));

  private final Cache<List<String>, Bucket> buckets;
  private final Cache<List<String>, Boolean> known;
  private final TimeMeter time;

  /** Creates a limiter without any attempts. Its clock is monotonic, in nanoseconds. */
  public AttemptBuckets(LongSupplier nanoTime) {
    this.time = new BucketRateLimiter.Nanos(nanoTime);
    this.buckets =
        Caffeine.newBuilder()
            .maximumSize(REMEMBERED_MAX)
            .expireAfterAccess(IDLE)
            .ticker(nanoTime::getAsLong)
            .executor(Runnable::run)
            .build();
    this.known =
        Caffeine.newBuilder()
            .maximumSize(REMEMBERED_MAX)
            .expireAfterAccess(KNOWN)
            .ticker(nanoTime::getAsLong)
            .executor(Runnable::run)
            .build();
  }

  private static Bandwidth bandwidth(int burst, Duration oneEach) {
    return Bandwidth.builder()
        .capacity(burst)
        .refillGreedy(burst, oneEach.multipliedBy(burst))
        .build();
  }

  @Override
  public synchronized Duration admit(String userName, Origin origin) {
    List<Bucket> drawn = new ArrayList<>();
    for (Supplier<Bucket> next : bucketsOf(countedName(userName), origin)) {
      Bucket bucket = next.get();
      if (!bucket.tryConsume(1)) {
        drawn.forEach(taken -> taken.addTokens(1));
        return Duration.ofNanos(
            Math.max(1, bucket.estimateAbilityToConsume(1).getNanosToWaitForRefill()));
      }
      drawn.add(bucket);
    }
    return Duration.ZERO;
  }

  /**
   * Returns the name by which an attempt is counted. All names that no user can have share one
   * bucket, since they may be long and without number.
   */
  private static String countedName(String userName) {
    return User.isName(userName) ? userName : "";
  }

  /**
   * Returns the buckets that an attempt takes a token from. Each one is created only when it is
   * needed, so an address that must wait adds no buckets.
   */
  private List<Supplier<Bucket>> bucketsOf(String name, Origin origin) {
    List<Supplier<Bucket>> all = new ArrayList<>();
    all.add(() -> bucket(List.of("address", origin.network()), PER_ADDRESS));
    all.add(() -> pairBucket(name, origin));
    if (isUnknown(name, origin)) {
      all.add(() -> nameBucket(name));
    }
    return all;
  }

  private Bucket pairBucket(String name, Origin origin) {
    return bucket(List.of("pair", name, origin.network()), PER_NAME_AND_ADDRESS);
  }

  private Bucket nameBucket(String name) {
    return bucket(List.of("name", name), PER_NAME);
  }

  private boolean isUnknown(String name, Origin origin) {
    return !origin.isLocal() && known.getIfPresent(List.of(name, origin.network())) == null;
  }

  private Bucket bucket(List<String> name, Bandwidth bandwidth) {
    return buckets.get(
        name, first -> Bucket.builder().addLimit(bandwidth).withCustomTimePrecision(time).build());
  }

  @Override
  public synchronized void succeeded(String userName, Origin origin) {
    String name = countedName(userName);
    bucketsOf(name, origin).forEach(bucket -> bucket.get().addTokens(1));
    // The other attempts from a new address will end as those of a known one, which owe the name
    // nothing.
    long others =
        PER_NAME_AND_ADDRESS.getCapacity() - pairBucket(name, origin).getAvailableTokens();
    if (others > 0 && isUnknown(name, origin)) {
      nameBucket(name).addTokens(others);
    }
    known.put(List.of(name, origin.network()), true);
  }

  /** Returns the number of buckets and of known addresses. */
  long remembered() {
    buckets.cleanUp();
    known.cleanUp();
    return buckets.estimatedSize() + known.estimatedSize();
  }
}
