package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks that the client gets a response even if an exception is thrown where gRPC does not catch
 * it.
 */
final class DeferredListenerTest {
  private final List<Status.Code> answers = new ArrayList<>();
  private final DeferredListener<String> deferred = new DeferredListener<>(new Call());
  private final CompletableFuture<String> reply = new CompletableFuture<>();

  private final class Call extends ServerCall<String, String> {
    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(String message) {}

    @Override
    public void close(Status status, Metadata trailers) {
      if (!answers.isEmpty()) {
        throw new IllegalStateException("call already closed");
      }
      answers.add(status.getCode());
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<String, String> getMethodDescriptor() {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void failureToCreateTheHandlerEndsTheCall() {
    deferred.onHalfClose();
    deferred.handOver(
        reply,
        _ -> {
          throw new IllegalStateException("no handler");
        });
    reply.complete("");
    assertEquals(List.of(Status.Code.INTERNAL), answers);
  }

  @Test
  void failureOfTheHandlerEndsTheCall() {
    deferred.onHalfClose();
    deferred.handOver(
        reply,
        _ ->
            new ServerCall.Listener<>() {
              @Override
              public void onHalfClose() {
                throw new NoClassDefFoundError("of a library");
              }
            });
    reply.complete("");
    assertEquals(List.of(Status.Code.INTERNAL), answers);
    deferred.onComplete();
  }

  @Test
  void failureOfTheReplyEndsTheCall() {
    deferred.handOver(reply, _ -> new ServerCall.Listener<>() {});
    reply.completeExceptionally(new IllegalStateException("of the barrier"));
    assertEquals(List.of(Status.Code.INTERNAL), answers);
  }

  @Test
  void failureAfterTheResponseChangesNothing() {
    deferred.onHalfClose();
    deferred.handOver(
        reply,
        _ ->
            new ServerCall.Listener<>() {
              @Override
              public void onHalfClose() {
                answers.add(Status.Code.OK);
                throw new IllegalStateException("after the answer");
              }
            });
    reply.complete("");
    assertEquals(List.of(Status.Code.OK), answers);
  }
}
