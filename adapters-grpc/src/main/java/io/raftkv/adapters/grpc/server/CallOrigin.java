package io.raftkv.adapters.grpc.server;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.raftkv.application.admission.ClientNetwork;
import io.raftkv.application.api.Arrival;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.label.ChangeLabel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a call: the other end of its connection. Proxies are not believed if they name
 * another client.
 *
 * @param client the peer's address, loopback for a Unix socket, or null if the connection has none
 * @param called the address by which the client called this node or a proxy before it; null if the
 *     client does not send it
 * @param label what the history is to say about the call's writes; null if nothing
 */
public record CallOrigin(
    @Nullable InetAddress client,
    @Nullable String called,
    Arrival arrival,
    RequestTrace trace,
    ClientRequest request,
    @Nullable ChangeLabel label)
    implements ClientRequest.Tracked {
  /** The names of the headers that reveal a proxy. */
  public static final List<String> PROXY_HEADERS =
      List.of("x-forwarded-for", "x-forwarded-proto", "forwarded", "x-real-ip", "via");

  /** The header {@code Host} of a call that has arrived as a request of HTTP/1.1. */
  public static final Attributes.Key<String> HOST = Attributes.Key.create("host");

  /** The mark of a connection that has begun with a proxy's header. */
  static final Attributes.Key<Boolean> PROXIED = Attributes.Key.create("proxied");

  private static final List<Metadata.Key<String>> PROXY_KEYS =
      PROXY_HEADERS.stream()
          .map(name -> Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))
          .toList();

  private static final Metadata.Key<String> CHANGE =
      Metadata.Key.of("raftkv-change", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<byte[]> MESSAGE =
      Metadata.Key.of("raftkv-message-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /**
   * Returns this origin with the label in the headers.
   *
   * @throws IllegalArgumentException with words for the client, if the label is invalid
   */
  public CallOrigin withLabelOf(Metadata headers) {
    byte[] message = headers.get(MESSAGE);
    ChangeLabel given =
        ChangeLabel.parse(
            headers.get(CHANGE),
            message == null ? null : new String(message, StandardCharsets.UTF_8));
    return given == null ? this : new CallOrigin(client, called, arrival, trace, request, given);
  }

  /** Returns the origin of a call. */
  public static CallOrigin of(ServerCall<?, ?> call, Metadata headers, RequestTrace trace) {
    return new CallOrigin(
        clientOf(call.getAttributes()),
        call.getAuthority(),
        arrivalOf(call.getAttributes(), headers),
        trace,
        Objects.requireNonNullElseGet(
            MetricsInterceptor.REQUEST.get(), () -> ClientRequest.untracked(0)),
        null);
  }

  private static @Nullable InetAddress clientOf(Attributes connection) {
    if (connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress address) {
      return address.getAddress();
    }
    return ServerSockets.isUnix(connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR))
        ? InetAddress.getLoopbackAddress()
        : null;
  }

  /** Returns how a request with these headers has arrived on the connection. */
  public static Arrival arrivalOf(Attributes connection, Metadata headers) {
    InetAddress client = clientOf(connection);
    // A Unix socket and a call within the process have no IP address.
    InetAddress called =
        connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR) instanceof InetSocketAddress address
            ? address.getAddress()
            : InetAddress.getLoopbackAddress();
    return new Arrival(
        client != null
            && ClientNetwork.isSameMachine(client, called)
            && connection.get(PROXIED) == null
            && !hasProxyHeader(headers),
        connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null,
        connection.get(HOST));
  }

  private static boolean hasProxyHeader(Metadata headers) {
    for (Metadata.Key<String> key : PROXY_KEYS) {
      if (headers.containsKey(key)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String address() {
    return client == null ? "" : client.getHostAddress();
  }

  @Override
  public String network() {
    return client == null ? "" : ClientNetwork.of(client);
  }

  @Override
  public boolean isLocal() {
    return client != null && client.isLoopbackAddress() && arrival.isFromThisMachine();
  }
}
