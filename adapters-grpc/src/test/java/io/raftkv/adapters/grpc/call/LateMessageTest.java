package io.raftkv.adapters.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks calls whose credential is valid when the headers arrive, and invalid when the message
 * arrives.
 */
final class LateMessageTest {
  private static final Origin HERE = Origin.of("127.0.0.1", true, "test");

  private final BlockingQueue<String> admitted = new LinkedBlockingQueue<>();
  private ServedCalls served;
  private User eve;
  private String token;

  @BeforeEach
  void start() throws IOException {
    served =
        new ServedCalls(
            true,
            client -> {
              admitted.add(client);
              return 0;
            },
            null);
    Accounts accounts = served.live.access().accounts();
    eve =
        done(
            accounts
                .addUser(
                    admin(), new Accounts.NewUser("eve", "password-of-eve", Role.ADMIN, Scope.ALL))
                .join());
    token =
        done(served.live.access().sessions().login(HERE, "eve", "password-of-eve").join()).token();
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static <T> T done(AccountReply<T> reply) {
    if (reply instanceof AccountReply.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(reply);
  }

  private Caller.Known admin() {
    AuthReply reply =
        served
            .live
            .access()
            .access()
            .authenticate(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY), HERE);
    return (Caller.Known) assertInstanceOf(AuthReply.Admitted.class, reply).caller();
  }

  /** A call of which the server has read only the headers. */
  private final class Held<Q, R> extends ClientCall.Listener<R> {
    private final CompletableFuture<Status> ended = new CompletableFuture<>();
    private final ClientCall<Q, R> call;
    private final MethodDescriptor<Q, R> method;

    Held(MethodDescriptor<Q, R> method) throws InterruptedException {
      this.method = method;
      // For a method with one message, gRPC would send the headers only together with the message.
      MethodDescriptor<Q, R> streamed =
          method.toBuilder().setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
      call =
          served.channel.newCall(
              streamed, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS));
      Metadata headers = new Metadata();
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
      call.start(this, headers);
      call.request(1);
      assertEquals("user:" + eve.id(), admitted.poll(20, TimeUnit.SECONDS));
    }

    Status.Code end() {
      call.sendMessage(method.parseRequest(new ByteArrayInputStream(new byte[0])));
      call.halfClose();
      return ended.join().getCode();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ended.complete(status);
    }
  }

  static List<MethodDescriptor<?, ?>> methods() {
    return List.of(
        AccessGrpc.getRefreshTokenMethod(),
        AccessGrpc.getGetSelfMethod(),
        AccessGrpc.getListUsersMethod(),
        ClusterGrpc.getTakeSnapshotMethod(),
        ClusterGrpc.getStatusMethod());
  }

  @ParameterizedTest
  @MethodSource("methods")
  void changedPasswordEndsTheCall(MethodDescriptor<?, ?> method) throws Exception {
    Held<?, ?> held = new Held<>(method);
    done(served.live.access().accounts().setPassword(admin(), eve.id(), "another-of-eve").join());
    assertEquals(Status.Code.UNAUTHENTICATED, held.end());
  }

  @ParameterizedTest
  @MethodSource("methods")
  void expiredTokenEndsTheCall(MethodDescriptor<?, ?> method) throws Exception {
    Held<?, ?> held = new Held<>(method);
    served.millis.addAndGet(7_200_000);
    assertEquals(Status.Code.UNAUTHENTICATED, held.end());
  }

  @Test
  void lostRoleEndsTheCall() throws Exception {
    Held<?, ?> held = new Held<>(AccessGrpc.getListUsersMethod());
    done(served.live.access().accounts().setRole(admin(), eve.id(), Role.READ).join());
    assertEquals(Status.Code.PERMISSION_DENIED, held.end());
  }

  @Test
  void changesOfOtherUsersDoNotMatter() throws Exception {
    Held<?, ?> held = new Held<>(AccessGrpc.getRefreshTokenMethod());
    done(
        served
            .live
            .access()
            .accounts()
            .addUser(admin(), new Accounts.NewUser("bob", "password-of-bob", Role.READ, Scope.ALL))
            .join());
    assertEquals(Status.Code.OK, held.end());
  }
}
