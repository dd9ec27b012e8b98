package io.raftkv.adapters.grpc.etcd;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.AuthenticateRequest;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.Member;
import io.raftkv.protocol.etcd.MemberListRequest;
import io.raftkv.protocol.etcd.SnapshotRequest;
import io.raftkv.protocol.etcd.SnapshotResponse;
import io.raftkv.protocol.etcd.StatusRequest;
import io.raftkv.protocol.etcd.StatusResponse;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** The read-only calls to a member of etcd with which a swap is checked. For one thread. */
@SuppressWarnings("exports") // its callers read etcd's files, and know these messages
public final class RunningEtcd implements Closeable {

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);

  private final URI address;
  private final ManagedChannel channel;
  private final Metadata headers = new Metadata();

  /**
   * Creates a connection, which the first call opens.
   *
   * @param keys the client's certificate; null for none
   * @param trust null for the JDK's authorities
   */
  public RunningEtcd(URI address, @Nullable KeyManager keys, @Nullable TrustManager trust) {
    this.address = address;
    TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
    if (keys != null) {
      tls.keyManager(keys);
    }
    if (trust != null) {
      tls.trustManager(trust);
    }
    ChannelCredentials credentials =
        address.getScheme().equals("https") ? tls.build() : InsecureChannelCredentials.create();
    channel =
        Grpc.newChannelBuilderForAddress(address.getHost(), address.getPort(), credentials).build();
  }

  /** Logs in, so that the later calls are this user's. */
  public void logIn(String name, String password) throws IOException {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
    headers.put(
        TOKEN,
        call(() -> stub(AuthGrpc.newBlockingStub(channel), TIMEOUT).authenticate(request))
            .getToken());
  }

  public StatusResponse status() throws IOException {
    return call(
        () ->
            stub(MaintenanceGrpc.newBlockingStub(channel), TIMEOUT)
                .status(StatusRequest.getDefaultInstance()));
  }

  public List<Member> members() throws IOException {
    return call(() ->
            stub(ClusterGrpc.newBlockingStub(channel), TIMEOUT)
                .memberList(MemberListRequest.getDefaultInstance()))
        .getMembersList();
  }

  /** Writes what {@code etcdctl snapshot save} would. */
  public void saveSnapshot(OutputStream out) throws IOException {
    Iterator<SnapshotResponse> parts =
        stub(MaintenanceGrpc.newBlockingStub(channel), SNAPSHOT_TIMEOUT)
            .snapshot(SnapshotRequest.getDefaultInstance());
    while (call(parts::hasNext)) {
      parts.next().getBlob().writeTo(out);
    }
  }

  private <S extends AbstractStub<S>> S stub(S stub, Duration timeout) {
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private <T> T call(Supplier<T> call) throws IOException {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      String reason = e.getStatus().getDescription();
      for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
        reason = cause.getMessage() == null ? reason : cause.getMessage();
      }
      throw new IOException("the call to etcd at " + address + " failed: " + reason, e);
    }
  }

  @Override
  public void close() {
    var _ = channel.shutdownNow();
  }
}
