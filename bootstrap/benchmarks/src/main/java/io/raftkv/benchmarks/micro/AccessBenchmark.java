package io.raftkv.benchmarks.micro;

import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.access.TenantQuotas;
import io.raftkv.application.access.UserAuth;
import io.raftkv.application.account.AdminBootstrap;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.application.port.auth.AuthObserver;
import io.raftkv.application.port.auth.Tokens;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.benchmarks.store.StandaloneStore;
import io.raftkv.benchmarks.store.WorkFolder;
import io.raftkv.bootstrap.access.BcryptPasswords;
import io.raftkv.bootstrap.access.JwtTokens;
import io.raftkv.bootstrap.time.SystemScheduler;
import io.raftkv.domain.access.User;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/** Measures how long one thread takes to authenticate a request from its credential. */
@State(Scope.Benchmark)
@Threads(1)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls the setup first
public class AccessBenchmark {
  private static final String KEY = "rftkv_0123456789abcdefghijklmnopqrstuvwxyzABCDEFG";
  private static final List<String> SECRETS = List.of("a secret that signs, of 32 bytes or more");
  private static final int LEAST_COST = 4;

  /** The number of fresh tokens: more than an iteration uses, so no token is seen twice. */
  private static final int FRESH_TOKENS = 500_000;

  private static final long HOUR_MILLIS = 3_600_000;

  private final Origin origin = Origin.of("192.0.2.1", false, "request");
  private final InstantSource clock = InstantSource.system();
  private WorkFolder folder;
  private StandaloneStore opened;
  private UserAuth access;
  private Credentials key;
  private Credentials seen;
  private String[] fresh;
  private int next;

  /** Creates the first user and signs the tokens. */
  @Setup(Level.Trial)
  public void open() throws IOException {
    folder = WorkFolder.create("access");
    opened =
        StandaloneStore.open(
            folder.path(), new StandaloneStore.Options(false, true, true), WalObserver.NONE);
    try (BcryptPasswords passwords = new BcryptPasswords(LEAST_COST)) {
      new AdminBootstrap(
              opened.stateMachine()::authState,
              new ReadGate(ReadBarrier.ALONE),
              opened.groupCommit(),
              passwords,
              new AdminBootstrap.Secrets("a password", KEY, false),
              () -> true,
              SystemScheduler.environment(clock))
          .attempt()
          .join();
    }
    User admin =
        Objects.requireNonNull(opened.stateMachine().authState().user(AdminBootstrap.ADMIN));
    JwtTokens tokens = new JwtTokens(SECRETS, Duration.ofDays(36_500), clock);
    fresh = new String[FRESH_TOKENS];
    for (int i = 0; i < FRESH_TOKENS; i++) {
      fresh[i] = tokens.issue(claims(admin));
    }
    key = new Credentials.ApiKey(KEY);
    seen = new Credentials.Bearer(tokens.issue(claims(admin)));
  }

  private Tokens.Claims claims(User user) {
    long now = clock.millis() / 1000 * 1000;
    return new Tokens.Claims(
        UUID.randomUUID(),
        user.id(),
        user.name(),
        user.role(),
        user.epoch(),
        now,
        now + HOUR_MILLIS);
  }

  /** Creates a service whose token cache is empty. */
  @Setup(Level.Iteration)
  public void forget() {
    access =
        new UserAuth(
            () -> true,
            opened.stateMachine()::authState,
            new JwtTokens(SECRETS, Duration.ofDays(36_500), clock),
            new ApiKeyUsage(opened.stateMachine()::authState, opened.groupCommit()),
            opened.store()::forCaller,
            new TenantQuotas(opened.stateMachine(), _ -> 0),
            new ReadGate(ReadBarrier.ALONE),
            new WatchHub(
                opened.stateMachine(),
                new ReadGate(ReadBarrier.ALONE),
                opened.store()::isOpen,
                new ScheduledThreadPoolExecutor(0), // this benchmark opens no watches
                WatchObserver.NONE,
                System::nanoTime),
            AuditLog.NONE,
            AuthObserver.NONE,
            SystemScheduler.environment(clock));
    next = 0;
  }

  @TearDown(Level.Trial)
  public void close() throws IOException {
    opened.close();
    folder.close();
  }

  private AuthReply admitted(Credentials credentials) {
    AuthReply reply = access.authenticate(credentials, origin);
    if (reply instanceof AuthReply.Admitted) {
      return reply;
    }
    throw new IllegalStateException("not admitted: " + reply);
  }

  /** Authenticates with an API key. */
  @Benchmark
  public AuthReply apiKey() {
    return admitted(key);
  }

  /** Authenticates with a token that the service has seen before. */
  @Benchmark
  public AuthReply seenToken() {
    return admitted(seen);
  }

  /** Authenticates with a token that is new to the service, so its signature is verified. */
  @Benchmark
  public AuthReply freshToken() {
    int at = next < FRESH_TOKENS ? next : 0;
    next = at + 1;
    return admitted(new Credentials.Bearer(fresh[at]));
  }
}
