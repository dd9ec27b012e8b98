package io.raftkv.client.cli.migrate.etcd;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.raftkv.client.cli.migrate.ChangeStream;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.protocol.etcd.Event;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchProgressRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch of etcd. It passes on what etcd sends, and holds back etcd while the reader is slow. One
 * thread calls the methods; gRPC calls those of the observer.
 */
final class EtcdWatch implements ClientResponseObserver<WatchRequest, WatchResponse>, ChangeStream {
  /** The number of responses that may wait for the reader. */
  private static final int WAITING_MAX = 16;

  private final Consumer<Object> events;
  private final EtcdCallErrors errors;
  private @Nullable ClientCallStreamObserver<WatchRequest> stream;

  EtcdWatch(Consumer<Object> events, EtcdCallErrors errors) {
    this.events = events;
    this.errors = errors;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<WatchRequest> requests) {
    requests.disableAutoRequestWithInitial(WAITING_MAX);
    stream = requests;
  }

  private ClientCallStreamObserver<WatchRequest> stream() {
    return Objects.requireNonNull(stream);
  }

  void begin(WatchCreateRequest request) {
    stream().onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  @Override
  public void takeNext() {
    stream().request(1);
  }

  @Override
  public void requestProgress() {
    stream()
        .onNext(
            WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
  }

  @Override
  public void onNext(WatchResponse message) {
    if (message.getCompactRevision() > 0) {
      events.accept(new Ended(this, errors.compacted()));
    } else if (message.getCanceled()) {
      Status why = Status.PERMISSION_DENIED.withDescription(message.getCancelReason());
      events.accept(new Ended(this, errors.of(why)));
    } else {
      events.accept(changes(message));
    }
  }

  private Changes changes(WatchResponse message) {
    List<KeyState> keys = new ArrayList<>(message.getEventsCount());
    long last = message.getCreated() ? 0 : message.getHeader().getRevision();
    for (Event change : message.getEventsList()) {
      keys.add(
          change.getType() == Event.EventType.DELETE
              ? KeyState.absent(change.getKv().getKey())
              : EtcdKeys.state(change.getKv()));
      last = change.getKv().getModRevision();
    }
    return new Changes(this, keys, message.getFragment() ? last : last + 1);
  }

  @Override
  public void onError(Throwable error) {
    events.accept(new Ended(this, errors.of(Status.fromThrowable(error))));
  }

  @Override
  public void onCompleted() {
    events.accept(
        new Ended(this, errors.of(Status.UNAVAILABLE.withDescription("etcd ended the watch"))));
  }

  @Override
  public void close() {
    stream().cancel("closed", null);
  }
}
