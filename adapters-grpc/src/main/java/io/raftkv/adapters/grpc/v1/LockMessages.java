package io.raftkv.adapters.grpc.v1;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.call.AuthInterceptor;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.adapters.grpc.call.UnaryResponder;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.problem.LockProblems;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.v1.Contender;
import io.raftkv.protocol.v1.LockResponse;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The conversions and helpers that the Lock and LeaderElection services share. */
public record LockMessages(int maxKeyBytes, int maxValueBytes) {
  Locks locks() {
    return AuthInterceptor.ADMISSION.get().locks();
  }

  Key name(ByteString bytes) {
    return Fields.key(bytes, maxKeyBytes);
  }

  static long lease(long id) {
    if (id == 0) {
      throw CallException.invalid(
          "invalid_lease", "the id of a lease is never 0; raftkv.v1.Lease grants one");
    }
    return id;
  }

  Value value(ByteString bytes) {
    return Fields.value(bytes, maxValueBytes);
  }

  private static Duration timeout(long millis) {
    if (millis < 0) {
      throw CallException.invalid("invalid_wait", "wait_millis is not negative");
    }
    return Duration.ofMillis(millis);
  }

  /**
   * Waits for the lock, for as long as the client waits for the response.
   *
   * @param waitMillis null to wait without a limit
   */
  <R> void acquire(
      StreamObserver<R> client,
      ByteString name,
      long lease,
      @Nullable Long waitMillis,
      ByteString value,
      boolean keepsPlace,
      Function<LockResponse, R> response) {
    respond(
        client,
        () ->
            locks()
                .acquire(
                    new Locks.Request(
                        Fields.key(name, maxKeyBytes - Locks.keySuffixBytes(lease)),
                        lease(lease),
                        Duration.ZERO,
                        value(value),
                        waitMillis == null ? Locks.UNLIMITED : timeout(waitMillis),
                        keepsPlace)),
        (request, acquired) ->
            response.apply(
                LockResponse.newBuilder()
                    .setHolder(message(acquired.contender()))
                    .setLeaseReusable(request.isSettled())
                    .build()));
  }

  /** Waits for another leader than the one with this revision. */
  Locks.Pending<Locks.Queue> change(ByteString name, long seen, long waitMillis) {
    return locks().awaitChange(name(name), seen, timeout(waitMillis));
  }

  /** Begins a request. */
  interface Start<T> {
    Locks.Pending<T> begin();
  }

  /** Responds with the result of a request, which ends if the client cancels the call. */
  static <T, R> void respond(StreamObserver<R> client, Start<T> start, Function<T, R> response) {
    respond(client, start, (_, result) -> response.apply(result));
  }

  private static <T, R> void respond(
      StreamObserver<R> client, Start<T> start, BiFunction<Locks.Pending<T>, T, R> response) {
    UnaryResponder.handle(
        client,
        responder -> {
          Locks.Pending<T> request = start.begin();
          ((ServerCallStreamObserver<R>) client).setOnCancelHandler(request::cancel);
          responder.respond(request.reply(), reply -> response.apply(request, done(reply)));
        });
  }

  static <T> T done(LockReply<T> reply) {
    if (reply instanceof LockReply.Done<T>(T result)) {
      return result;
    }
    throw new CallException(LockProblems.of(reply));
  }

  static Contender message(Locks.Contender contender) {
    return Contender.newBuilder()
        .setKey(Fields.bytes(contender.key()))
        .setLease(contender.lease())
        .setToken(contender.token())
        .setRevision(contender.revision())
        .setValue(UnsafeByteOperations.unsafeWrap(contender.value().unsafeArray()))
        .build();
  }
}
