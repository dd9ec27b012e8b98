package io.raftkv.bootstrap.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Origin;
import io.raftkv.application.trace.RequestTrace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class AttemptBucketsTest {
  private static final int ADDRESS_MAX = 30;
  private static final int PAIR_MAX = 10;
  private static final int STRANGERS_MAX = 20;
  private static final Origin HOME = from("192.0.2.1");
  private static final Origin ELSEWHERE = from("192.0.2.2");
  private static final Origin LOCAL = Origin.of("127.0.0.1", true, "r");

  private final AtomicLong nanos = new AtomicLong(-Duration.ofMinutes(1).toNanos());
  private final AttemptBuckets attempts = new AttemptBuckets(nanos::get);

  private static Origin from(String address) {
    return Origin.of(address, false, "r");
  }

  private static Origin unknownOrigin(int n) {
    return from("203.0.113." + n);
  }

  private boolean isAdmitted(String name, Origin origin) {
    return attempts.admit(name, origin).isZero();
  }

  private int admitted(int tries, String name, Origin origin) {
    int admitted = 0;
    for (int i = 0; i < tries; i++) {
      admitted += isAdmitted(name, origin) ? 1 : 0;
    }
    return admitted;
  }

  private void pass(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  /** Tries the name often from many addresses, and returns the number of admitted attempts. */
  private int guessFromManyAddresses(String name) {
    int admitted = 0;
    for (int n = 0; n < 200; n++) {
      admitted += admitted(PAIR_MAX, name, unknownOrigin(n));
    }
    return admitted;
  }

  @Test
  void oneAddressCanTryANameTenTimesAndThenSlowly() {
    assertEquals(PAIR_MAX, admitted(1_000, "alice", ELSEWHERE));
    pass(Duration.ofMinutes(10));
    int admitted = 0;
    for (int second = 0; second < 600; second++) {
      pass(Duration.ofSeconds(1));
      admitted += admitted(10, "alice", ELSEWHERE);
    }
    assertEquals(PAIR_MAX + 99, admitted, "the burst, and then one attempt in six seconds");
  }

  @Test
  void oneAddressIsSlowedAcrossAllNames() {
    int admitted = 0;
    for (int i = 0; i < 10_000; i++) {
      admitted += isAdmitted("user-" + i, ELSEWHERE) ? 1 : 0;
    }
    assertEquals(ADDRESS_MAX, admitted);
    assertTrue(isAdmitted("user-9", HOME), "other addresses are not slowed");
    pass(Duration.ofSeconds(2));
    assertEquals(1, admitted(10, "somebody-else", ELSEWHERE));
  }

  @Test
  void manyAddressesTogetherCanTryANameOnlySlowly() {
    assertEquals(STRANGERS_MAX, guessFromManyAddresses("alice"));
    assertTrue(isAdmitted("bob", unknownOrigin(201)), "another name is not affected");
    pass(Duration.ofSeconds(6));
    assertEquals(1, guessFromManyAddresses("alice"));
  }

  @Test
  void unknownAddressesDoNotLockAUserOutAtAKnownAddress() {
    assertTrue(isAdmitted("alice", HOME));
    attempts.succeeded("alice", HOME);
    pass(Duration.ofDays(29));
    assertEquals(STRANGERS_MAX, guessFromManyAddresses("alice"));
    assertEquals(PAIR_MAX, admitted(100, "alice", HOME));
    assertEquals(0, admitted(1, "alice", from("192.0.2.9")), "a new address is a stranger");
    assertEquals(STRANGERS_MAX, guessFromManyAddresses("bob"));
    assertEquals(0, admitted(1, "bob", HOME), "bob has never logged in from there");
  }

  @Test
  void anAddressIsForgottenAfterThirtyDays() {
    assertTrue(isAdmitted("alice", HOME));
    attempts.succeeded("alice", HOME);
    pass(Duration.ofDays(31));
    assertEquals(STRANGERS_MAX, guessFromManyAddresses("alice"));
    assertEquals(0, admitted(1, "alice", HOME));
  }

  @Test
  void unknownAddressesDoNotLockAUserOutOnTheServersMachine() {
    assertEquals(STRANGERS_MAX, guessFromManyAddresses("alice"));
    assertEquals(PAIR_MAX, admitted(100, "alice", LOCAL));
    assertEquals(0, admitted(1, "alice", unknownOrigin(0)));
  }

  @Test
  void localAttemptsAreLimitedAndDoNotCountForUnknownAddresses() {
    assertEquals(PAIR_MAX, admitted(1_000, "alice", LOCAL));
    assertEquals(STRANGERS_MAX, guessFromManyAddresses("alice"));
  }

  @Test
  void failuresAtAKnownAddressDoNotCountForUnknownAddresses() {
    assertTrue(isAdmitted("alice", HOME));
    attempts.succeeded("alice", HOME);
    assertEquals(PAIR_MAX, admitted(100, "alice", HOME));
    assertEquals(STRANGERS_MAX, guessFromManyAddresses("alice"));
  }

  @Test
  void successfulLoginsDoNotCount() {
    for (int i = 0; i < 1_000; i++) {
      assertTrue(isAdmitted("alice", HOME), "login " + i);
      attempts.succeeded("alice", HOME);
    }
    assertEquals(PAIR_MAX, admitted(100, "alice", HOME));
    assertEquals(
        ADDRESS_MAX - PAIR_MAX,
        admittedForManyNames(HOME),
        "logins do not count for the address either");
  }

  private int admittedForManyNames(Origin origin) {
    int admitted = 0;
    for (int i = 0; i < 100; i++) {
      admitted += isAdmitted("many-" + i, origin) ? 1 : 0;
    }
    return admitted;
  }

  @Test
  void successNeverRaisesTheLimit() {
    for (int i = 0; i < 100; i++) {
      attempts.succeeded("alice", HOME);
    }
    assertEquals(PAIR_MAX, admitted(100, "alice", HOME));
  }

  /** A user must not gain guesses at another user's password by logging in. */
  @Test
  void successWithOneNameAllowsNoAttemptsWithAnother() {
    assertEquals(PAIR_MAX, admitted(100, "alice", ELSEWHERE));
    for (int i = 0; i < 100; i++) {
      if (isAdmitted("mallory", ELSEWHERE)) {
        attempts.succeeded("mallory", ELSEWHERE);
      }
    }
    assertEquals(0, admitted(100, "alice", ELSEWHERE));
    assertEquals(ADDRESS_MAX - PAIR_MAX, admittedForManyNames(ELSEWHERE));
  }

  @Test
  void refusedAttemptsDoNotCount() {
    assertEquals(PAIR_MAX, admitted(1_000, "alice", ELSEWHERE));
    assertEquals(ADDRESS_MAX - PAIR_MAX, admittedForManyNames(ELSEWHERE));
  }

  @Test
  void waitsShrinkAsTimePasses() {
    assertEquals(PAIR_MAX, admitted(100, "alice", ELSEWHERE));
    Duration wait = attempts.admit("alice", ELSEWHERE);
    assertEquals(Duration.ofSeconds(6), wait);
    assertEquals(
        wait, attempts.admit("alice", ELSEWHERE), "another attempt does not prolong the wait");
    pass(Duration.ofSeconds(4));
    assertEquals(Duration.ofSeconds(2), attempts.admit("alice", ELSEWHERE));
    pass(Duration.ofSeconds(2).minusNanos(1));
    assertEquals(Duration.ofNanos(1), attempts.admit("alice", ELSEWHERE));
    pass(Duration.ofNanos(1));
    assertEquals(Duration.ZERO, attempts.admit("alice", ELSEWHERE));
    assertTrue(attempts.admit("alice", ELSEWHERE).isPositive());
  }

  @Test
  void addressesOfOneNetworkShareALimit() {
    Origin one = new Network("2001:db8::1");
    Origin other = new Network("2001:db8::2");
    assertEquals(PAIR_MAX, admitted(100, "alice", one));
    assertEquals(0, admitted(100, "alice", other));
  }

  private record Network(String address) implements Origin {
    @Override
    public String network() {
      return "2001:db8::/64";
    }

    @Override
    public boolean isLocal() {
      return false;
    }

    @Override
    public RequestTrace trace() {
      return LOCAL.trace();
    }
  }

  @Test
  void theNumberOfRememberedNamesAndAddressesIsBounded() {
    for (int i = 0; i < 100_000; i++) {
      Origin origin = from("10." + (i >> 16) + "." + (i >> 8 & 255) + "." + (i & 255));
      assertTrue(isAdmitted("name-" + i, origin));
      attempts.succeeded("name-" + i, origin);
    }
    assertTrue(attempts.remembered() <= 200_000, attempts.remembered() + " are remembered");
    pass(Duration.ofDays(31));
    for (int i = 0; i < 1_000 && attempts.remembered() > 0; i++) {
      // each call of remembered() forgets a part
    }
    assertEquals(0, attempts.remembered());
  }

  @Test
  void refusedAttemptsUseNoMemory() {
    for (int i = 0; i < 100_000; i++) {
      attempts.admit("name-" + i, ELSEWHERE);
    }
    assertEquals(1 + 2 * ADDRESS_MAX, attempts.remembered());
  }

  /** Invalid names may be as long as a request, so they are not remembered. */
  @Test
  void invalidNamesShareALimit() {
    assertEquals(PAIR_MAX, admitted(5, "x".repeat(65), ELSEWHERE) + admitted(100, "", ELSEWHERE));
    assertEquals(0, admitted(1, "no name", ELSEWHERE));
    assertEquals(3, attempts.remembered());
  }

  private static int sumOfThreads(int threads, Supplier<Integer> work) {
    List<CompletableFuture<Integer>> all = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      all.add(CompletableFuture.supplyAsync(work));
    }
    return all.stream().mapToInt(CompletableFuture::join).sum();
  }

  @Test
  void threadsShareTheBuckets() {
    assertEquals(PAIR_MAX, sumOfThreads(8, () -> admitted(500, "alice", ELSEWHERE)));
    assertEquals(STRANGERS_MAX, sumOfThreads(8, () -> guessFromManyAddresses("bob")));
    assertEquals(ADDRESS_MAX, sumOfThreads(8, () -> admittedForManyNames(HOME)));
  }

  @Test
  void simultaneousLoginsFromNewAddressesDoNotCount() {
    for (int n = 0; n < 10; n++) {
      assertEquals(PAIR_MAX, admitted(PAIR_MAX, "alice", unknownOrigin(n)));
      for (int i = 0; i < PAIR_MAX; i++) {
        attempts.succeeded("alice", unknownOrigin(n));
      }
    }
  }
}
