package io.raftkv.bootstrap.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.access.TenantQuotas;
import io.raftkv.application.access.UserAuth;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.application.watch.WatchReads;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.AuthStateListener;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.InMemoryReplicatedLog;
import io.raftkv.testkit.time.RealTime;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Caching a verified token must never extend its validity. */
final class TokenLifeTest {
  private static final long START = 2_000_000_000_000L;
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final UUID USER = UUID.randomUUID();
  private static final UUID TOKEN = UUID.randomUUID();

  private final AtomicLong millis = new AtomicLong(START);
  private final InstantSource clock = () -> Instant.ofEpochMilli(millis.get());
  private final AuthState authState = new AuthState(new Unwatched());
  private final JwtTokens tokens =
      new JwtTokens(List.of("a secret of no less than 32 bytes"), Duration.ofDays(36_500), clock);
  private CompletableFuture<ReadBarrier.Reached> barrier = ReadBarrier.ALONE.reach();
  private final UserAuth access = access(tokens);
  private String token = tokens.issue(claims(Role.READ));

  private static final class Unwatched implements AuthStateListener {
    @Override
    public void added(AuthEntry entry) {}

    @Override
    public void removed(AuthEntry entry) {}
  }

  TokenLifeTest() {
    User user =
        new User(USER, "admin", "hash", Role.ADMIN, Scope.ALL, false, false, 3, START, START);
    assertNull(authState.apply(new AccessChange.CreateFirstAdmin(user, null), true));
  }

  private static Tokens.Claims claims(Role role) {
    return new Tokens.Claims(TOKEN, USER, "whoever", role, 3, START, START + HOUR, false);
  }

  private UserAuth access(Tokens verifier) {
    GroupCommit unused =
        new GroupCommit(
            new InMemoryReplicatedLog(new ArrayList<>()),
            new CommitOptions(true, 1, 1, Duration.ZERO, 1, 1, Duration.ofSeconds(1)),
            clock,
            System::nanoTime);
    return new UserAuth(
        () -> true,
        () -> authState,
        verifier,
        new ApiKeyUsage(() -> authState, unused),
        ca -> {
          throw new IllegalStateException("not used by these tests");
        },
        new TenantQuotas(new StateMachine(new Retention(1, 1), ChangeListener.NONE), _ -> 0),
        new ReadGate(() -> barrier),
        noWatches(),
        AuditLog.NONE,
        AuthObserver.NONE,
        RealTime.environment(clock));
  }

  /** Returns a hub without watchers. */
  private static WatchHub noWatches() {
    ScheduledThreadPoolExecutor idle = new ScheduledThreadPoolExecutor(0);
    return new WatchHub(
        new StateMachine(new Retention(1, 1), ChangeListener.NONE),
        new ReadGate(ReadBarrier.ALONE),
        () -> true,
        idle,
        new WatchReads(idle),
        WatchObserver.NONE,
        System::nanoTime);
  }

  private AuthReply reply(UserAuth service) {
    return service.authenticate(
        new Credentials.Bearer(token), Origin.of("192.0.2.1", false, "request"));
  }

  private static void assertRefused(String reason, AuthReply reply) {
    assertEquals(reason, assertInstanceOf(AuthReply.Rejected.class, reply).reason());
  }

  @Test
  void aCachedTokenExpiresOnTime() {
    millis.set(START + HOUR - 1);
    assertInstanceOf(AuthReply.Admitted.class, reply(access));
    millis.set(START + HOUR);
    assertNotNull(tokens.verify(token), "the token is still cached");
    assertRefused("the token is not valid, or has expired", reply(access));
    assertRefused(
        "the token is not valid, or has expired",
        reply(
            access(
                new JwtTokens(
                    List.of("a secret of no less than 32 bytes"),
                    Duration.ofDays(36_500),
                    clock))));
  }

  @Test
  void tokensFromFarInTheFutureAreRefused() {
    assertInstanceOf(AuthReply.Admitted.class, reply(access));
    millis.set(START - RevokedToken.KEPT_BEYOND_MILLIS);
    assertInstanceOf(AuthReply.Admitted.class, reply(access));
    millis.set(START - RevokedToken.KEPT_BEYOND_MILLIS - 1);
    assertNotNull(tokens.verify(token), "the token is still cached");
    assertRefused("the token is not valid, or has expired", reply(access));
  }

  @Test
  void aTokenOfAReplacedSecretIsRefused() {
    assertInstanceOf(AuthReply.Admitted.class, reply(access));
    UserAuth restarted =
        access(
            new JwtTokens(
                List.of("another one of no less than 32 bytes"), Duration.ofDays(36_500), clock));
    assertRefused("the token is not valid, or has expired", reply(restarted));
  }

  @Test
  void nameAndRoleComeFromTheAuthState() {
    AuthReply.Admitted admitted = assertInstanceOf(AuthReply.Admitted.class, reply(access));
    Caller.Known caller = assertInstanceOf(Caller.Known.class, admitted.caller());
    assertEquals(Role.ADMIN, caller.principal().role(), "the role read is only in the token");
    assertEquals("admin", caller.principal().name());
  }

  @Test
  void aCachedTokenCanBeRevoked() {
    assertInstanceOf(AuthReply.Admitted.class, reply(access));
    assertNull(
        authState.apply(
            new AccessChange.Revoke(new RevokedToken(TOKEN, USER, START + 2 * HOUR)), true));
    assertRefused("the token was revoked", reply(access));
  }

  @Test
  void aNewPasswordRevokesCachedTokens() {
    assertInstanceOf(AuthReply.Admitted.class, reply(access));
    assertNull(authState.apply(new AccessChange.SetPassword(USER, "other", 3, START), true));
    assertRefused("the token was revoked", reply(access));
  }

  private AuthReply useAt(long time) {
    millis.set(time);
    return access.authenticate(
        new Credentials.Bearer(token, true), Origin.of("192.0.2.1", false, "request"));
  }

  @Test
  void useRenewsNoOrdinaryToken() {
    assertInstanceOf(AuthReply.Admitted.class, useAt(START + HOUR - 1));
    assertRefused("the token is not valid, or has expired", useAt(START + HOUR));
  }

  private String renewable() {
    return tokens.issue(
        new Tokens.Claims(TOKEN, USER, "admin", Role.READ, 3, START, START + HOUR, true));
  }

  @Test
  void useRenewsATokenOnlyForCallersWhoAskForThat() {
    token = renewable();
    for (int uses = 1; uses <= 3; uses++) {
      assertInstanceOf(AuthReply.Admitted.class, useAt(START + uses * (HOUR - 1)));
    }
    assertRefused("the token is not valid, or has expired", reply(access));
    assertRefused("the token is not valid, or has expired", useAt(millis.get() + HOUR));
  }

  @Test
  void useDoesNotRenewARevokedToken() {
    token = renewable();
    assertNull(
        authState.apply(
            new AccessChange.Revoke(new RevokedToken(TOKEN, USER, START + 2 * HOUR)), true));
    assertRefused("the token was revoked", useAt(START + HOUR - 1));
    assertRefused("the token is not valid, or has expired", useAt(START + HOUR));
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }

  private static String signed(String user, Algorithm algorithm) {
    return JWT.create()
        .withClaim("username", user)
        .withClaim("revision", 2)
        .withExpiresAt(Instant.ofEpochMilli(START + HOUR))
        .sign(algorithm);
  }

  @Test
  void anIssuersTokenServesClientsOfEtcdUntilItsTimeOrAChangeOfUsers()
      throws GeneralSecurityException {
    KeyPair keys = newKeys();
    String pem =
        "-----BEGIN PUBLIC KEY-----\n"
            + Base64.getMimeEncoder().encodeToString(keys.getPublic().getEncoded())
            + "\n-----END PUBLIC KEY-----\n";
    assertThrows(
        GeneralSecurityException.class, () -> new ExternalTokens(tokens, pem, "rs256", clock));
    UserAuth trusting = access(new ExternalTokens(tokens, pem, "es256", clock));
    Predicate<String> admits =
        text ->
            trusting.authenticate(
                    new Credentials.Bearer(text, true), Origin.of("192.0.2.1", false, "r"))
                instanceof AuthReply.Admitted;
    assertTrue(admits.test(token), "the token of a login");
    Algorithm issuer = Algorithm.ECDSA256((ECKey) keys.getPrivate());
    token = signed("admin", issuer);
    assertTrue(admits.test(token));
    assertInstanceOf(AuthReply.Rejected.class, reply(trusting), "at another API");
    assertFalse(admits.test(signed("nobody", issuer)));
    for (Algorithm other :
        List.of(
            Algorithm.none(),
            Algorithm.HMAC256(pem),
            Algorithm.ECDSA256((ECKey) newKeys().getPrivate()))) {
      assertFalse(admits.test(signed("admin", other)), other.getName());
    }
    millis.set(START + HOUR);
    assertFalse(admits.test(token));
    millis.set(START);
    assertNull(authState.apply(new AccessChange.SetPassword(USER, "other", 3, START), true));
    assertFalse(admits.test(token));
  }

  private JwtTokens guessable(String secret) {
    return new JwtTokens(
        List.of(secret), Set.of(secret), authState::user, Duration.ofDays(1), clock);
  }

  @Test
  void aGuessableSecretAloneSignsNoToken() {
    token = guessable("public").issue(claims(Role.READ));
    assertInstanceOf(AuthReply.Admitted.class, reply(access(guessable("public"))), "at any node");

    token = new JwtTokens(List.of("public"), Duration.ofDays(1), clock).issue(claims(Role.READ));
    assertRefused("the token is not valid, or has expired", reply(access(guessable("public"))));
    assertNull(authState.apply(new AccessChange.SetPassword(USER, "", 3, START), true));
    assertNull(guessable("public").verify(token), "a user without a password has no key");
  }

  @Test
  void aNodeCatchesUpBeforeItRefusesATokenOfANewerPassword() {
    User newer =
        new User(USER, "admin", "newer", Role.ADMIN, Scope.ALL, false, false, 4, START, START);
    token =
        new JwtTokens(List.of("public"), Set.of("public"), _ -> newer, Duration.ofDays(1), clock)
            .issue(
                new Tokens.Claims(TOKEN, USER, "admin", Role.ADMIN, 4, START, START + HOUR, false));
    UserAuth lagging = access(guessable("public"));
    assertInstanceOf(AuthReply.Rejected.class, reply(lagging));
    barrier = new CompletableFuture<>();

    AuthReply.Later waiting = assertInstanceOf(AuthReply.Later.class, reply(lagging));
    assertNull(authState.apply(new AccessChange.SetPassword(USER, "newer", 3, START), true));
    barrier.complete(ReadBarrier.ALONE.reach().join());
    assertInstanceOf(AuthReply.Admitted.class, waiting.reply().join());
  }
}
