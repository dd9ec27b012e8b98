package io.raftkv.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;

/** A single gRPC stream of a client's watch. It reads the next response only on request. */
final class WatchAttempt extends ClientCall.Listener<WatchResponse> {
  private final WatchSession session;
  private final Endpoint endpoint;
  private final ClientCall<WatchRequest, WatchResponse> call;
  private volatile boolean sent;
  private boolean responding;

  WatchAttempt(WatchSession session, Endpoint endpoint) {
    this.session = session;
    this.endpoint = endpoint;
    this.call =
        endpoint
            .channel()
            .newCall(
                KVGrpc.getWatchMethod(),
                CallOptions.DEFAULT.withStreamTracerFactory(Attempt.onSent(() -> sent = true)));
  }

  Endpoint endpoint() {
    return endpoint;
  }

  void begin(WatchRequest request, Metadata headers) {
    call.start(this, headers);
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
  }

  void requestNext() {
    call.request(1);
  }

  void cancel() {
    call.cancel("the watch continues at another endpoint, or has ended", null);
  }

  @Override
  public void onHeaders(Metadata headers) {
    responding = true;
  }

  @Override
  public void onMessage(WatchResponse response) {
    session.received(this, response);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    Status why =
        status.isOk()
            ? Status.UNAVAILABLE.withDescription("the server ended the watch and did not say why")
            : status;
    session.streamEnded(this, AttemptFailure.of(endpoint.name(), why, trailers, sent, responding));
  }
}
