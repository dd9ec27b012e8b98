package io.raftkv.client.cli.transport;

import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A response body that a thread reads as it arrives. The next part is requested only when the last
 * one is taken, so a slow reader slows the server down. The HTTP client's threads deliver the
 * parts.
 */
final class ResponseChunks implements Flow.Subscriber<List<ByteBuffer>>, AutoCloseable {
  private final BlockingQueue<Part> parts = new LinkedBlockingQueue<>();
  private volatile Flow.@Nullable Subscription subscription;

  private sealed interface Part {}

  private record Some(List<ByteBuffer> bytes) implements Part {}

  private record End(@Nullable Throwable error) implements Part {}

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    given.request(1);
  }

  @Override
  public void onNext(List<ByteBuffer> bytes) {
    parts.add(new Some(bytes));
  }

  @Override
  public void onError(Throwable error) {
    parts.add(new End(error));
  }

  @Override
  public void onComplete() {
    parts.add(new End(null));
  }

  /**
   * Waits for the next part and returns it, or null at the end of the body.
   *
   * @param silence the longest time to wait
   * @throws IOException if the connection is lost, or if nothing arrives in time
   */
  @Nullable List<ByteBuffer> next(Duration silence) throws IOException, InterruptedException {
    return switch (parts.poll(silence.toMillis(), TimeUnit.MILLISECONDS)) {
      case null ->
          throw new HttpTimeoutException("nothing arrived for " + silence.toSeconds() + " s");
      case Some(List<ByteBuffer> bytes) -> {
        Flow.Subscription source = subscription;
        if (source != null) {
          source.request(1);
        }
        yield bytes;
      }
      case End(Throwable error) when error != null -> throw new IOException(error);
      case End _ -> null;
    };
  }

  /** Ends the connection if the body is not complete. */
  @Override
  public void close() {
    Flow.Subscription source = subscription;
    if (source != null) {
      source.cancel();
    }
  }
}
