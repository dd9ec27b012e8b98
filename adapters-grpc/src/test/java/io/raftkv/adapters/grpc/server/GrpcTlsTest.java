package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.AddUserRequest;
import io.raftkv.protocol.v1.GetSelfRequest;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.Role;
import io.raftkv.testkit.access.AccessUseCases;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import io.raftkv.testkit.tls.TestIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks TLS connections, client certificates, and the renewal of the server's certificate. */
final class GrpcTlsTest {
  private static final TestCa CA = TestCa.named("authority");
  private static final TestCa OTHER = TestCa.named("another authority");

  private final List<ManagedChannel> channels = new ArrayList<>();
  private @Nullable ServedCalls served;

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    if (served != null) {
      served.close();
    }
  }

  private static SSLContext server(TestCa ca) {
    return ca.context(ca.issue(CertificateSpec.server()));
  }

  private ServedCalls serve(boolean locked, ServerTls tls) throws IOException {
    ServedCalls calls = new ServedCalls(locked, RateLimiter.NONE, tls);
    served = calls;
    return calls;
  }

  /** Opens a new connection, for a client that trusts this CA. */
  private ManagedChannel channel(ServedCalls calls, TestCa trusted, @Nullable TestIdentity own)
      throws IOException {
    SslContextBuilder builder =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            .trustManager(trusted.trust());
    if (own != null) {
      builder.keyManager(own.keys());
    }
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(calls.endpoint.address())
            .overrideAuthority("localhost")
            .sslContext(builder.build())
            .build();
    channels.add(channel);
    return channel;
  }

  private static String put(Channel channel, String key) {
    try {
      KVGrpc.newBlockingStub(channel)
          .withDeadlineAfter(20, TimeUnit.SECONDS)
          .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
      return "OK";
    } catch (StatusRuntimeException error) {
      return error.getStatus().getCode().name();
    }
  }

  @Test
  void clientMustTrustTheServer() throws IOException {
    SSLContext own = server(CA);
    ServedCalls calls =
        serve(
            false,
            new ServerTls(() -> own, false, false, List.of("TLSv1.3", "TLSv1.2"), List.of()));
    assertEquals("OK", put(channel(calls, CA, null), "k"));
    assertEquals("UNAVAILABLE", put(channel(calls, OTHER, null), "k"));
    assertEquals("UNAVAILABLE", put(calls.channel, "k"), "without TLS");
  }

  @Test
  void aPortThatAllowsPlainServesBothAndCountsPlain() throws IOException {
    SSLContext own = server(CA);
    ServedCalls calls =
        serve(
            false, new ServerTls(() -> own, false, true, List.of("TLSv1.3", "TLSv1.2"), List.of()));
    assertEquals("OK", put(channel(calls, CA, null), "k"));
    assertEquals("UNAVAILABLE", put(channel(calls, OTHER, null), "k"));
    assertEquals(0, calls.endpoint.connections().plainAccepted());
    assertEquals("OK", put(calls.channel, "k"));
    assertEquals(1, calls.endpoint.connections().plainOpen());
  }

  @Test
  void clientWithoutATrustedCertificateIsRefused() throws IOException {
    SSLContext own = server(CA);
    ServedCalls calls =
        serve(
            false, new ServerTls(() -> own, true, false, List.of("TLSv1.3", "TLSv1.2"), List.of()));
    assertEquals("UNAVAILABLE", put(channel(calls, CA, null), "k"));
    TestIdentity strange = OTHER.issue(CertificateSpec.client("ann"));
    assertEquals("UNAVAILABLE", put(channel(calls, CA, strange), "k"));
    TestIdentity known = CA.issue(CertificateSpec.client("ann"));
    assertEquals("OK", put(channel(calls, CA, known), "k"));
  }

  @Test
  void certificateIdentifiesTheUserOfItsName() throws IOException {
    SSLContext own = server(CA);
    ServedCalls calls =
        serve(
            true, new ServerTls(() -> own, true, false, List.of("TLSv1.3", "TLSv1.2"), List.of()));
    Channel ann = channel(calls, CA, CA.issue(CertificateSpec.client("ann")));
    assertEquals("UNAUTHENTICATED", put(ann, "a/k"), "before there is such a user");
    Channel admin =
        ClientInterceptors.intercept(
            ann,
            ServedCalls.with("x-api-key", AccessUseCases.ADMIN_KEY)); // the key takes precedence
    AccessGrpc.newBlockingStub(admin)
        .withDeadlineAfter(20, TimeUnit.SECONDS)
        .addUser(
            AddUserRequest.newBuilder()
                .setName("ann")
                .setPassword("a-long-password")
                .setRole(Role.ROLE_WRITE)
                .addScopes(ByteString.copyFromUtf8("a/"))
                .build());
    assertEquals("OK", put(ann, "a/k"));
    assertEquals("PERMISSION_DENIED", put(ann, "b/k"));
    Channel ben = channel(calls, CA, CA.issue(CertificateSpec.client("ben")));
    StatusRuntimeException unknown =
        assertThrows(
            StatusRuntimeException.class,
            () ->
                AccessGrpc.newBlockingStub(ben)
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .getSelf(GetSelfRequest.getDefaultInstance()));
    assertEquals(Status.Code.UNAUTHENTICATED, unknown.getStatus().getCode());
  }

  @Test
  void renewedCertificateIsUsedForNewConnections() throws IOException {
    AtomicReference<SSLContext> current = new AtomicReference<>(server(CA));
    ServedCalls calls =
        serve(
            false,
            new ServerTls(current::get, false, false, List.of("TLSv1.3", "TLSv1.2"), List.of()));
    Channel before = channel(calls, CA, null);
    assertEquals("OK", put(before, "k"));
    current.set(server(OTHER));
    assertEquals("OK", put(before, "k"), "open connections still work");
    assertEquals("OK", put(channel(calls, OTHER, null), "k"));
    assertEquals("UNAVAILABLE", put(channel(calls, CA, null), "k"));
  }
}
