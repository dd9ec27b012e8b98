package io.raftkv.adapters.grpc.server;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.raftkv.application.fairness.Excess;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a connection's lasting excess by its HTTP/2 headers, before gRPC builds calls for it.
 * Those calls would be much of the cost of a refusal. Other connections are not touched.
 * Thread-safe.
 */
final class EarlyRefusals {
  private static final int KINDS_MAX = 8;
  private static final long IDLE_SECONDS = 1;
  private static final Map<Character, TimeUnit> UNITS =
      Map.of(
          'n',
          TimeUnit.NANOSECONDS,
          'u',
          TimeUnit.MICROSECONDS,
          'm',
          TimeUnit.MILLISECONDS,
          'S',
          TimeUnit.SECONDS,
          'M',
          TimeUnit.MINUTES,
          'H',
          TimeUnit.HOURS);
  private static final AsciiString TIMEOUT = AsciiString.of("grpc-timeout");
  private static final AsciiString AUTHORIZATION =
      AsciiString.of(CallAdmission.AUTHORIZATION.name());
  private static final AsciiString API_KEY = AsciiString.of(CallAdmission.API_KEY.name());
  private static final AsciiString TOKEN = AsciiString.of(CallAdmission.TOKEN.name());

  /**
   * The filters by the attributes of their connections. Those of a Unix socket's connections are
   * equal.
   */
  private final Map<Attributes, Filter> filters =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private final ServerSockets sockets;
  private final GrpcObserver observer;
  private final Supplier<StatusRuntimeException> overload;

  /** The method and the caller that calls have in common. */
  private record Kind(@Nullable CharSequence path, List<List<CharSequence>> credentials) {
    static Kind of(Http2Headers headers) {
      return new Kind(
          headers.path(),
          List.of(headers.getAll(AUTHORIZATION), headers.getAll(API_KEY), headers.getAll(TOKEN)));
    }
  }

  private record Refused(String method, Excess excess) {}

  /**
   * Creates the refusals of one server.
   *
   * @param overload returns the API's error for an overload, whose text must need no
   *     percent-encoding. The first such error loads the descriptors of Protobuf
   */
  EarlyRefusals(
      ServerSockets sockets, GrpcObserver observer, Supplier<StatusRuntimeException> overload) {
    this.sockets = sockets;
    this.observer = observer;
    this.overload = overload;
  }

  private static Http2Headers headersOf(StatusRuntimeException error) {
    Status status = error.getStatus();
    Http2Headers response =
        new DefaultHttp2Headers()
            .status("200")
            .add("content-type", "application/grpc")
            .addInt("grpc-status", status.getCode().value())
            .add("grpc-message", String.valueOf(status.getDescription()));
    Metadata trailers = Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new);
    trailers.keys().forEach(name -> response.add(name, text(trailers, name)));
    return response;
  }

  private static @Nullable String text(Metadata trailers, String name) {
    return name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
        ? Base64.getEncoder()
            .withoutPadding()
            .encodeToString(trailers.get(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER)))
        : trailers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }

  /**
   * Notes that the call whose headers this thread is reading was refused as a part of an excess.
   */
  void refused(Attributes connection, String method, Excess excess) {
    Filter filter = filters.get(connection);
    if (filter != null) {
      filter.remember(new Refused(method, excess));
      return;
    }
    sockets
        .connectionOf(connection)
        .ifPresent(
            channel -> {
              Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
              if (http2 != null) { // otherwise the call has come as JSON
                new Filter(connection, http2, channel.eventLoop()).install();
              }
            });
  }

  /** Returns the time in the header grpc-timeout; the greatest number if there is no valid one. */
  static long nanosOf(@Nullable CharSequence timeout) {
    if (timeout == null || timeout.isEmpty()) {
      return Long.MAX_VALUE;
    }
    int digits = timeout.length() - 1;
    TimeUnit unit = UNITS.get(timeout.charAt(digits));
    try {
      return unit == null ? Long.MAX_VALUE : unit.toNanos(Long.parseLong(timeout, 0, digits, 10));
    } catch (NumberFormatException malformed) {
      return Long.MAX_VALUE;
    }
  }

  /**
   * Comes before gRPC's listener, which ignores the further frames of a refused stream. For one
   * event loop.
   */
  private final class Filter extends Http2FrameListenerDecorator {
    private final Map<Kind, Refused> kinds = new HashMap<>();
    private final Attributes connection;
    private final Http2ConnectionHandler http2;
    private final ScheduledExecutorService loop;
    private final String code;
    private final Http2Headers response;
    private @Nullable Kind reading;
    private boolean hasRefused;

    Filter(Attributes connection, Http2ConnectionHandler http2, ScheduledExecutorService loop) {
      super(http2.decoder().frameListener());
      this.connection = connection;
      this.http2 = http2;
      this.loop = loop;
      StatusRuntimeException error = overload.get();
      code = error.getStatus().getCode().name();
      response = headersOf(error);
    }

    void install() {
      filters.put(connection, this);
      http2.decoder().frameListener(this);
      var _ = loop.schedule(this::removeIfIdle, IDLE_SECONDS, TimeUnit.SECONDS);
    }

    private void removeIfIdle() {
      if (hasRefused) {
        hasRefused = false;
        kinds.clear(); // makes room for new tokens
        install();
      } else {
        filters.remove(connection);
        http2.decoder().frameListener(listener);
      }
    }

    void remember(Refused refused) {
      if (reading != null && kinds.size() < KINDS_MAX) {
        kinds.put(reading, refused);
      }
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int stream,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean isExclusive,
        int padding,
        boolean isLast)
        throws Http2Exception {
      Kind kind = Kind.of(headers);
      Refused earlier = kinds.get(kind);
      if (earlier == null || !earlier.excess().refusesAnother(nanosOf(headers.get(TIMEOUT)))) {
        reading = kind;
        super.onHeadersRead(
            context, stream, headers, dependency, weight, isExclusive, padding, isLast);
        reading = null; // a carried call has no headers, and must not stand for these
        return;
      }
      hasRefused = true;
      observer.started(earlier.method());
      observer.refusedUnread(earlier.method(), code);
      // Netty flushes once it has read the socket.
      var _ =
          http2.encoder().writeHeaders(context, stream, response, 0, true, context.newPromise());
    }
  }
}
