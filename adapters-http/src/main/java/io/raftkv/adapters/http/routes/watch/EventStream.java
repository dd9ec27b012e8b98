package io.raftkv.adapters.http.routes.watch;

import io.raftkv.adapters.http.call.EventSources;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.edge.SecurityHeaders;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.budget.WatchBuffer;
import io.raftkv.application.problem.Problems;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.Methods;
import io.undertow.util.SameThreadExecutor;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.channels.StreamSinkChannel;

/**
 * A watch whose events are sent to the client as server-sent events. The thread of the watches adds
 * events, and the I/O thread sends them. Changes for which a slow client has no room stay in the
 * store's history until it has.
 *
 * <p>Source: WHATWG, "HTML Living Standard", section 9.2.
 */
final class EventStream implements Watcher {
  private static final Logger LOG = LogManager.getLogger(EventStream.class);
  private static final HttpString ACCEL_BUFFERING = new HttpString("X-Accel-Buffering");

  private final HttpCall call;
  private final HttpServerExchange exchange;
  private final SseEvents events;
  private final PendingEvents pending = new PendingEvents();
  private final AtomicBoolean flushing = new AtomicBoolean();
  private final CompletableFuture<Watch> watch = new CompletableFuture<>();
  private volatile boolean started; // whether the response is a stream of events, and not an error
  private @Nullable StreamSinkChannel sink; // used by the I/O thread only

  private EventStream(HttpCall call, SseEvents events) {
    this.call = call;
    this.exchange = call.exchange();
    this.events = events;
  }

  /** Responds to the call with a watch, which lasts as long as its connection. */
  static void open(HttpCall call, WatchQuery query, SseEvents events) {
    if (call.exchange().getRequestMethod().equals(Methods.HEAD)) {
      head(call);
      call.exchange().endExchange();
      return;
    }
    EventStream stream = new EventStream(call, events);
    call.whenEnded(() -> stream.then(Watch::cancel));
    WatchBuffer buffer =
        call.reservation().forWatches(stream::isReady).usedBy(call.admission().caller());
    stream.exchange.dispatch(
        SameThreadExecutor.INSTANCE,
        () ->
            call.guard(
                () ->
                    stream.watch.complete(
                        buffer.open(call.watches(), query, events.showsPrevious(), stream))));
  }

  private static void head(HttpCall call) {
    call.exchange().setStatusCode(200);
    call.header(Headers.CONTENT_TYPE, EventSources.CONTENT_TYPE);
    call.header(Headers.CACHE_CONTROL, "no-store");
    call.header(ACCEL_BUFFERING, "no"); // otherwise proxies buffer the response and delay events
    SecurityHeaders.addForText(call.responseHeaders());
  }

  private void then(java.util.function.Consumer<Watch> step) {
    var _ = watch.thenAccept(step);
  }

  @Override
  public boolean isReady() {
    return pending.hasRoom();
  }

  @Override
  public void next(WatchSignal signal) {
    send(signal, null);
  }

  @Override
  public void next(WatchSignal signal, ResumeToken after) {
    send(signal, after);
  }

  private void send(WatchSignal signal, @Nullable ResumeToken after) {
    if (signal instanceof WatchSignal.Ended ended && !started) {
      onIoThread(() -> call.guard(() -> call.fail(RequestException.of(Problems.of(ended)))));
      return;
    }
    started = true;
    pending.add(events.of(signal, after));
    if (signal instanceof WatchSignal.Ended) {
      pending.end();
    }
    flushSoon();
  }

  private void flushSoon() {
    if (flushing.compareAndSet(false, true)) {
      onIoThread(this::flush);
    }
  }

  private void onIoThread(Runnable step) {
    try {
      exchange.getIoThread().execute(step);
    } catch (RejectedExecutionException stopped) {
      LOG.debug("the watch {} ends with its connection's thread", call.origin().requestId());
    }
  }

  /** Sends the pending events, as far as the client takes them. */
  private void flush() {
    if (exchange.isResponseComplete()) {
      return; // the connection was closed meanwhile
    }
    try {
      StreamSinkChannel channel = sink();
      PendingEvents.Sent sent = pending.sendTo(bytes -> channel.write(bytes));
      if (sent == PendingEvents.Sent.LAST) {
        exchange.endExchange();
      } else if (sent == PendingEvents.Sent.PART || !channel.flush()) {
        channel.resumeWrites(); // calls flush() again when the client takes more
      } else {
        channel.suspendWrites();
        flushed();
      }
    } catch (IOException gone) {
      abandon();
    } catch (RuntimeException error) {
      LOG.error("a watch could not be sent; its connection is closed", error);
      abandon();
    }
  }

  /**
   * Allows the next event to flush again. Wakes the watch if it found no room in this flush, or in
   * an earlier one that sent only a part.
   */
  private void flushed() {
    flushing.set(false);
    if (!pending.isEmpty() && flushing.compareAndSet(false, true)) {
      onIoThread(this::flush);
    }
    if (pending.awaitsRoom()) {
      then(Watch::ready);
    }
  }

  private StreamSinkChannel sink() {
    StreamSinkChannel channel = sink;
    if (channel == null) {
      head(call);
      channel = exchange.getResponseChannel();
      channel.getWriteSetter().set(writable -> flush());
      sink = channel;
    }
    return channel;
  }

  /** Closes the connection. The client notices, and resumes the watch with its last event id. */
  private void abandon() {
    IoUtils.safeClose(exchange.getConnection());
    exchange.endExchange();
  }
}
