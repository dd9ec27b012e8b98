package io.raftkv.client;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.TlsChannelCredentials;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.raftkv.protocol.local.LocalTransport;
import io.raftkv.trust.CaTrust;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A factory of the client's gRPC channels to servers. */
final class Channels {
  /**
   * The prefix of an endpoint in this process. The name of the server follows, without host and
   * port.
   */
  static final String IN_PROCESS = "in-process:";

  /** The longest wait for the response to a ping. */
  private static final long PING_SECONDS = 5;

  private static final int METADATA_BYTES_MAX = 64 << 10;

  private Channels() {}

  /**
   * Creates channels to all endpoints. A channel connects when it is first used.
   *
   * @throws IllegalArgumentException if a file of the TLS settings is missing or invalid
   */
  static List<Endpoint> open(ClientSettings settings, ClientThreads threads) {
    Executor executor = threads::execute;
    LocalTransport local = settings.local();
    if (local != null) {
      List<ClientInterceptor> interceptors =
          settings.interceptors().isEmpty()
              ? List.of()
              : List.of(new Interceptors(settings.interceptors(), executor));
      var channel = new LocalChannel(local, interceptors, threads, settings.maxMessageBytes());
      return List.of(new Endpoint(LocalChannel.NAME, 0, channel));
    }
    ChannelCredentials credentials = credentials(settings.tls());
    List<Endpoint> endpoints = new ArrayList<>();
    for (String name : settings.endpoints()) {
      endpoints.add(
          new Endpoint(name, endpoints.size(), channel(settings, name, credentials, executor)));
    }
    return List.copyOf(endpoints);
  }

  /**
   * Creates a channel to an address that a node advertises.
   *
   * @throws IllegalArgumentException if the address or a file of the TLS settings is invalid
   */
  static ManagedChannel toNode(ClientSettings settings, String address, Executor executor) {
    RaftKvClientBuilder.checkEndpoint(address);
    if (address.startsWith(IN_PROCESS) && !settings.endpoints().get(0).startsWith(IN_PROCESS)) {
      throw new IllegalArgumentException("not a host:port: " + address);
    }
    return channel(settings, address, credentials(settings.tls()), executor);
  }

  private static ManagedChannel channel(
      ClientSettings settings, String name, ChannelCredentials credentials, Executor executor) {
    ManagedChannelBuilder<?> builder =
        name.startsWith(IN_PROCESS)
            ? InProcess.channel(name.substring(IN_PROCESS.length()))
            : toServer(settings, name, credentials);
    if (!settings.interceptors().isEmpty()) {
      builder.intercept(new Interceptors(settings.interceptors(), executor));
    }
    return builder
        .disableRetry() // the client has its own
        .executor(executor)
        .maxInboundMessageSize(settings.maxMessageBytes())
        .build();
  }

  /**
   * The transport to a fake server. It is a class of its own, because programs have the library
   * that it needs only in their tests.
   */
  private static final class InProcess {
    static ManagedChannelBuilder<?> channel(String name) {
      return InProcessChannelBuilder.forName(name);
    }
  }

  private static ManagedChannelBuilder<?> toServer(
      ClientSettings settings, String name, ChannelCredentials credentials) {
    return Grpc.newChannelBuilder(target(name), credentials)
        .defaultLoadBalancingPolicy("round_robin") // a name may stand for several servers
        .maxInboundMetadataSize(METADATA_BYTES_MAX)
        .keepAliveTime(settings.keepAlive().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS)
        .userAgent("raftkv-java");
  }

  /** Returns the endpoint as a URI. The brackets of an IPv6 address must be escaped there. */
  private static String target(String name) {
    try {
      return new URI("dns", "", "/" + name, null, null).toString();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("endpoints: not a host:port: " + name, e);
    }
  }

  private static ChannelCredentials credentials(@Nullable TlsOptions tls) {
    if (tls == null) {
      return InsecureChannelCredentials.create();
    }
    TlsChannelCredentials.Builder builder = TlsChannelCredentials.newBuilder();
    Path certificate = tls.certificate().orElse(null);
    Path key = tls.key().orElse(null);
    try {
      tls.authorities()
          .ifPresent(file -> builder.trustManager(CaTrust.of(read("file", file).certificates())));
      if (certificate != null && key != null) {
        builder.keyManager(read("certificateFile", certificate).keyManager(read("keyFile", key)));
      }
    } catch (TlsException e) {
      throw new IllegalArgumentException("tls: cannot read " + e.getMessage(), e);
    }
    return builder.build();
  }

  private static PemText read(String parameter, Path file) {
    try {
      return new PemText(parameter, file.toString(), Files.readAllBytes(file));
    } catch (IOException e) {
      throw new IllegalArgumentException("tls: cannot read " + file + ": " + e, e);
    }
  }
}
