package io.raftkv.client.testing;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.v1.BeginChangeRequest;
import io.raftkv.protocol.v1.BeginChangeResponse;
import io.raftkv.protocol.v1.CompactRequest;
import io.raftkv.protocol.v1.CompactResponse;
import io.raftkv.protocol.v1.DeleteRangeRequest;
import io.raftkv.protocol.v1.DeleteRangeResponse;
import io.raftkv.protocol.v1.DeleteRequest;
import io.raftkv.protocol.v1.DeleteResponse;
import io.raftkv.protocol.v1.GetRequest;
import io.raftkv.protocol.v1.GetResponse;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.KeepAliveRequest;
import io.raftkv.protocol.v1.KeepAliveResponse;
import io.raftkv.protocol.v1.OrderedTxnRequest;
import io.raftkv.protocol.v1.OrderedTxnResponse;
import io.raftkv.protocol.v1.PutRequest;
import io.raftkv.protocol.v1.PutResponse;
import io.raftkv.protocol.v1.RangeRequest;
import io.raftkv.protocol.v1.RangeResponse;
import io.raftkv.protocol.v1.SetTtlRequest;
import io.raftkv.protocol.v1.SetTtlResponse;
import io.raftkv.protocol.v1.TxnRequest;
import io.raftkv.protocol.v1.TxnResponse;
import io.raftkv.protocol.v1.WatchRequest;
import io.raftkv.protocol.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The fake server's KV service, which fails on demand. It also guards the store for the other fake
 * services. Thread-safe.
 */
final class FakeServices extends KVGrpc.KVImplBase {
  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final FakeStore store = new FakeStore();
  private final List<FakeWatch> watches = new ArrayList<>();
  private final FakeLocks locks = new FakeLocks(store.keys, store.leases);
  private final List<FakeWait<?>> waits = new ArrayList<>();
  private int callsToRefuse;
  private int responsesToLose;
  private int responsesToWithhold;
  private boolean refusesWatches;
  private boolean mute;
  private long calls;

  /** Reads or changes the store, then informs the watches. */
  <T> T with(java.util.function.Function<FakeKeys, T> step) {
    lock.lock();
    try {
      T result = step.apply(store.keys);
      informWatches();
      return result;
    } finally {
      lock.unlock();
    }
  }

  private void guarded(Runnable step) {
    lock.lock();
    try {
      step.run();
    } finally {
      lock.unlock();
    }
  }

  /** Responds to a call at once or later, as {@link FakeWait} describes. */
  <R> void await(
      StreamObserver<R> client,
      long millis,
      Runnable begin,
      Supplier<@Nullable R> poll,
      Supplier<R> onTimeout) {
    ServerCallStreamObserver<R> stream = (ServerCallStreamObserver<R>) client;
    stream.setOnCancelHandler(() -> {});
    guarded(
        () -> {
          try {
            admit();
            begin.run();
            waits.add(new FakeWait<>(stream, millis, poll, onTimeout));
            informWatches();
          } catch (FakeRefusal failure) {
            client.onError(failure.exception());
          }
        });
  }

  /** Returns the locks. Only for the steps of the calls. */
  FakeLocks locks() {
    return locks;
  }

  private void informWatches() {
    waits.removeIf(FakeWait::tryRespond);
    if (mute) {
      return;
    }
    List.copyOf(watches).forEach(FakeWatch::sendPending);
    watches.removeIf(FakeWatch::hasEnded);
  }

  void fail(int number) {
    guarded(() -> callsToRefuse = number);
  }

  void lose(int number) {
    guarded(() -> responsesToLose = number);
  }

  void silence(int number) {
    guarded(() -> responsesToWithhold = number);
  }

  void refuseWatches(boolean refused) {
    guarded(() -> refusesWatches = refused);
  }

  void muteWatches(boolean muted) {
    guarded(
        () -> {
          mute = muted;
          informWatches();
        });
  }

  void cutWatches() {
    guarded(
        () -> {
          List.copyOf(watches).forEach(watch -> watch.end(FakeRefusal.lost()));
          watches.clear();
        });
  }

  void tick() {
    guarded(
        () -> {
          waits.removeIf(FakeWait::tryRespond);
          if (!mute) {
            List.copyOf(watches).forEach(FakeWatch::tick);
          }
        });
  }

  int watches() {
    return with(keys -> watches.size());
  }

  long calls() {
    return with(keys -> calls);
  }

  private void admit() {
    calls++;
    if (callsToRefuse > 0) {
      callsToRefuse--;
      throw FakeRefusal.unavailable();
    }
  }

  /** Returns the leases. Only for the steps of {@link #read} and {@link #write}. */
  FakeLeases leases() {
    return store.leases;
  }

  /** Moves the store's time forward. */
  void advance(long millis) {
    guarded(
        () -> {
          store.keys.advance(millis, store.leases::endedBy);
          informWatches();
        });
  }

  <R> void read(StreamObserver<R> client, Supplier<R> step) {
    guarded(
        () -> {
          try {
            admit();
            R response = step.get();
            client.onNext(response);
            client.onCompleted();
          } catch (FakeRefusal failure) {
            client.onError(failure.exception());
          }
        });
  }

  /** Renews leases over a stream. Each request counts as a call. */
  StreamObserver<KeepAliveRequest> keepAlive(StreamObserver<KeepAliveResponse> client) {
    ((ServerCallStreamObserver<KeepAliveResponse>) client).setOnCancelHandler(() -> {});
    return new StreamObserver<>() {
      private boolean ended;

      @Override
      public void onNext(KeepAliveRequest request) {
        guarded(
            () -> {
              try {
                admit();
                client.onNext(store.leases.keepAlive(request));
              } catch (FakeRefusal failure) {
                ended = true;
                client.onError(failure.exception());
              }
            });
      }

      @Override
      public void onError(Throwable cancelled) {
        ended = true;
      }

      @Override
      public void onCompleted() {
        if (!ended) {
          client.onCompleted();
        }
      }
    };
  }

  <R> void write(StreamObserver<R> client, Supplier<R> step) {
    ((ServerCallStreamObserver<R>) client).setOnCancelHandler(() -> {});
    guarded(
        () -> {
          Consumer<StreamObserver<R>> respond;
          try {
            admit();
            R response = step.get();
            respond =
                observer -> {
                  observer.onNext(response);
                  observer.onCompleted();
                };
          } catch (FakeRefusal failure) {
            respond = observer -> observer.onError(failure.exception());
          }
          informWatches();
          if (responsesToLose > 0) {
            responsesToLose--;
            client.onError(FakeRefusal.lost());
          } else if (responsesToWithhold > 0) {
            responsesToWithhold--;
          } else {
            respond.accept(client);
          }
        });
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> client) {
    read(client, () -> store.get(request));
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
    read(client, () -> store.range(request));
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> client) {
    write(client, () -> store.put(request));
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<DeleteResponse> client) {
    write(client, () -> store.delete(request));
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
    write(client, () -> store.deleteRange(request));
  }

  @Override
  public void setTtl(SetTtlRequest request, StreamObserver<SetTtlResponse> client) {
    write(client, () -> store.setTtl(request));
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
    write(client, () -> store.txn(request));
  }

  @Override
  public void orderedTxn(OrderedTxnRequest request, StreamObserver<OrderedTxnResponse> client) {
    write(client, () -> store.orderedTxn(request));
  }

  @Override
  public void compact(CompactRequest request, StreamObserver<CompactResponse> client) {
    write(client, () -> store.compact(request));
  }

  /** Issues an id of the server's form. The fake keeps no list of changes. */
  @Override
  public void beginChange(BeginChangeRequest request, StreamObserver<BeginChangeResponse> client) {
    String digits = UUID.randomUUID().toString().replace("-", "");
    String id = digits.substring(0, 11) + "-" + digits.substring(23);
    client.onNext(BeginChangeResponse.newBuilder().setId(id).build());
    client.onCompleted();
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> client) {
    ServerCallStreamObserver<WatchResponse> stream =
        (ServerCallStreamObserver<WatchResponse>) client;
    FakeWatch watch = new FakeWatch(store.keys, request, stream);
    stream.setOnReadyHandler(() -> guarded(this::informWatches));
    stream.setOnCancelHandler(
        () ->
            guarded(
                () -> {
                  watch.clientLeft();
                  watches.remove(watch);
                }));
    guarded(
        () -> {
          try {
            admit();
            if (refusesWatches) {
              throw FakeRefusal.unavailable();
            }
            watch.open();
            watches.add(watch);
          } catch (FakeRefusal failure) {
            watch.end(failure.exception());
          }
        });
  }
}
