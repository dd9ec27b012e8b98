package io.raftkv.client.cli.context;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvClientBuilder;
import io.raftkv.client.RetryPolicy;
import io.raftkv.client.TlsOptions;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.ChangeFeed;
import io.raftkv.client.cli.transport.GrpcChanges;
import io.raftkv.client.cli.transport.GrpcErrors;
import io.raftkv.client.cli.transport.GrpcKeys;
import io.raftkv.client.cli.transport.HttpChanges;
import io.raftkv.client.cli.transport.HttpKeys;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.cli.transport.KvTransport;
import io.raftkv.client.cli.transport.ReloadingHttpClient;
import io.raftkv.client.cli.transport.ServerAddress;
import io.raftkv.client.cli.transport.StaleInterceptor;
import io.raftkv.client.cli.transport.StaleNotice;
import io.raftkv.client.cli.transport.Tls;
import io.raftkv.time.GoDuration;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The common options on how to reach a server. Creates the clients that the options describe. */
public final class ConnectionOptions {
  private static final int HTTP_PORT = 8080;
  private static final int GRPC_PORT = 9090;
  private static final String CONFIG = "--config";
  private static final String SERVER = "--server";
  private static final String PROTOCOL = "--protocol";
  private static final String TIMEOUT = "--timeout";

  private static final String TOKEN = "--token";
  private static final String API_KEY = "--api-key";
  private static final String CA_CERT = "--ca-cert";
  private static final String CERT = "--cert";
  private static final String KEY = "--key";

  /**
   * The longest timeout. The HTTP client adds the timeout to the clock, which must not overflow.
   */
  private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

  private final Consumer<String> notes;
  private @Nullable CommandSpec command;
  private @Nullable Path config;
  private @Nullable String server;
  private String protocol;
  private @Nullable String timeout;
  private @Nullable String token;
  private @Nullable String apiKey;
  private boolean tls;
  private @Nullable Path caCert;
  private @Nullable Path cert;
  private @Nullable Path key;
  private final Map<String, String> environment;

  /** The token of a shell's last login; empty after a logout or a failed login, null before. */
  private @Nullable String shellToken;

  /** The HTTP client that the commands of a shell share, or null if this is no shell. */
  private @Nullable ReloadingHttpClient sharedClient;

  /** Takes the defaults of the options from the environment. */
  ConnectionOptions(Map<String, String> environment, Consumer<String> notes) {
    this.notes = notes;
    this.environment = environment;
    config = file(environment, CONFIG);
    server = environment.get(variable(SERVER));
    protocol = environment.getOrDefault(variable(PROTOCOL), "http");
    timeout = environment.get(variable(TIMEOUT));
    token = environment.get(variable(TOKEN));
    apiKey = environment.get(variable(API_KEY));
    caCert = file(environment, CA_CERT);
    cert = file(environment, CERT);
    key = file(environment, KEY);
  }

  /** Adds the options to the model of kvcli. Their present values are their defaults. */
  void addOptions(CommandModel model) {
    command = model.spec();
    model
        .option(
            CONFIG,
            "PATH",
            Path.class,
            config,
            given -> config = given,
            "file with servers, an API key and authorities, as raftkv init writes it; other options and variables override it")
        .option(
            SERVER,
            "HOST:PORT",
            String.class,
            server,
            given -> server = given,
            "servers to try in turn, separated by commas; IPv6 as in [::1]:8080; default"
                + " localhost; default port 8080, or 9090 for grpc")
        .option(
            PROTOCOL,
            "<protocol>",
            String.class,
            protocol,
            given -> protocol = given,
            "http, or grpc for get, put, delete, list, cas, ttl and watch; default http",
            List.of("http", "grpc"))
        .option(
            TIMEOUT,
            "<timeout>",
            String.class,
            timeout,
            given -> timeout = given,
            "longest time to wait for an answer, such as 100ms, 30s or 1.5h; default 10s")
        .option(
            TOKEN,
            "<token>",
            String.class,
            token,
            given -> token = given,
            "token to authenticate with, from kvcli login")
        .option(
            API_KEY,
            "<apiKey>",
            String.class,
            apiKey,
            given -> apiKey = given,
            "API key to authenticate with, instead of a token");
    addTlsOptions(model);
  }

  private void addTlsOptions(CommandModel model) {
    model
        .flag(
            "--tls", tls, given -> tls = given, "use TLS; the same as https:// before each server")
        .option(
            CA_CERT,
            "PATH",
            Path.class,
            caCert,
            given -> caCert = given,
            "PEM file of the authorities to trust; default: those that Java trusts")
        .option(
            CERT,
            "PATH",
            Path.class,
            cert,
            given -> cert = given,
            "PEM file of the client's certificate, if the server wants one")
        .option(
            KEY,
            "PATH",
            Path.class,
            key,
            given -> key = given,
            "PEM file of the private key of --cert");
  }

  private static @Nullable Path file(Map<String, String> environment, String flag) {
    String path = environment.getOrDefault(variable(flag), "");
    return path.isEmpty() ? null : Path.of(path);
  }

  /**
   * Returns the environment variable of an option, such as RAFTKV_API_KEY for {@code --api-key}.
   */
  private static String variable(String flag) {
    // With the usual prefix, this variable would look like the server's configuration.
    return flag.equals(CONFIG)
        ? "KVCLI_CONFIG"
        : "RAFTKV_" + flag.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /**
   * Returns HTTP access to the servers that the options name.
   *
   * @throws CliException if an option has a bad value; the message never shows a secret
   */
  HttpTransport open() {
    return open(TIMEOUT_MAX);
  }

  /** Returns HTTP access whose calls take this long at most. */
  HttpTransport open(Duration atMost) {
    return open(Duration.ZERO, atMost, this::credential);
  }

  /** Returns HTTP access without a token or API key, for a login. */
  public HttpTransport openForLogin() {
    return open(Duration.ZERO, TIMEOUT_MAX, () -> null);
  }

  private HttpTransport open(
      Duration atLeast, Duration atMost, Supplier<@Nullable Credential> credentials) {
    if (isGrpc()) {
      throw usageError(
          givenName(PROTOCOL)
              + " grpc is for get, put, delete, list, cas, ttl and watch; this command needs"
              + " http");
    }
    List<URI> servers = addresses(HTTP_PORT);
    Map<String, String> headers = new LinkedHashMap<>();
    Credential credential = credentials.get();
    if (credential != null) {
      switch (credential.kind()) {
        case API_KEY -> headers.put("X-API-Key", credential.secret());
        case TOKEN -> headers.put("Authorization", "Bearer " + credential.secret());
      }
    }
    Duration timeLimit = timeout();
    ReloadingHttpClient shared = sharedClient;
    ReloadingHttpClient client = shared == null ? new ReloadingHttpClient() : shared;
    return new HttpTransport(
        servers,
        timeLimit.compareTo(atLeast) < 0 ? atLeast : shorter(timeLimit, atMost),
        headers,
        new StaleNotice(notes),
        () -> httpClient(client, servers, timeLimit),
        () -> { // one lambda for both cases, since the start cache is recorded in a shell
          if (shared == null) {
            client.close();
          }
        });
  }

  /** Returns HTTP access that waits at least this long for a response. */
  public HttpTransport openForSlowCalls(Duration atLeast) {
    return open(atLeast, TIMEOUT_MAX, this::credential);
  }

  /** Returns HTTP access that waits this long, unless the user has set a timeout. */
  public HttpTransport openWithDefaultTimeout(Duration longer) {
    return timeout == null ? openForSlowCalls(longer) : open();
  }

  /** Returns access to the keys of these servers, over the protocol that the options name. */
  KvTransport keys(KeyEncoding encoding) {
    return keys(encoding, TIMEOUT_MAX);
  }

  /** Returns access to the keys, whose calls take this long at most. */
  public KvTransport keys(KeyEncoding encoding, Duration atMost) {
    return isGrpc()
        ? new GrpcKeys(grpcClient(atMost), new GrpcErrors(servers()), encoding)
        : new HttpKeys(open(atMost), encoding);
  }

  /**
   * Returns a feed of changes of these servers, over the protocol that the options name.
   *
   * @param hint prints a message when a connection is lost
   */
  ChangeFeed changes(Consumer<String> hint) {
    return isGrpc()
        ? new GrpcChanges(grpcClient(TIMEOUT_MAX), new GrpcErrors(servers()), timeout())
        : new HttpChanges(open(), hint);
  }

  private boolean isGrpc() {
    if (!protocol.equals("http") && !protocol.equals("grpc")) {
      throw usageError(givenName(PROTOCOL) + " must be http or grpc, not \"" + protocol + "\"");
    }
    return protocol.equals("grpc");
  }

  private List<URI> addresses(int port) {
    String name = server == null ? "a server in " + config : givenName(SERVER);
    boolean fileWantsTls = config().caCert() != null;
    if (fileWantsTls && servers(port).contains("http://")) {
      throw usageError(name + " begins with http://, but " + config + " is for TLS");
    }
    return ServerAddress.list(name, servers(port), tls || fileWantsTls, port);
  }

  private String servers(int port) {
    return server != null
        ? server
        : config()
            .values()
            .getOrDefault(port == GRPC_PORT ? "grpc-server" : "server", "localhost:" + port);
  }

  private ConnectionFile config() {
    return config == null ? ConnectionFile.NONE : ConnectionFile.read(givenName(CONFIG), config);
  }

  /** Works as {@link Credential#choose} with all that the user has given. */
  private @Nullable Credential credential() {
    List<Credential> given = new ArrayList<>();
    if (token != null) {
      given.add(credential(Credential.Kind.TOKEN, TOKEN, token));
    }
    if (apiKey != null) {
      given.add(credential(Credential.Kind.API_KEY, API_KEY, apiKey));
    }
    if (shellToken != null) {
      given.add(
          new Credential(
              Credential.Kind.TOKEN,
              Credential.Source.SHELL_LOGIN,
              "the login's token",
              shellToken));
    }
    String ofFile = config().values().get("api-key");
    if (ofFile != null) {
      given.add(
          new Credential(
              Credential.Kind.API_KEY,
              Credential.Source.FILE,
              "the api-key of " + givenName(CONFIG),
              ofFile));
    }
    return Credential.choose(given);
  }

  private Credential credential(Credential.Kind kind, String flag, String secret) {
    if (givenName(flag).equals(flag)) {
      return new Credential(kind, Credential.Source.OPTION, flag, secret);
    }
    return secret.equals(environment.get(variable(flag)))
        ? new Credential(kind, Credential.Source.VARIABLE, variable(flag), secret)
        : new Credential(kind, Credential.Source.SHELL_OPTION, flag, secret);
  }

  /** Makes the later lines of a shell use this token. After an empty one, they are refused. */
  public void useInShell(String loginToken) {
    shellToken = loginToken;
  }

  private @Nullable Path caCert() {
    return caCert == null ? config().caCert() : caCert;
  }

  private RaftKvClient grpcClient(Duration atMost) {
    List<URI> servers = addresses(GRPC_PORT);
    RaftKvClientBuilder builder =
        RaftKvClient.builder()
            .endpoints(servers.stream().map(URI::getAuthority).toList())
            .name("kvcli")
            .interceptors(new StaleInterceptor(new StaleNotice(notes)))
            // Try each server once, as over HTTP. A script that waits for a server repeats the
            // command.
            .retry(RetryPolicy.DEFAULT.maxAttempts(servers.size()));
    builder.deadline(shorter(timeout(), shorter(atMost, RaftKvClientBuilder.DEADLINE_MAX)));
    Credential credential = credential();
    if (credential != null) {
      switch (credential.kind()) {
        case API_KEY -> builder.apiKey(credential.secret());
        case TOKEN -> builder.bearerToken(credential.secret());
      }
    }
    if (usesTls(servers)) {
      Path cas = caCert();
      Tls.check(cas, cert, key); // its messages about bad files are better
      Tls.requireFile(caCert == null ? CONFIG : CA_CERT, cas);
      Tls.requireFile(CERT, cert);
      Tls.requireFile(KEY, key);
      TlsOptions options = cas == null ? TlsOptions.trustingPlatform() : TlsOptions.trusting(cas);
      builder.tls(cert == null || key == null ? options : options.clientCertificate(cert, key));
    }
    try {
      return builder.build();
    } catch (IllegalArgumentException refused) {
      throw usageError(String.valueOf(refused.getMessage()));
    }
  }

  /** Makes all further commands share one HTTP client, until {@link #close}. */
  void shareClient() {
    if (sharedClient == null) {
      sharedClient = new ReloadingHttpClient();
    }
  }

  /** Closes the shared HTTP client, if there is one. */
  void close() {
    if (sharedClient != null) {
      sharedClient.close();
      sharedClient = null;
    }
  }

  /** Returns an HTTP client with the current content of the TLS files. */
  private HttpClient httpClient(ReloadingHttpClient client, List<URI> servers, Duration timeLimit) {
    boolean tls = usesTls(servers);
    // If a file changes between the two reads, the next call notices it.
    List<?> files = tls ? Tls.contents(caCert(), cert, key) : List.of();
    return client.get(
        List.of(timeLimit, tls, files),
        () -> HttpTransport.newClient(timeLimit, tls ? Tls.context(caCert(), cert, key) : null));
  }

  /** Returns the servers as the user wrote them, or the default. */
  public String servers() {
    return servers(protocol.equals("grpc") ? GRPC_PORT : HTTP_PORT);
  }

  /** Returns what the user has set: the flag, or its environment variable. */
  private String givenName(String flag) {
    return command == null || isGiven(command.commandLine().getParseResult(), flag)
        ? flag
        : variable(flag);
  }

  /** Returns whether the flag stands before the command or after it. */
  private static boolean isGiven(ParseResult parsed, String flag) {
    return parsed.hasMatchedOption(flag)
        || parsed.subcommands().stream().anyMatch(behind -> isGiven(behind, flag));
  }

  private Duration timeout() {
    return GoDuration.parse(Objects.requireNonNullElse(timeout, "10s"))
        .filter(Duration::isPositive)
        .map(wanted -> shorter(wanted, TIMEOUT_MAX))
        .orElseThrow(
            () ->
                usageError(
                    givenName(TIMEOUT)
                        + " must be a positive duration such as 10s, 1.5h or 100ms, not \""
                        + timeout
                        + "\""));
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private boolean usesTls(List<URI> servers) {
    boolean wanted = servers.stream().anyMatch(uri -> uri.getScheme().equals("https"));
    if (!wanted && (caCert != null || cert != null || key != null)) {
      String given = caCert != null ? CA_CERT : cert != null ? CERT : KEY;
      throw usageError(
          givenName(given) + " is for TLS; add --tls, or https:// before the server's name");
    }
    return wanted;
  }

  private static CliException usageError(String text) {
    return new CliException(CliException.USAGE, text);
  }
}
