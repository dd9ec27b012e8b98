package io.raftkv.adapters.grpc.server;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.raftkv.application.admission.ClientNetwork;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.label.ChangeLabel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The origin of a call: the other end of its connection. Proxies are not believed if they name
 * another client.
 *
 * @param client the peer's address, loopback for a Unix socket, or null if the connection has none
 * @param called the address by which the client called this node or a proxy before it; null if the
 *     client does not send it
 * @param forwarded whether a proxy says that it forwards the call
 * @param label what the history is to say about the call's writes; null if nothing
 */
public record CallOrigin(
    @Nullable InetAddress client,
    @Nullable String called,
    boolean forwarded,
    RequestTrace trace,
    ClientRequest request,
    @Nullable ChangeLabel label)
    implements ClientRequest.Tracked {
  private static final Metadata.Key<String> FORWARDED_FOR =
      Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> FORWARDED =
      Metadata.Key.of("forwarded", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> CHANGE =
      Metadata.Key.of("raftkv-change", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<byte[]> MESSAGE =
      Metadata.Key.of("raftkv-message-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** Creates the origin of a call that no server has received. */
  public CallOrigin(
      @Nullable InetAddress client,
      @Nullable String called,
      boolean forwarded,
      RequestTrace trace) {
    this(client, called, forwarded, trace, ClientRequest.untracked(0), null);
  }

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
    return given == null ? this : new CallOrigin(client, called, forwarded, trace, request, given);
  }

  /** Returns the origin of a call. */
  public static CallOrigin of(ServerCall<?, ?> call, Metadata headers, RequestTrace trace) {
    InetAddress client =
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                instanceof InetSocketAddress address
            ? address.getAddress()
            : null;
    boolean isUnix =
        client == null
            && ServerSockets.isUnix(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
    return new CallOrigin(
        isUnix ? InetAddress.getLoopbackAddress() : client,
        call.getAuthority(),
        headers.containsKey(FORWARDED_FOR) || headers.containsKey(FORWARDED),
        trace,
        Objects.requireNonNullElseGet(
            MetricsInterceptor.REQUEST.get(), () -> ClientRequest.untracked(0)),
        null);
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
    return client != null && client.isLoopbackAddress() && !forwarded;
  }
}
