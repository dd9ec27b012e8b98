package io.raftkv.adapters.http.call;

import io.undertow.connector.PooledByteBuffer;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.protocol.http.HttpServerConnection;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.xnio.IoUtils;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Notices that a client closes its connection while it waits for a response. Undertow reads nothing
 * meanwhile, so it would notice only when it sends the response. For the I/O thread only.
 */
public final class DisconnectWatcher {
  private final HttpServerExchange exchange;
  private final Runnable gone;
  private boolean watches;
  private boolean over;

  private DisconnectWatcher(HttpServerExchange exchange, Runnable gone) {
    this.exchange = exchange;
    this.gone = gone;
  }

  /**
   * Continues with the reply on the I/O thread, unless the client closes the connection before.
   *
   * @param gone run on the I/O thread if the client does so
   */
  public static <T> void await(
      HttpCall call, CompletableFuture<T> future, Runnable gone, Consumer<T> then) {
    HttpServerExchange exchange = call.exchange();
    DisconnectWatcher watcher = new DisconnectWatcher(exchange, gone);
    exchange.getIoThread().execute(watcher::begin);
    call.await(
        future,
        reply -> {
          watcher.end();
          if (!exchange.isComplete()) {
            then.accept(reply);
          }
        });
  }

  /** Begins to read from the connection, unless the response is under way already. */
  private void begin() {
    if (!over
        && exchange.getConnection() instanceof HttpServerConnection connection
        && connection.getExtraBytes() == null
        && exchange.isRequestComplete()) {
      watches = true;
      connection.getChannel().getSourceChannel().setReadListener(_ -> read(connection));
      connection.getOriginalSourceConduit().resumeReads();
    }
  }

  /** Returns whether the client of a request that has no response yet has closed its connection. */
  static boolean hasLeft(HttpServerExchange exchange) {
    return exchange.getConnection() instanceof HttpServerConnection connection
        && connection.getExtraBytes() == null
        && exchange.isRequestComplete()
        && !exchange.isResponseStarted()
        && readAhead(connection) < 0;
  }

  private void read(HttpServerConnection connection) {
    int count = over ? 0 : readAhead(connection);
    if (count > 0) { // the next request; from now on, a departure is not noticed
      end();
    } else if (count < 0) {
      leave();
    }
  }

  /** Keeps the bytes that have arrived for Undertow, and returns their number; -1 at the end. */
  private static int readAhead(HttpServerConnection connection) {
    PooledByteBuffer pooled = connection.getByteBufferPool().allocate();
    int count = -1;
    try {
      count = connection.getOriginalSourceConduit().read(pooled.getBuffer());
    } catch (IOException reset) {
      // The client has gone.
    } finally {
      if (count > 0) {
        pooled.getBuffer().flip();
        connection.setExtraBytes(pooled);
      } else {
        pooled.close();
      }
    }
    return count;
  }

  private void leave() {
    end();
    gone.run();
    IoUtils.safeClose(exchange.getConnection());
    exchange.endExchange();
  }

  /** Stops reading, so that Undertow can read the next request. */
  private void end() {
    over = true;
    if (watches) {
      watches = false;
      StreamSourceConduit source =
          ((HttpServerConnection) exchange.getConnection()).getOriginalSourceConduit();
      source.suspendReads();
    }
  }
}
