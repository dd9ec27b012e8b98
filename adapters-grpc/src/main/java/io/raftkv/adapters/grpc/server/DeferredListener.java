package io.raftkv.adapters.grpc.server;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Queues the events of a gRPC call until its handler is known. Thread-safe. */
public final class DeferredListener<Q> extends ServerCall.Listener<Q> {
  private final ServerCall<Q, ?> call;
  // Guarded by itself.
  private final Queue<Consumer<ServerCall.Listener<Q>>> queued = new ArrayDeque<>();
  private volatile ServerCall.@Nullable Listener<Q> handler;

  public DeferredListener(ServerCall<Q, ?> call) {
    this.call = call;
  }

  /**
   * Hands the call to its handler, which is made from the reply, once the reply is there.
   *
   * <p>The handler runs on the thread that completes the reply, where gRPC does not catch
   * exceptions. So every exception is logged here, and ends the call with an error.
   */
  public <T> void handOver(CompletableFuture<T> reply, Function<T, ServerCall.Listener<Q>> maker) {
    Context context = Context.current();
    var _ =
        reply
            .thenAccept(decided -> context.run(() -> handQueuedTo(maker.apply(decided))))
            .exceptionally(
                error -> {
                  context.run(() -> fail(error));
                  return null;
                });
  }

  private void fail(Throwable error) {
    Status status = InternalErrors.statusOf(error);
    handQueuedTo(new ServerCall.Listener<>() {}); // so that no more events are queued
    try {
      call.close(status, new Metadata());
    } catch (IllegalStateException closed) {
      // The handler has responded already.
    }
  }

  /** Hands the queued events to the handler, in order, and then the call itself. */
  private void handQueuedTo(ServerCall.Listener<Q> listener) {
    while (true) {
      Consumer<ServerCall.Listener<Q>> next;
      synchronized (queued) {
        next = queued.poll();
        if (next == null) {
          handler = listener; // from now on no events are queued
          return;
        }
      }
      next.accept(listener);
    }
  }

  /**
   * Passes an event to the handler, or queues it. gRPC sends a call's events one at a time, so a
   * later event cannot overtake the queue.
   */
  private void deliver(Consumer<ServerCall.Listener<Q>> event) {
    ServerCall.Listener<Q> known = handler;
    if (known == null) {
      synchronized (queued) {
        known = handler;
        if (known == null) {
          queued.add(event);
          return;
        }
      }
    }
    event.accept(known);
  }

  @Override
  public void onMessage(Q message) {
    deliver(listener -> listener.onMessage(message));
  }

  @Override
  public void onHalfClose() {
    deliver(ServerCall.Listener::onHalfClose);
  }

  @Override
  public void onCancel() {
    deliver(ServerCall.Listener::onCancel);
  }

  @Override
  public void onComplete() {
    deliver(ServerCall.Listener::onComplete);
  }

  @Override
  public void onReady() {
    deliver(ServerCall.Listener::onReady);
  }
}
