package io.raftkv.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.raftkv.protocol.v1.PutEachResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reason why an attempt of a call failed.
 *
 * @param code the server's stable code, or one of {@link RaftKvException}
 * @param fromServer whether the server itself reported the failure; otherwise the network did
 * @param maybeDone whether the attempt may have been applied, or may be applied later
 * @param pause the shortest wait that the server asks for; null if it does not ask
 * @param retryForbidden whether the server forbids a retry
 */
record AttemptFailure(
    String endpoint,
    Status.Code status,
    String code,
    String message,
    Map<String, String> details,
    boolean fromServer,
    boolean maybeDone,
    @Nullable Duration pause,
    boolean retryForbidden,
    @Nullable Throwable cause) {
  private static final String DOMAIN = "raftkv";
  private static final Metadata.Key<com.google.rpc.Status> DETAILS =
      Metadata.Key.of(
          "grpc-status-details-bin",
          ProtoUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));
  private static final Metadata.Key<String> PUSHBACK = text("grpc-retry-pushback-ms");
  private static final Metadata.Key<String> RETRY_AFTER = text("retry-after");

  private static Metadata.Key<String> text(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /**
   * Creates the failure of an attempt from its status and trailers.
   *
   * @param sent whether a connection took the request
   * @param responding whether the response had begun
   */
  static AttemptFailure of(
      String endpoint, Status status, Metadata trailers, boolean sent, boolean responding) {
    ErrorInfo info = info(trailers);
    Long millis = millis(trailers);
    return new AttemptFailure(
        endpoint,
        status.getCode(),
        info == null ? code(status, sent, responding) : info.getReason(),
        message(status),
        info == null ? Map.of() : info.getMetadataMap(),
        info != null,
        sent && maybeDone(status, info != null, responding),
        millis == null || millis < 0 ? null : Duration.ofMillis(millis),
        millis != null && millis < 0,
        status.getCause());
  }

  /** Returns the trailers that a carried call would have got by itself. */
  static Metadata trailers(PutEachResponse.Failure failure) {
    Metadata trailers = new Metadata();
    trailers.put(
        Metadata.Key.of(DETAILS.name(), Metadata.BINARY_BYTE_MARSHALLER),
        failure.getDetails().toByteArray());
    if (failure.hasRetryAfterMillis()) {
      trailers.put(PUSHBACK, Long.toString(failure.getRetryAfterMillis()));
    }
    return trailers;
  }

  /** Creates a failure that the client itself has detected. */
  static AttemptFailure ofClient(String endpoint, String code, String message, boolean maybeDone) {
    return new AttemptFailure(
        endpoint,
        Status.Code.UNAVAILABLE,
        code,
        message,
        Map.of(),
        false,
        maybeDone,
        null,
        false,
        null);
  }

  private static @Nullable ErrorInfo info(Metadata trailers) {
    try {
      com.google.rpc.Status details = trailers.get(DETAILS);
      if (details != null) {
        for (Any detail : details.getDetailsList()) {
          if (detail.is(ErrorInfo.class)) {
            ErrorInfo info = detail.unpack(ErrorInfo.class);
            if (info.getDomain().equals(DOMAIN)) {
              return info;
            }
          }
        }
      }
    } catch (InvalidProtocolBufferException | IllegalArgumentException notOurs) {
      return null; // a proxy's details, not the server's
    }
    return null;
  }

  private static @Nullable Long millis(Metadata trailers) {
    try {
      String pushback = trailers.get(PUSHBACK);
      if (pushback != null) {
        return Long.valueOf(pushback);
      }
      String seconds = trailers.get(RETRY_AFTER);
      return seconds == null ? null : Duration.ofSeconds(Long.parseLong(seconds)).toMillis();
    } catch (ArithmeticException | NumberFormatException unreadable) {
      return null; // or a date, which HTTP allows but the server never sends
    }
  }

  private static String code(Status status, boolean sent, boolean responding) {
    if (status.getCause() instanceof InterceptedCall.Failure) {
      return RaftKvException.INTERCEPTOR_FAILED;
    }
    return switch (status.getCode()) {
      case UNAVAILABLE -> sent ? RaftKvException.CONNECTION_LOST : RaftKvException.UNREACHABLE;
      case INTERNAL, UNKNOWN, CANCELLED ->
          sent // otherwise the other side does not speak gRPC
              ? status.getCode().name().toLowerCase(Locale.ROOT)
              : RaftKvException.UNREACHABLE;
      case RESOURCE_EXHAUSTED ->
          isSize(status)
              ? responding ? RaftKvException.RESPONSE_TOO_LARGE : RaftKvException.REQUEST_TOO_LARGE
              : "resource_exhausted";
      default -> status.getCode().name().toLowerCase(Locale.ROOT);
    };
  }

  private static boolean isSize(Status status) {
    String description = status.getDescription();
    return description != null && description.contains("exceeds maximum size");
  }

  private static boolean maybeDone(Status status, boolean fromServer, boolean responding) {
    return switch (status.getCode()) {
      case UNAVAILABLE -> !fromServer; // the server reports it only if nothing was done
      case RESOURCE_EXHAUSTED -> !fromServer && (responding || !isSize(status));
      case INVALID_ARGUMENT,
          UNAUTHENTICATED,
          PERMISSION_DENIED,
          NOT_FOUND,
          FAILED_PRECONDITION,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          ALREADY_EXISTS ->
          false;
      case ABORTED -> !fromServer;
      case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, INTERNAL, DATA_LOSS -> true;
    };
  }

  private static String message(Status status) {
    String description = status.getDescription();
    StringBuilder text =
        new StringBuilder(description == null ? status.getCode().name() : description);
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause.getMessage() != null) {
        text.append(": ").append(cause.getMessage());
      }
    }
    return text.toString();
  }

  /** Returns whether the same call may be sent again. */
  boolean isRetriable(CallKind kind) {
    if (retryForbidden) {
      return false;
    }
    boolean again = kind != CallKind.CHANGE || !maybeDone;
    return switch (status) {
      case UNAVAILABLE -> again && (kind != CallKind.CHANGE || !code.equals("snapshot_failed"));
      case DEADLINE_EXCEEDED, INTERNAL, UNKNOWN, CANCELLED -> again;
      case RESOURCE_EXHAUSTED -> isClusterWide();
      case OK, // without a response
          INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          FAILED_PRECONDITION,
          ABORTED,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          DATA_LOSS,
          UNAUTHENTICATED ->
          false;
    };
  }

  /**
   * Returns whether something other than a RaftKV server refused the call, such as a proxy or a web
   * server. RaftKV explains its refusals. Another endpoint may be a RaftKV server.
   */
  boolean isForeign() {
    return !fromServer
        && (status == Status.Code.UNIMPLEMENTED
            || status == Status.Code.UNAUTHENTICATED
            || status == Status.Code.PERMISSION_DENIED);
  }

  /** Returns whether the time was over before a connection took the request. */
  boolean hasExpiredUnsent() {
    return status == Status.Code.DEADLINE_EXCEEDED && !fromServer && !maybeDone;
  }

  /** Returns whether other endpoints would refuse too, so that trying them at once is useless. */
  boolean isClusterWide() {
    return fromServer && (code.equals("rate_limited") || code.equals("overloaded"));
  }

  /** Returns a number from the server's details; 0 if there is none. */
  long detail(String name) {
    try {
      return Long.parseLong(details.getOrDefault(name, "0"));
    } catch (NumberFormatException unreadable) {
      return 0;
    }
  }
}
