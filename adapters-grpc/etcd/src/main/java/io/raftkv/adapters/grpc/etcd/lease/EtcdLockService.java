package io.raftkv.adapters.grpc.etcd.lease;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.LockRequest;
import io.raftkv.protocol.etcd.LockResponse;
import io.raftkv.protocol.etcd.UnlockRequest;
import io.raftkv.protocol.etcd.UnlockResponse;

/** etcd's Lock service, on RaftKV's locks. */
public final class EtcdLockService extends LockGrpc.LockImplBase {

  private static final Status DIVIDED =
      Status.FAILED_PRECONDITION.withDescription(
          "etcdserver: a border between shards cuts this lock's queue; choose another name");

  private final ResponseHeaders responseHeaders;
  private final LockRequests requests;

  public EtcdLockService(ResponseHeaders responseHeaders, int maxRequestBytes) {
    this.responseHeaders = responseHeaders;
    this.requests = new LockRequests(maxRequestBytes);
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.atLock(
            request.getName(),
            caller ->
                requests
                    .acquire(caller, request.getName(), request.getLease(), Value.EMPTY)
                    .thenApply(holder -> responseHeaders.acknowledge(caller, holder))
                    .thenApply(
                        contender ->
                            LockResponse.newBuilder()
                                .setKey(EtcdMessages.bytes(contender.key()))
                                .build())));
  }

  /**
   * Returns the result, or throws the error for a request without one.
   *
   * @param lost the error if the contender is not in the queue any more
   */
  static <T> T done(LockReply<T> reply, Status lost) {
    return switch (reply) {
      case LockReply.Done<T>(T result) -> result;
      case LockReply.Taken<T> _ -> throw new EtcdException(EtcdErrors.TIMED_OUT);
      case LockReply.Lost<T> _ -> throw new EtcdException(lost);
      case LockReply.Unwatched<T>(WatchSignal.Ended why) ->
          throw new EtcdException(
              switch (why) {
                case WatchSignal.Refused(var refusal) -> EtcdErrors.of(refusal);
                case WatchSignal.Denied(var denial) -> EtcdErrors.of(denial);
                case WatchSignal.TokenExpired _ -> EtcdErrors.INVALID_TOKEN;
                case WatchSignal.Compacted _ -> DIVIDED;
                case WatchSignal.Failed _, WatchSignal.Damaged _ -> EtcdErrors.STOPPED;
              });
      case LockReply.Failed<T>(WriteReply why) -> throw new EtcdException(EtcdErrors.of(why));
    };
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> client) {
    EtcdResponder.of(
        client,
        caller -> {
          Key key = EtcdMessages.key(request.getKey());
          return caller
              .store()
              .delete(key, Precondition.NONE, null)
              .thenApply(
                  reply -> {
                    if (reply
                        instanceof WriteReply.Applied(Outcome.Deleted(long revision, boolean _))) {
                      requests.forget(caller, key);
                      return UnlockResponse.newBuilder()
                          .setHeader(responseHeaders.of(caller, KeyRange.of(key)).at(revision))
                          .build();
                    }
                    throw new EtcdException(EtcdErrors.of(reply));
                  });
        });
  }
}
