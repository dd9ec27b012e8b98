package io.raftkv.adapters.raft.peer.legacy;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.application.port.MalformedBytesException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Serves RaftKV's own messages over gRPC, for nodes of earlier versions. Thread-safe. */
final class LegacyPeerService {
  private static final Logger LOG = LogManager.getLogger(LegacyPeerService.class);
  private static final int PART_BYTES = 64 * 1024;

  private final PeerGroups groups;

  LegacyPeerService(PeerGroups groups) {
    this.groups = groups;
  }

  ServerServiceDefinition definition() {
    return ServerServiceDefinition.builder(LegacyGrpcProtocol.SERVICE)
        .addMethod(LegacyGrpcProtocol.CALL, this::startCall)
        .addMethod(LegacyGrpcProtocol.SNAPSHOT, this::startSnapshot)
        .build();
  }

  /** Returns the group of a call; null after the call was refused. */
  private @Nullable PeerHandler find(ServerCall<?, ?> call, Metadata headers) {
    String name = headers.get(LegacyGrpcProtocol.GROUP);
    PeerHandler handler = groups.handler(name == null ? "" : name);
    if (handler == null) {
      call.close(
          Status.UNAVAILABLE.withDescription("this node takes no part in the group " + name),
          new Metadata());
    }
    return handler;
  }

  private ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> call, Metadata headers) {
    PeerHandler handler = find(call, headers);
    return handler == null
        ? new ServerCall.Listener<>() {}
        : ServerCalls.<byte[], byte[]>asyncUnaryCall(
                (request, responses) -> call(handler, request, responses))
            .startCall(call, headers);
  }

  private ServerCall.Listener<byte[]> startSnapshot(
      ServerCall<byte[], byte[]> call, Metadata headers) {
    PeerHandler handler = find(call, headers);
    return handler == null
        ? new ServerCall.Listener<>() {}
        : ServerCalls.<byte[], byte[]>asyncServerStreamingCall(
                (request, responses) -> snapshot(handler, request, responses))
            .startCall(call, headers);
  }

  private static void call(PeerHandler handler, byte[] request, StreamObserver<byte[]> observer) {
    PeerMessage message;
    try {
      message = PeerMessage.of(request);
    } catch (MalformedBytesException e) {
      observer.onError(
          Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
      return;
    }
    var _ =
        handler
            .handle(message)
            .whenComplete(
                (response, error) -> {
                  if (response == null) {
                    LOG.error("the question of another node could not be answered", error);
                    observer.onError(
                        Status.INTERNAL.withDescription("see the node's log").asRuntimeException());
                  } else {
                    observer.onNext(response.toBytes());
                    observer.onCompleted();
                  }
                });
  }

  private static void snapshot(
      PeerHandler handler, byte[] request, StreamObserver<byte[]> observer) {
    ServerCallStreamObserver<byte[]> out = (ServerCallStreamObserver<byte[]>) observer;
    InputStream in;
    try {
      if (!(PeerMessage.of(request) instanceof PeerMessage.FetchSnapshot fetch)) {
        throw new MalformedBytesException("this is not a request for a snapshot");
      }
      in = handler.snapshot(fetch);
    } catch (IOException | MalformedBytesException e) {
      out.onError(Status.FAILED_PRECONDITION.withDescription(e.getMessage()).asRuntimeException());
      return;
    }
    Transfer transfer = new Transfer(in, out);
    out.setOnCancelHandler(transfer::close);
    out.setOnReadyHandler(transfer::sendParts);
    transfer.sendParts(); // the receiver may be ready already
  }

  /** Sends a snapshot in parts, as fast as the receiver takes them, to save memory. */
  private static final class Transfer {
    private final InputStream in;
    private final ServerCallStreamObserver<byte[]> out;
    private boolean ended;

    Transfer(InputStream in, ServerCallStreamObserver<byte[]> out) {
      this.in = in;
      this.out = out;
    }

    synchronized void sendParts() {
      try {
        byte[] part = new byte[PART_BYTES];
        while (!ended && out.isReady()) {
          int count = in.readNBytes(part, 0, part.length);
          if (count == 0) {
            close();
            out.onCompleted();
          } else {
            out.onNext(Arrays.copyOf(part, count));
          }
        }
      } catch (IOException e) {
        LOG.warn("a snapshot could not be sent to a peer", e);
        close();
        out.onError(Status.DATA_LOSS.withDescription(e.getMessage()).asRuntimeException());
      }
    }

    synchronized void close() {
      if (!ended) {
        ended = true;
        try {
          in.close();
        } catch (IOException e) {
          LOG.warn("the file of a snapshot could not be closed", e);
        }
      }
    }
  }
}
