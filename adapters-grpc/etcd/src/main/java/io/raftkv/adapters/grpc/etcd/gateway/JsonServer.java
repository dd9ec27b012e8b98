package io.raftkv.adapters.grpc.etcd.gateway;

import com.google.gson.JsonObject;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.EtcdVersion;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.budget.ByteBudget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of etcd's JSON gateway: the gRPC methods, and pages such as {@code /health}.
 * Thread-safe.
 */
public final class JsonServer {
  static final String VERSION = version();

  static final String JSON = "application/json";
  private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

  static final Page NOT_FOUND =
      new Page(404, JSON, EtcdJson.error(Status.NOT_FOUND.withDescription("Not Found")));

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final UseCases useCases;
  private final EtcdOptions options;

  /** The response to a GET request. */
  record Page(int status, String type, String content) {}

  /**
   * Creates the server.
   *
   * @param services none for a port that serves only metrics and probes
   */
  public JsonServer(
      List<ServerServiceDefinition> services, UseCases useCases, EtcdOptions options) {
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
    version.addProperty("etcdserver", EtcdVersion.API);
    version.addProperty("etcdcluster", EtcdVersion.API);
    return version.toString();
  }

  /** Returns whether the port serves more than metrics and probes. */
  boolean hasApi() {
    return !methods.isEmpty();
  }

  /** Returns the size of the largest body. Base64 takes four bytes for three. */
  int maxBodyBytes() {
    return hasApi() ? options.maxMessageBytes() / 3 * 4 : ByteBudget.SMALL_BYTES;
  }

  ByteBudget requestMemory() {
    return useCases.requestBudget();
  }

  ServerMethodDefinition<?, ?> handler(String fullMethod) {
    return Objects.requireNonNull(methods.get(fullMethod), fullMethod);
  }

  /** Returns what a GET request of the path shows; null if there is nothing. */
  @Nullable Page page(String path) {
    NodeStatus status = useCases.node().status();
    String notReady = status.notReady() == null ? null : status.notReady().message();
    String fatalCondition =
        status.fatalCondition() == null ? null : status.fatalCondition().message();
    return switch (path) {
      case "/version" -> hasApi() ? new Page(200, JSON, VERSION) : null;
      case "/health" -> new Page(notReady == null ? 200 : 503, JSON, health(notReady));
      case "/readyz" -> probe(notReady);
      case "/livez" -> probe(fatalCondition);
      case "/metrics" ->
          options.hasMetrics() ? new Page(200, TEXT, EtcdMetrics.of(useCases)) : null;
      default -> null;
    };
  }

  private static Page probe(@Nullable String problem) {
    return problem == null ? new Page(200, TEXT, "ok\n") : new Page(503, TEXT, problem + "\n");
  }

  private static String health(@Nullable String reason) {
    JsonObject health = new JsonObject();
    health.addProperty("health", reason == null ? "true" : "false");
    health.addProperty("reason", reason == null ? "" : reason);
    return health.toString();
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
