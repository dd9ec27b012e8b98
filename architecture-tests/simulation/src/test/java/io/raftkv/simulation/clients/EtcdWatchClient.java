package io.raftkv.simulation.clients;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.watch.EtcdWatchService;
import io.raftkv.adapters.grpc.server.CallMemory;
import io.raftkv.adapters.grpc.server.CallOrigin;
import io.raftkv.application.api.Arrival;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.budget.Reservation;
import io.raftkv.application.fairness.ClientRequest;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.protocol.etcd.Event;
import io.raftkv.protocol.etcd.WatchCancelRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchProgressRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import io.raftkv.simulation.cluster.Server;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedExecutor;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.SimulatedUser;
import io.raftkv.simulation.model.Timeline;
import io.raftkv.simulation.model.WatchRules;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Has several watches on one stream of etcd's API, and asks for the stream's progress. A client
 * resumes all watches after that revision, so none may be behind it or ahead of it.
 */
final class EtcdWatchClient implements Client {
  private final Workload workload;
  private final SeededRandom random;

  EtcdWatchClient(Workload workload) {
    this.workload = workload;
    this.random = workload.random;
  }

  @Override
  public void step() {
    EtcdStream stream = new EtcdStream(workload.anyServer());
    for (int turns = random.between(10, 60);
        turns > 0 && stream.isAlive() && workload.isActive();
        turns--) {
      workload.think(0.05, 600);
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> stream.create();
        case 3 -> stream.cancelOne();
        case 4 -> stream.setReady(random.chance(0.7));
        default ->
            stream.send(
                WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance()));
      }
    }
    stream.close();
  }

  /** A call of the Watch service, without a network. */
  private final class EtcdStream extends ServerCallStreamObserver<WatchResponse> {
    private final Server server;
    private final SimulatedExecutor transport;
    private final Reservation reservation;
    private final Queue<WatchRequest> requests = new ArrayDeque<>();
    private final SortedMap<Long, Watched> watches = new TreeMap<>();
    private Consumer<WatchRequest> service = _ -> {};
    private Runnable onReady = () -> {};
    private Runnable onCancel = () -> {};
    private int wanted;
    private boolean isReady = true;
    private boolean isClosed;

    EtcdStream(Server server) {
      this.server = server;
      this.transport = new SimulatedExecutor(server.process());
      this.reservation = server.connections().open(this::close);
      transport.execute(() -> context().run(() -> service = newService().watch(this)::onNext));
    }

    private EtcdWatchService newService() {
      NodeStatusProvider node =
          new NodeStatusProvider() {
            @Override
            public NodeStatus status() {
              return new NodeStatus("cluster", Leadership.FOLLOWER, null, null, null, null);
            }

            @Override
            public StoreStatistics statistics() {
              return server.first().store().statistics();
            }
          };
      return new EtcdWatchService(
          new ResponseHeaders(server.members(), node, server.process()),
          server.members(),
          server.process()::nanoTime,
          Duration.ofSeconds(5));
    }

    private Context context() {
      CallOrigin origin =
          new CallOrigin(
              InetAddress.getLoopbackAddress(),
              null,
              new Arrival(!false, false, null),
              new RequestTrace("request", null, false),
              ClientRequest.untracked(0),
              null);

      return Context.ROOT.withValues(
          CallContext.CURRENT,
          new CallContext(
              server.admission(),
              server.credentials(SimulatedUser.ADMIN),
              origin,
              Action.READ_KEYS,
              "Watch",
              false,
              null),
          CallMemory.RESERVATION,
          reservation);
    }

    boolean isAlive() {
      return !isClosed && server.process().isAlive();
    }

    void create() {
      int from = random.nextInt(workload.settings.keys());
      Key first = SimulatedUser.ADMIN.key(from);
      Key end = SimulatedUser.ADMIN.key(from + random.oneOf(1, 1, 2, 4));
      KeyRange range = new KeyRange(first, true, end, false);
      Timeline timeline = workload.judge.timeline();
      long start =
          random.nextBoolean() && timeline.isUndivided(range)
              ? timeline.recentRevision(first, random)
              : 0;
      long id = workload.nextNumber();
      watches.put(
          id,
          new Watched(
              range,
              workload
                  .judge
                  .watch("etcd's watch " + id, SimulatedUser.ADMIN, range, start)
                  .allowStaleStart()));
      send(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setWatchId(id)
                      .setKey(ByteString.copyFromUtf8(first.utf8()))
                      .setRangeEnd(ByteString.copyFromUtf8(end.utf8()))
                      .setStartRevision(start == 0 ? 0 : ResponseHeaders.toEtcd(start))));
    }

    void cancelOne() {
      if (!watches.isEmpty()) {
        long id = watches.firstKey();
        watches.remove(id);
        send(
            WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
      }
    }

    void setReady(boolean ready) {
      isReady = ready;
      if (ready) {
        transport.execute(() -> onReady.run());
      }
    }

    void send(WatchRequest.Builder request) {
      requests.add(request.build());
      request(0);
    }

    void close() {
      isClosed = true;
      transport.execute(
          () -> {
            reservation.close();
            onCancel.run();
          });
    }

    @Override
    public void request(int count) {
      wanted += count;
      transport.execute(
          () -> {
            if (wanted > 0 && !requests.isEmpty() && !isClosed) {
              wanted--;
              service.accept(requests.remove());
            }
          });
    }

    @Override
    public void onNext(WatchResponse response) {
      Watched watch = watches.get(response.getWatchId());
      long revision = ResponseHeaders.fromEtcd(response.getHeader().getRevision());
      if (isClosed) {
        return;
      }
      if (watch == null) {
        if (response.getWatchId() == -1 && !response.getCreated()) {
          workload.simulator.count(RareEvent.STREAM_PROGRESS);
          watches.values().forEach(each -> each.progressed(revision, workload));
        }
      } else if (response.getCanceled()) {
        watches.remove(response.getWatchId());
      } else if (response.getCreated()) {
        watch.rules.opened();
      } else if (response.getEventsCount() == 0) {
        watch.rules.progressed(revision);
      } else {
        watch.changed(response.getEventsList());
      }
    }

    @Override
    public void onError(Throwable error) {
      isClosed = true;
    }

    @Override
    public void onCompleted() {
      isClosed = true;
    }

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public boolean isCancelled() {
      return isClosed;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
      onReady = handler;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
      onCancel = handler;
    }

    @Override
    public void setOnCloseHandler(Runnable handler) {}

    @Override
    public void disableAutoRequest() {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void setCompression(String name) {}

    @Override
    public void setMessageCompression(boolean enable) {}
  }

  /** One watch of a stream. */
  private static final class Watched {
    final KeyRange range;
    final WatchRules rules;
    long newestRevision;

    Watched(KeyRange range, WatchRules rules) {
      this.range = range;
      this.rules = rules;
    }

    void changed(List<Event> events) {
      List<WatchRules.Seen> seen = new ArrayList<>();
      for (Event event : events) {
        newestRevision = ResponseHeaders.fromEtcd(event.getKv().getModRevision());
        boolean isPut = event.getType() == Event.EventType.PUT;
        seen.add(
            new WatchRules.Seen(
                Key.wrap(event.getKv().getKey().toByteArray()),
                newestRevision,
                isPut ? Value.wrap(event.getKv().getValue().toByteArray()) : null));
      }
      rules.changed(seen);
    }

    void progressed(long revision, Workload workload) {
      if (rules.isOpen()) {
        rules.progressed(revision);
        workload.simulator.check(
            newestRevision <= revision || !workload.judge.timeline().isUndivided(range),
            () ->
                "a stream's progress "
                    + revision
                    + " follows the event "
                    + newestRevision
                    + " of "
                    + Descriptions.of(range));
      }
    }
  }
}
