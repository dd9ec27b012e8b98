package io.raftkv.adapters.grpc.etcd.gateway;

import com.google.gson.JsonObject;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.EtcdVersion;
import io.raftkv.adapters.grpc.etcd.health.HealthChecks;
import io.raftkv.adapters.grpc.etcd.health.HealthChecks.Check;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Arrival;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.problem.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of etcd's JSON gateway: the gRPC methods, and pages such as {@code /health}.
 * Thread-safe.
 */
public final class JsonServer {
  static final String VERSION = version();

  static final String JSON = "application/json";
  private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";
  private static final String HEALTH = "/health";
  private static final String LIVE = "/livez";
  private static final String READY = "/readyz";
  private static final String ALL = "*";

  /** The port, and the brackets of an IPv6 address. */
  private static final Pattern AROUND_HOST = Pattern.compile("^\\[|]?(:\\d+)?$");

  static final Page NOT_FOUND =
      new Page(404, JSON, EtcdJson.error(Status.NOT_FOUND.withDescription("Not Found")));

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final UseCases useCases;
  private final EtcdOptions options;
  private final Supplier<String> metrics;
  private final Executor parser;

  /** The response to a GET request. */
  record Page(int status, String type, String content) {}

  /**
   * Creates the server.
   *
   * @param services none for a port that serves only metrics and probes
   * @param metrics returns the series that follow those of {@link EtcdMetrics}
   * @param parser parses large bodies, so that the other connections of a thread need not wait
   */
  public JsonServer(
      List<ServerServiceDefinition> services,
      UseCases useCases,
      EtcdOptions options,
      Supplier<String> metrics,
      Executor parser) {
    this.parser = parser;
    this.metrics = metrics;
    this.useCases = useCases;
    this.options = options;
    for (ServerServiceDefinition service : services) {
      for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
        methods.put(method.getMethodDescriptor().getFullMethodName(), method);
      }
    }
  }

  private static String version() {
    JsonObject version = new JsonObject();
    version.addProperty("etcdserver", EtcdVersion.SERVER);
    version.addProperty("etcdcluster", EtcdVersion.API);
    return version.toString();
  }

  /** Returns whether the port serves more than metrics and probes. */
  private boolean hasApi() {
    return !methods.isEmpty();
  }

  /** Returns whether the port serves the API as JSON. */
  boolean hasGateway() {
    return hasApi() && options.http().hasGateway();
  }

  /** Returns whether the web pages of this origin may send requests. */
  boolean allowsOrigin(String origin) {
    return hasApi() && lists(options.http().origins(), origin);
  }

  /** Returns whether a request without TLS may have this header {@code Host}. */
  boolean allowsHost(String header) {
    List<String> hosts = options.http().hosts();
    return !hasApi()
        || hosts.contains(ALL)
        || lists(hosts, AROUND_HOST.matcher(header).replaceAll(""));
  }

  /**
   * Returns why the node refuses to show a page to this caller; null if it does not. Probes are for
   * everybody, and so is a port that its owner has opened for monitoring alone.
   */
  @Nullable Problem refusalOf(String path, Arrival arrival) {
    boolean isProbe = path.equals(HEALTH) || path.startsWith(LIVE) || path.startsWith(READY);
    return isProbe || !hasApi()
        ? null
        : options.behavior().admissionControl(useCases).refusalOf(arrival);
  }

  private static boolean lists(List<String> allowed, String name) {
    return allowed.contains(ALL) || allowed.stream().anyMatch(name::equalsIgnoreCase);
  }

  /** Returns the size of the largest body. Base64 takes four bytes for three. */
  int maxBodyBytes() {
    return hasGateway() ? options.maxMessageBytes() / 3 * 4 : ByteBudget.SMALL_BYTES;
  }

  Executor parser() {
    return parser;
  }

  Standby standby() {
    return useCases.standby();
  }

  ByteBudget requestMemory() {
    return useCases.requestBudget();
  }

  ServerMethodDefinition<?, ?> handler(String fullMethod) {
    return Objects.requireNonNull(methods.get(fullMethod), fullMethod);
  }

  /** Returns what a GET request of the path shows; null if there is nothing. */
  @Nullable Page page(String path, Map<String, List<String>> query) {
    if (path.startsWith(LIVE)) {
      return probe(new HealthChecks(useCases).liveness(), path.substring(LIVE.length()), query);
    }
    if (path.startsWith(READY)) {
      return probe(new HealthChecks(useCases).readiness(), path.substring(READY.length()), query);
    }
    return switch (path) {
      case "/version" -> hasApi() ? new Page(200, JSON, VERSION) : null;
      case HEALTH -> health(query);
      case "/metrics" ->
          useCases.admissionControl().hasOpenMetrics(options.metricsAuth())
              ? new Page(200, TEXT, EtcdMetrics.of(useCases) + metrics.get())
              : null;
      default -> null;
    };
  }

  /**
   * Returns the page of a probe; null for an unknown check.
   *
   * @param rest the end of the path: empty for all checks, or a slash and the name of one
   */
  private static @Nullable Page probe(
      List<Check> all, String rest, Map<String, List<String>> query) {
    List<String> excluded = query.getOrDefault("exclude", List.of());
    List<Check> checks =
        all.stream()
            .filter(
                check ->
                    rest.isEmpty()
                        ? !excluded.contains(check.name())
                        : rest.equals("/" + check.name()))
            .toList();
    if (checks.isEmpty() && !rest.isEmpty()) {
      return null;
    }
    String lines = checks.stream().map(JsonServer::line).collect(Collectors.joining());
    return checks.stream().allMatch(check -> check.failure() == null)
        ? new Page(200, TEXT, (query.containsKey("verbose") ? lines : "") + "ok\n")
        : new Page(503, TEXT, lines + "\n");
  }

  private static String line(Check check) {
    return check.failure() == null
        ? "[+]" + check.name() + " ok\n"
        : "[-]" + check.name() + " failed: " + check.failure() + "\n";
  }

  private Page health(Map<String, List<String>> query) {
    String reason =
        new HealthChecks(useCases)
            .unhealthyReason(
                query.getOrDefault("serializable", List.of()).contains("true"),
                query.getOrDefault("exclude", List.of()));
    JsonObject health = new JsonObject();
    health.addProperty("health", reason == null ? "true" : "false");
    health.addProperty("reason", reason == null ? "" : reason);
    return new Page(reason == null ? 200 : 503, JSON, health.toString());
  }

  /** Returns the HTTP status for an error of gRPC, as other gateways choose it. */
  static int httpStatus(Status status) {
    return switch (status.getCode()) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
    };
  }
}
