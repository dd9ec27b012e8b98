package io.raftkv.adapters.grpc.etcd.admin;

import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.EtcdVersion;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.admission.StatusFilter;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.AlarmMember;
import io.raftkv.protocol.etcd.AlarmRequest;
import io.raftkv.protocol.etcd.AlarmResponse;
import io.raftkv.protocol.etcd.AlarmType;
import io.raftkv.protocol.etcd.DefragmentRequest;
import io.raftkv.protocol.etcd.DefragmentResponse;
import io.raftkv.protocol.etcd.DowngradeInfo;
import io.raftkv.protocol.etcd.DowngradeRequest;
import io.raftkv.protocol.etcd.DowngradeResponse;
import io.raftkv.protocol.etcd.HashKVRequest;
import io.raftkv.protocol.etcd.HashKVResponse;
import io.raftkv.protocol.etcd.HashRequest;
import io.raftkv.protocol.etcd.HashResponse;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.MoveLeaderRequest;
import io.raftkv.protocol.etcd.MoveLeaderResponse;
import io.raftkv.protocol.etcd.SnapshotRequest;
import io.raftkv.protocol.etcd.SnapshotResponse;
import io.raftkv.protocol.etcd.StatusRequest;
import io.raftkv.protocol.etcd.StatusResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * etcd's Maintenance service: the status of a node, its alarms, and hashes and snapshots of the
 * whole store.
 */
public final class EtcdMaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  private final ResponseHeaders responseHeaders;
  private final UseCases useCases;
  private final FullScan store;

  public EtcdMaintenanceService(
      ResponseHeaders responseHeaders, UseCases useCases, FullScan store) {
    this.responseHeaders = responseHeaders;
    this.useCases = useCases;
    this.store = store;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> client) {
    EtcdResponder.of(
        client,
        responseHeaders.afterBriefCatchUp(
            caller -> CompletableFuture.completedFuture(status(caller.statusFilter()))));
  }

  private StatusResponse status(StatusFilter filter) {
    Leadership leadership = filter.of(useCases.cluster().leadership());
    StatusFilter.Memory memory = filter.memory(useCases.node().statistics(), useCases.shards());
    long bytes = Math.max(1, memory.bytes());
    StatusResponse.Builder status =
        StatusResponse.newBuilder()
            .setHeader(responseHeaders.now())
            .setVersion(EtcdVersion.SERVER)
            .setStorageVersion(EtcdVersion.API)
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance())
            .setIsLearner(useCases.cluster().isLearner())
            .setDbSize(bytes)
            .setDbSizeInUse(bytes)
            .setDbSizeQuota(memory.quotaBytes())
            .setRaftIndex(shownIndex(Math.max(leadership.commitIndex(), leadership.appliedIndex())))
            .setRaftTerm(responseHeaders.term())
            .setRaftAppliedIndex(shownIndex(leadership.appliedIndex()));
    String leader = leadership.leaderId();
    if (leader == null) {
      status.addErrors("etcdserver: no leader");
    } else {
      status.setLeader(useCases.cluster().numberOf(leader));
    }
    // Installers replace a member that has any error, so mere warnings must stay out.
    for (AlarmMember alarm : alarms(AlarmType.NONE).getAlarmsList()) {
      status.addErrors(
          "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm());
    }
    return status.build();
  }

  /** Returns an index as etcd counts, whose log begins at 1. Our log begins at 0. */
  private static long shownIndex(long index) {
    return index + 1;
  }

  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> client) {
    if (request.getAction() == AlarmRequest.AlarmAction.GET) {
      EtcdResponder.of(
          client,
          responseHeaders.afterBriefCatchUp(
              _ -> CompletableFuture.completedFuture(alarms(request.getAlarm()))));
    } else {
      CallContext.requiring(Action.MANAGE_CLUSTER)
          .run(
              () ->
                  EtcdResponder.of(
                      client, responseHeaders.afterBriefCatchUp(_ -> changeAlarm(request))));
    }
  }

  /** Disarms this node's alarm about a full store. All other alarms end only with their causes. */
  private CompletableFuture<AlarmResponse> changeAlarm(AlarmRequest request) {
    if (request.getAction() != AlarmRequest.AlarmAction.DEACTIVATE
        && request.getAlarm() != AlarmType.NONE) {
      throw EtcdErrors.unsupported("nodes raise their alarms by themselves");
    }
    AlarmResponse.Builder ended = AlarmResponse.newBuilder().setHeader(responseHeaders.now());
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarmValue(request.getAlarmValue())
            .build();
    BooleanSupplier isRaised = () -> alarms(AlarmType.NOSPACE).getAlarmsList().contains(alarm);
    return alarm.getMemberID() == responseHeaders.memberId() && isRaised.getAsBoolean()
        ? useCases
            .node()
            .disarmStoreFull()
            .thenApply(_ -> (isRaised.getAsBoolean() ? ended : ended.addAlarms(alarm)).build())
        : CompletableFuture.completedFuture(ended.build());
  }

  private AlarmResponse alarms(AlarmType requested) {
    AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(responseHeaders.now());
    List<Cluster.Member> members = useCases.cluster().lastReported();
    for (Cluster.Member member : members) {
      add(response, requested, useCases.cluster().numberOf(member.id()), member.condition());
    }
    if (members.isEmpty()) { // the node runs alone
      add(response, requested, responseHeaders.memberId(), useCases.node().condition());
    }
    return response.build();
  }

  private static void add(
      AlarmResponse.Builder response,
      AlarmType requested,
      long member,
      @org.jspecify.annotations.Nullable NodeCondition condition) {
    if (condition == null) {
      return;
    }
    for (var alarm : condition.alarms()) {
      AlarmType type =
          switch (alarm.code()) {
            case "store_full", "disk_full" -> AlarmType.NOSPACE;
            case "state_differs" -> AlarmType.CORRUPT;
            default -> AlarmType.NONE; // etcd has no such alarm
          };
      AlarmMember raised = AlarmMember.newBuilder().setMemberID(member).setAlarm(type).build();
      if (type != AlarmType.NONE
          && (requested == AlarmType.NONE || requested == type)
          && !response.getAlarmsList().contains(raised)) {
        response.addAlarms(raised);
      }
    }
  }

  /** Takes a snapshot, and lets the node erase its compacted values in the background. */
  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> client) {
    EtcdResponder.of(
        client,
        _ ->
            useCases
                .snapshots()
                .take()
                .thenCompose(this::requestErasure)
                .thenApply(
                    reply ->
                        switch (reply) {
                          case SnapshotReply.Taken _ -> DefragmentResponse.getDefaultInstance();
                          case SnapshotReply.Refused(var why) ->
                              throw new EtcdException(EtcdErrors.of(why));
                          case SnapshotReply.Failed(String reason) ->
                              throw new EtcdException(
                                  EtcdErrors.of(Problems.snapshotFailed(reason)));
                        }));
  }

  /** Only a success waits until the request is on disk. */
  private CompletableFuture<SnapshotReply> requestErasure(SnapshotReply reply) {
    CompletableFuture<Boolean> saved = useCases.storedValues().defragment();
    return reply instanceof SnapshotReply.Taken
        ? saved.thenApply(_ -> reply)
        : CompletableFuture.completedFuture(reply);
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> client) {
    EtcdResponder.of(
        client,
        caller ->
            store.hash(
                caller,
                0,
                (page, hash) ->
                    HashResponse.newBuilder()
                        .setHeader(
                            responseHeaders.of(caller, KeyRange.ALL).at(page.currentRevision()))
                        .setHash(hash)
                        .build()));
  }

  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> client) {
    EtcdResponder.of(
        client,
        caller ->
            store.hash(
                caller,
                request.getRevision(),
                (page, hash) ->
                    HashKVResponse.newBuilder()
                        .setHeader(
                            responseHeaders.of(caller, KeyRange.ALL).at(page.currentRevision()))
                        .setHash(hash)
                        .setHashRevision(ResponseHeaders.toEtcd(page.storeRevision()))
                        .setCompactRevision(responseHeaders.compactedRevision(caller))
                        .build()));
  }

  @Override
  public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> client) {
    store.send(client);
  }

  @Override
  public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> client) {
    EtcdResponder.of(
        client,
        _ ->
            EtcdClusterService.change(
                    useCases.cluster(),
                    request.getTargetID(),
                    EtcdErrors.BAD_TRANSFEREE,
                    Cluster::transfer)
                .thenApply(
                    _ -> MoveLeaderResponse.newBuilder().setHeader(responseHeaders.now()).build()));
  }

  @Override
  public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> client) {
    EtcdResponder.of(
        client,
        _ -> {
          if (request.getAction() != DowngradeRequest.DowngradeAction.CANCEL) {
            throw downgradeError(request.getVersion());
          }
          return CompletableFuture.completedFuture(
              DowngradeResponse.newBuilder()
                  .setHeader(responseHeaders.now())
                  .setVersion(EtcdVersion.CLUSTER)
                  .build());
        });
  }

  private static EtcdException downgradeError(String target) {
    if (!target.matches("\\d+\\.\\d+(\\.\\d+([-+].*)?)?")) {
      return new EtcdException(EtcdErrors.MALFORMED_DOWNGRADE);
    }
    return (target + ".").startsWith(EtcdVersion.PREVIOUS + ".")
        ? EtcdErrors.unsupported("this is no etcd; docs/upgrades.md tells how to go back")
        : new EtcdException(EtcdErrors.INVALID_DOWNGRADE);
  }
}
