package io.raftkv.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.MultiplexRequest;
import io.raftkv.protocol.v1.MultiplexResponse;
import io.raftkv.protocol.v1.PutEachResponse;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * An attempt that a {@link CallStream} carries, with all that it needs to go alone after all.
 *
 * @param endsAt the end of the attempt's time, by {@link System#nanoTime}
 */
record CarriedAttempt<Q extends MessageLite, R>(
    Attempt<Q, R> attempt,
    MethodDescriptor<Q, R> method,
    Q request,
    Metadata headers,
    long endsAt) {
  /** The most bytes that a call takes in a message, besides its request. */
  private static final int ENVELOPE_BYTES = 48;

  int bytes() {
    return request.getSerializedSize() + ENVELOPE_BYTES;
  }

  MultiplexRequest.Call message(long id, long nowNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(endsAt - nowNanos) + 1;
    return MultiplexRequest.Call.newBuilder()
        .setId(id)
        .setMethod(method.getFullMethodName())
        .setRequest(request.toByteString())
        .setTimeoutMillis((int) Math.max(1, Math.min(millis, Integer.MAX_VALUE)))
        .build();
  }

  /** Ends the attempt with a result that has come over this connection. */
  void end(MultiplexResponse.Result result, Attributes connection) {
    if (result.hasResponse()) {
      if (LeaderRoute.isRouted(request)) {
        String leader = result.getHeadersMap().get(LeaderHint.HEADER.name());
        attempt.endpoint().recordLeader(LeaderHint.of(leader, connection));
      }
      succeed(result.getResponse());
    } else if (result.hasNotCarried()) {
      if (request instanceof GetRequest) {
        attempt.endpoint().streams().pauseGets();
      }
      goAlone();
    } else { // an unknown outcome reads as OK, and fails for lack of a response
      PutEachResponse.Failure failure = result.getFailure();
      attempt.onClose(
          Status.fromCodeValue(failure.getCode()).withDescription(failure.getDescription()),
          AttemptFailure.trailers(failure));
    }
  }

  @SuppressWarnings("unchecked") // the prototype has the type of the response
  private void succeed(ByteString response) {
    Object prototype =
        ((PrototypeMarshaller<R>) method.getResponseMarshaller()).getMessagePrototype();
    try {
      attempt.onMessage(
          (R)
              ((MessageLite) Objects.requireNonNull(prototype))
                  .getParserForType()
                  .parseFrom(response));
    } catch (InvalidProtocolBufferException unreadable) {
      fail(Status.INTERNAL.withCause(unreadable));
      return;
    }
    attempt.onClose(Status.OK, new Metadata());
  }

  void fail(Status why) {
    attempt.onClose(why, new Metadata());
  }

  /** Makes a call of its own, since the server has done nothing for the carried one. */
  void goAlone() {
    attempt.begin(method, request, headers, endsAt - System.nanoTime());
  }
}
