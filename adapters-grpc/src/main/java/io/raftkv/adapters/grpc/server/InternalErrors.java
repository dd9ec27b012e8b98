package io.raftkv.adapters.grpc.server;

import io.grpc.Status;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.key.UnreadableValueException;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.apache.logging.log4j.CloseableThreadContext;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Logs errors of the server in gRPC calls, and converts them to the status INTERNAL. */
public final class InternalErrors {
  private static final Logger LOG = LogManager.getLogger(InternalErrors.class);

  private InternalErrors() {}

  /** Returns the error without the {@link CompletionException} in which later stages wrap it. */
  public static Throwable unwrap(Throwable error) {
    return error instanceof CompletionException && error.getCause() != null
        ? error.getCause()
        : error;
  }

  /** Logs the exception, and returns a status that names no cause except a damaged value. */
  public static Status statusOf(Throwable error) {
    RequestTrace trace = MetricsInterceptor.TRACE.get();
    try (var _ = CloseableThreadContext.putAll(trace == null ? Map.of() : trace.fields())) {
      if (unwrap(error) instanceof UnreadableValueException damage && !damage.isPassing()) {
        LOG.error("a call failed: {}", damage.getMessage());
        return Status.INTERNAL.withDescription(Problems.valueDamaged().message());
      }
      LOG.error("a call failed", unwrap(error));
    }
    return Status.INTERNAL.withDescription(
        "the server failed; its log has more under this call's x-request-id");
  }
}
