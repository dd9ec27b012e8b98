package io.raftkv.client.testing;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import java.util.Map;

/** The fake server's refusal of a request, with the codes and messages of the real services. */
final class FakeRefusal extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final Metadata.Key<com.google.rpc.Status> DETAILS =
      Metadata.Key.of(
          "grpc-status-details-bin",
          ProtoUtils.metadataMarshaller(com.google.rpc.Status.getDefaultInstance()));
  private static final Metadata.Key<String> PUSHBACK =
      Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

  private final transient StatusRuntimeException exception;

  FakeRefusal(Status status, String reason, String message, Map<String, String> metadata) {
    super(message);
    Metadata trailers = new Metadata();
    trailers.put(
        DETAILS,
        com.google.rpc.Status.newBuilder()
            .setCode(status.getCode().value())
            .setMessage(message)
            .addDetails(
                Any.pack(
                    ErrorInfo.newBuilder()
                        .setDomain("raftkv")
                        .setReason(reason)
                        .putAllMetadata(metadata)
                        .build()))
            .build());
    if (status.getCode() == Status.Code.UNAVAILABLE) {
      trailers.put(PUSHBACK, "20");
    }
    exception = status.withDescription(message).asRuntimeException(trailers);
  }

  static FakeRefusal invalid(String reason, String message) {
    return new FakeRefusal(Status.INVALID_ARGUMENT, reason, message, Map.of());
  }

  static FakeRefusal invalidRange() {
    return invalid(
        "invalid_request", "a range is a key, a prefix (empty for all keys) or an interval");
  }

  static FakeRefusal unavailable() {
    return new FakeRefusal(
        Status.UNAVAILABLE, "shutting_down", "this node stops; use another one", Map.of());
  }

  static FakeRefusal preconditionFailed(long version, long revision) {
    return new FakeRefusal(
        Status.ABORTED,
        "precondition_failed",
        version == 0
            ? "precondition failed: the key does not exist"
            : "precondition failed: the key is at revision " + revision,
        Map.of(
            "current_version", Long.toString(version),
            "current_revision", Long.toString(revision)));
  }

  static FakeRefusal compacted(long oldest) {
    return new FakeRefusal(
        Status.OUT_OF_RANGE,
        "compacted",
        "the revision is gone; the oldest kept is " + oldest,
        Map.of("oldest_revision", Long.toString(oldest)));
  }

  static FakeRefusal watchCompacted(long resume, long oldest) {
    return new FakeRefusal(
        Status.OUT_OF_RANGE,
        "compacted",
        "the changes of revisions " + resume + " to " + (oldest - 1) + " are gone",
        Map.of("resume_revision", Long.toString(resume), "oldest_revision", Long.toString(oldest)));
  }

  static FakeRefusal futureRevision(long revision) {
    return new FakeRefusal(
        Status.OUT_OF_RANGE,
        "future_revision",
        "the store is at revision " + revision,
        Map.of("current_revision", Long.toString(revision)));
  }

  static FakeRefusal keyNotFound() {
    return new FakeRefusal(Status.NOT_FOUND, "key_not_found", "key not found", Map.of());
  }

  static FakeRefusal leaseNotFound() {
    return new FakeRefusal(
        Status.NOT_FOUND,
        "lease_not_found",
        "lease not found: it was revoked, or nobody renewed it in time; grant a new one",
        Map.of());
  }

  static FakeRefusal leaseExists() {
    return conflict(
        "lease_exists", "a lease with this id exists; choose another id, or leave it out");
  }

  static FakeRefusal conflict(String reason, String message) {
    return new FakeRefusal(Status.FAILED_PRECONDITION, reason, message, Map.of());
  }

  static FakeRefusal everyKey() {
    return invalid(
        "invalid_request",
        "this range has every key of the store; set all to true to delete them all");
  }

  static FakeRefusal forgotten(long upTo) {
    return new FakeRefusal(
        Status.FAILED_PRECONDITION,
        "idempotency_key_expired",
        "the outcomes of this client's requests up to " + upTo + " are forgotten",
        Map.of());
  }

  /** Returns the error of a lost connection, without details from the server. */
  static StatusRuntimeException lost() {
    return Status.UNAVAILABLE.withDescription("the connection was lost").asRuntimeException();
  }

  /** Returns the refusal as the client receives it. */
  StatusRuntimeException exception() {
    return exception;
  }
}
