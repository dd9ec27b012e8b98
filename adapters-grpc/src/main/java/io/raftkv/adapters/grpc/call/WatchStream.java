package io.raftkv.adapters.grpc.call;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.server.CallMemory;
import io.raftkv.adapters.grpc.server.Statuses;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch that sends messages over a call's stream, as fast as the client reads them.
 *
 * @param <R> the type of the messages
 */
public final class WatchStream<R> implements Watcher {
  private final ServerCallStreamObserver<R> client;
  private final Translation<R> messages;

  private final CompletableFuture<Watch> watch = new CompletableFuture<>();
  private boolean ended;

  /** The conversion of signals to messages. */
  @FunctionalInterface
  public interface Translation<R> {
    /**
     * Sends the messages for a signal, or ends the watch by a {@link CallException}. The token is
     * null within one shard.
     */
    void send(WatchSignal signal, @Nullable ResumeToken after, Consumer<R> client);

    /** Works as {@link Watcher#joinsParts}. */
    default boolean joinsParts() {
      return false;
    }

    /** Works as {@link Watcher#joinedBytes}. */
    default long joinedBytes() {
      return 0;
    }

    /** Returns the room for the values that one revision has replaced, in bytes. */
    default long previousBytes() {
      return 0;
    }
  }

  private WatchStream(ServerCallStreamObserver<R> client, Translation<R> messages) {
    this.client = client;
    this.messages = messages;
  }

  /**
   * Opens a watch that ends with the call.
   *
   * @param messages passes the messages for a signal to the client, possibly none; not called for
   *     the signal that ends the watch
   */
  public static <R> void open(
      Watches watches, WatchQuery query, StreamObserver<R> observer, Translation<R> messages) {
    ServerCallStreamObserver<R> client = (ServerCallStreamObserver<R>) observer;
    // The handlers must be set before this method returns, because then the call begins.
    WatchStream<R> stream = new WatchStream<>(client, messages);
    CompletableFuture<Watch> watch = stream.watch;
    client.setOnReadyHandler(() -> then(watch, Watch::ready));
    client.setOnCancelHandler(() -> then(watch, Watch::cancel));
    watch.complete(
        CallMemory.RESERVATION
            .get()
            .forWatches(client::isReady)
            .usedBy(AuthInterceptor.ADMISSION.get().caller())
            .open(watches, query, messages.previousBytes(), stream));
  }

  private static void then(CompletableFuture<Watch> watch, Consumer<Watch> step) {
    var _ = watch.thenAccept(step);
  }

  @Override
  public boolean isReady() {
    return client.isReady();
  }

  @Override
  public void next(WatchSignal signal) {
    send(signal, null);
  }

  @Override
  public void next(WatchSignal signal, ResumeToken after) {
    send(signal, after);
  }

  @Override
  public boolean joinsParts() {
    return messages.joinsParts();
  }

  @Override
  public long joinedBytes() {
    return messages.joinedBytes();
  }

  private void send(WatchSignal signal, @Nullable ResumeToken after) {
    if (ended) {
      return;
    }
    if (signal instanceof WatchSignal.Ended why) {
      fail(Problems.of(why));
      return;
    }
    try {
      messages.send(signal, after, client::onNext);
    } catch (CallException error) {
      then(watch, Watch::cancel);
      fail(error.problem());
    }
  }

  private void fail(Problem problem) {
    ended = true;
    client.onError(Statuses.of(problem).asRuntimeException(Statuses.trailers(problem)));
  }
}
