package io.raftkv.client;

import io.grpc.ClientInterceptor;
import io.raftkv.protocol.local.LocalTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A builder of {@link RaftKvClient}. {@link #build} refuses an invalid setting with a message that
 * begins with the name of the setting. Not thread-safe.
 */
public final class RaftKvClientBuilder {
  /**
   * The longest deadline of a call. Retries must end long before the servers forget the write,
   * which they remember for an hour.
   */
  public static final Duration DEADLINE_MAX = Duration.ofMinutes(10);

  private static final Duration KEEP_ALIVE_LEAST = Duration.ofSeconds(10);
  private static final int MESSAGE_BYTES_LEAST = 64 << 10;
  private static final int MESSAGE_BYTES = 16 << 20;
  private static final int NAME_CHARS_MAX = 30; // an id has 64, the UUID included
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:-]{1," + NAME_CHARS_MAX + "}");
  private static final int PORT_MAX = 65_535;
  private static final Pattern ENDPOINT =
      Pattern.compile("(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.%]+]):([0-9]{1,5})");

  private final List<String> endpoints = new ArrayList<>();
  private final List<CredentialSource> credentials = new ArrayList<>();
  private final List<ClientInterceptor> interceptors = new ArrayList<>();
  private @Nullable LocalTransport local;
  private Supplier<String> localTrouble = () -> "";
  private @Nullable ClientObserver observer;
  private @Nullable TlsOptions tls;
  private Duration deadline = Duration.ofSeconds(10);
  private RetryPolicy retry = RetryPolicy.DEFAULT;
  private int maxMessageBytes = MESSAGE_BYTES;
  private Duration keepAlive = KEEP_ALIVE_LEAST;
  private String name = "java";
  private boolean directRouting = true;
  private boolean preferNearest;
  private @Nullable Executor executor;

  RaftKvClientBuilder() {}

  /**
   * Adds servers to ask, {@code host:port} each, or {@code [address]:port} for IPv6. Name all
   * servers of a cluster, some of them, or a DNS name that stands for several. At least one is
   * required. {@code in-process:name} is the address of a {@code FakeRaftKv}.
   */
  public RaftKvClientBuilder endpoints(String... hostsAndPorts) {
    return endpoints(List.of(hostsAndPorts));
  }

  /** Adds servers to ask, as {@link #endpoints(String...)} does. */
  public RaftKvClientBuilder endpoints(List<String> hostsAndPorts) {
    endpoints.addAll(hostsAndPorts);
    return this;
  }

  /**
   * Sends all calls to a node in this process. The endpoints, TLS and the routing then have no
   * effect. Programs get such a builder from their {@code RaftKvMember}.
   */
  @SuppressWarnings("exports") // only raftkv-member calls it
  public RaftKvClientBuilder local(LocalTransport transport) {
    local = transport;
    return this;
  }

  /**
   * Works as {@link #local(LocalTransport)}.
   *
   * @param trouble returns why the node is not ready, or an empty text. It must not block
   */
  @SuppressWarnings("exports") // only raftkv-member calls it
  public RaftKvClientBuilder local(LocalTransport transport, Supplier<String> trouble) {
    localTrouble = trouble;
    return local(transport);
  }

  /** Authenticates calls with an API key. */
  public RaftKvClientBuilder apiKey(String key) {
    credentials.add(CredentialSource.apiKey(key));
    return this;
  }

  /** Authenticates calls with a fixed token, which the client does not renew. */
  public RaftKvClientBuilder bearerToken(String token) {
    credentials.add(CredentialSource.token(token));
    return this;
  }

  /**
   * Authenticates calls with tokens from a supplier, which can renew them.
   *
   * @param supplier the source of tokens, asked before each call and each retry, by any thread. It
   *     should cache a token while the token is valid. It may block. If it throws, the call fails
   *     with {@code credentials_failed}
   */
  public RaftKvClientBuilder bearerToken(Supplier<String> supplier) {
    credentials.add(CredentialSource.token(supplier));
    return this;
  }

  /**
   * Authenticates calls with the tokens of a user. The client logs in when it first needs a token.
   * It logs in again before the token expires, or when a server rejects the token. If servers
   * refuse the login, calls fail with {@code credentials_failed}, and the client waits ten seconds
   * before it tries again. Use TLS: without TLS, others on the network can read the password.
   */
  public RaftKvClientBuilder login(String user, String password) {
    credentials.add(CredentialSource.login(user, password));
    return this;
  }

  /**
   * Encrypts connections with TLS. Without TLS, others on the network can read and change the data.
   */
  public RaftKvClientBuilder tls(TlsOptions options) {
    tls = options;
    return this;
  }

  /**
   * Sets the longest time that a call may take with all its retries: 10 s by default, at most
   * {@link #DEADLINE_MAX}. {@link RaftKvClient#withDeadline} sets another deadline for single
   * calls. Watches have no deadline.
   */
  public RaftKvClientBuilder deadline(Duration perCall) {
    deadline = perCall;
    return this;
  }

  /** Sets when calls are retried: {@link RetryPolicy#DEFAULT} by default. */
  public RaftKvClientBuilder retry(RetryPolicy policy) {
    retry = policy;
    return this;
  }

  /**
   * Sets the size of the largest request and of the largest answer, in bytes: 16 MiB by default, at
   * least 64 KiB. The server has limits of its own.
   */
  public RaftKvClientBuilder maxMessageBytes(int bytes) {
    maxMessageBytes = bytes;
    return this;
  }

  /**
   * Sets how long a connection in use may be silent before the client pings the server: 10 s by
   * default, which is also the minimum. If no answer comes within 5 s, the client drops the
   * connection.
   */
  public RaftKvClientBuilder keepAlive(Duration interval) {
    keepAlive = interval;
    return this;
  }

  /**
   * Sets the name by which people recognise the client in request ids: {@code java} by default. The
   * name has up to 30 letters, digits, dots, dashes, colons and underscores. It need not be unique.
   */
  public RaftKvClientBuilder name(String clientName) {
    name = clientName;
    return this;
  }

  /**
   * Sets the executor for code of the application: callbacks of futures and of recipes, and
   * listeners of watches that have no executor of their own. No call and no renewal waits for it.
   * By default each task gets a thread of its own, so that it may block. From Java 21 on, this is a
   * virtual thread. The client does not shut down a given executor.
   */
  public RaftKvClientBuilder executor(Executor runs) {
    executor = runs;
    return this;
  }

  /**
   * Sets whether writes and locks go straight to the leader, and calls about one key to a node of
   * the key's shard: true by default. The client then also connects to the addresses that the nodes
   * advertise. Switch it off if all calls must pass a proxy.
   */
  public RaftKvClientBuilder directRouting(boolean enabled) {
    directRouting = enabled;
    return this;
  }

  /**
   * Sets whether the client uses the ready endpoint with the shortest round trip: false by default.
   * While it makes calls, the client then measures all endpoints every five seconds. Reads go to
   * that endpoint even with {@link #directRouting}.
   */
  public RaftKvClientBuilder preferNearest(boolean enabled) {
    preferNearest = enabled;
    return this;
  }

  /**
   * Adds gRPC interceptors, which see each attempt of a call and each stream of a watch. The first
   * one is the outermost. If one throws, the call fails with {@code interceptor_failed}.
   */
  public RaftKvClientBuilder interceptors(ClientInterceptor... added) {
    interceptors.addAll(List.of(added));
    return this;
  }

  /** Sets the observer of calls, retries and lost leases, such as a {@code MicrometerObserver}. */
  public RaftKvClientBuilder observer(ClientObserver receiver) {
    observer = receiver;
    return this;
  }

  /**
   * Creates the client, which connects when it is first used.
   *
   * @throws IllegalArgumentException if a setting is invalid; the message begins with its name
   */
  public RaftKvClient build() {
    if (endpoints.isEmpty() && local == null) {
      throw new IllegalArgumentException(
          "endpoints: there is none; give one or more host:port, such as 127.0.0.1:9090");
    }
    endpoints.forEach(RaftKvClientBuilder::checkEndpoint);
    check(credentials.size() <= 1, "credentials", "give one API key, one token or one login");
    for (CredentialSource given : credentials) {
      CredentialSource.Login login = given.login();
      if (login != null) {
        check(!login.user().isEmpty(), "credentials", "the user's name is empty");
        check(!login.password().isEmpty(), "credentials", "the password is empty");
      } else if (!given.isSupplied()) {
        checkSecret(given);
      }
    }
    checkDeadline(deadline);
    checkRetry();
    check(
        maxMessageBytes >= MESSAGE_BYTES_LEAST,
        "maxMessageBytes",
        "it is at least " + MESSAGE_BYTES_LEAST + ", not " + maxMessageBytes);
    check(
        keepAlive.compareTo(KEEP_ALIVE_LEAST) >= 0,
        "keepAlive",
        "it is at least " + KEEP_ALIVE_LEAST.toSeconds() + " s, not " + keepAlive);
    check(
        NAME.matcher(name).matches(),
        "name",
        "it is 1 to " + NAME_CHARS_MAX + " letters, digits, or any of . _ : - and not: " + name);
    return new RaftKvClient(
        new ClientSettings(
            local == null ? endpoints.stream().distinct().toList() : List.of(LocalChannel.NAME),
            local,
            localTrouble,
            credentials.isEmpty() ? CredentialSource.NONE : credentials.get(0),
            tls,
            deadline,
            retry,
            maxMessageBytes,
            keepAlive,
            name,
            directRouting && local == null,
            preferNearest && local == null,
            executor,
            List.copyOf(interceptors),
            observer));
  }

  private static void check(boolean holds, String setting, String message) {
    if (!holds) {
      throw new IllegalArgumentException(setting + ": " + message);
    }
  }

  static void checkEndpoint(String endpoint) {
    if (endpoint.startsWith(Channels.IN_PROCESS)) {
      return;
    }
    var matcher = ENDPOINT.matcher(endpoint);
    check(
        matcher.matches(),
        "endpoints",
        "not a host:port, such as db.example:9090 or [::1]:9090: " + endpoint);
    int port = Integer.parseInt(matcher.group(1));
    check(
        port >= 1 && port <= PORT_MAX,
        "endpoints",
        "a port is from 1 to " + PORT_MAX + ": " + endpoint);
  }

  private static void checkSecret(CredentialSource given) {
    try {
      given.headers();
    } catch (IllegalStateException unusable) {
      throw new IllegalArgumentException(
          "credentials: the API key or token is empty, or has other characters than printable"
              + " ASCII",
          unusable);
    }
  }

  /** Refuses a deadline that no call can have. */
  static void checkDeadline(Duration deadline) {
    check(
        deadline.compareTo(Duration.ZERO) > 0 && deadline.compareTo(DEADLINE_MAX) <= 0,
        "deadline",
        "it is positive and at most " + DEADLINE_MAX.toMinutes() + " minutes, not " + deadline);
  }

  private void checkRetry() {
    check(retry.maxAttempts() >= 1, "retry", "maxAttempts is at least 1");
    check(
        retry.initialBackoff().compareTo(Duration.ZERO) > 0,
        "retry",
        "the first backoff is positive");
    check(
        retry.maxBackoff().compareTo(retry.initialBackoff()) >= 0
            && retry.maxBackoff().compareTo(DEADLINE_MAX) <= 0,
        "retry",
        "the longest backoff is not shorter than the first, and at most "
            + DEADLINE_MAX.toMinutes()
            + " minutes");
    check(
        retry.attemptTimeout().compareTo(Duration.ZERO) > 0, "retry", "attemptTimeout is positive");
  }
}
