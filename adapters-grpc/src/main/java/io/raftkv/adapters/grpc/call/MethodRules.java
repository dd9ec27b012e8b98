package io.raftkv.adapters.grpc.call;

import io.raftkv.adapters.grpc.server.MethodTable;
import io.raftkv.domain.access.Action;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.LeaderElectionGrpc;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LockGrpc;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The action that each method on the gRPC port requires. Methods that are missing here are refused.
 */
public final class MethodRules {
  private static final Set<String> PUBLIC_SERVICES =
      Set.of(
          "grpc.health.v1.Health",
          "grpc.reflection.v1.ServerReflection",
          "grpc.reflection.v1alpha.ServerReflection");

  public static final MethodTable TABLE = table();

  private MethodRules() {}

  private static MethodTable table() {
    MethodTable.Builder table = new MethodTable.Builder(AccessGrpc.getLoginMethod());
    keys(table);
    cluster(table);
    access(table);
    // These copy the whole state, delete many keys, or wait for other clients.
    table.longLived(
        ClusterGrpc.getAddMemberMethod(),
        ClusterGrpc.getTakeSnapshotMethod(),
        KVGrpc.getDeleteRangeMethod(),
        LockGrpc.getLockMethod(),
        LeaderElectionGrpc.getCampaignMethod(),
        LeaderElectionGrpc.getGetLeaderMethod());
    table.vital(LeaseGrpc.getRenewMethod(), LeaseGrpc.getKeepAliveMethod());
    table.carriers(KVGrpc.getPutEachMethod(), KVGrpc.getMultiplexMethod());
    return table.build();
  }

  private static void keys(MethodTable.Builder table) {
    table.require(
        Action.READ_KEYS,
        KVStoreGrpc.getGetMethod(),
        KVStoreGrpc.getListMethod(),
        KVStoreGrpc.getGetWithVersionMethod(),
        KVStoreGrpc.getGetTTLMethod(),
        KVStoreGrpc.getWatchMethod(),
        KVGrpc.getGetMethod(),
        KVGrpc.getRangeMethod(),
        KVGrpc.getGetRoutesMethod(),
        KVGrpc.getWatchMethod(),
        LeaseGrpc.getGetMethod(),
        LeaseGrpc.getListMethod(),
        LockGrpc.getGetQueueMethod(),
        LeaderElectionGrpc.getGetLeaderMethod(),
        LeaderElectionGrpc.getObserveMethod());
    table.require(
        Action.WRITE_KEYS,
        KVStoreGrpc.getPutMethod(),
        KVStoreGrpc.getDeleteMethod(),
        KVStoreGrpc.getCompareAndSwapMethod(),
        KVStoreGrpc.getSetTTLMethod(),
        KVGrpc.getBeginChangeMethod(),
        KVGrpc.getPutMethod(),
        KVGrpc.getPutEachMethod(),
        KVGrpc.getDeleteMethod(),
        KVGrpc.getDeleteRangeMethod(),
        KVGrpc.getSetTtlMethod(),
        KVGrpc.getTxnMethod(),
        KVGrpc.getOrderedTxnMethod(),
        LeaseGrpc.getGrantMethod(),
        LeaseGrpc.getRenewMethod(),
        LeaseGrpc.getRevokeMethod(),
        LockGrpc.getLockMethod(),
        LockGrpc.getUnlockMethod(),
        LeaderElectionGrpc.getCampaignMethod(),
        LeaderElectionGrpc.getProclaimMethod(),
        LeaderElectionGrpc.getResignMethod());
    table.requireAtEachMessage(Action.WRITE_KEYS, LeaseGrpc.getKeepAliveMethod());
    table.requireAtEachMessage(Action.READ_KEYS, KVGrpc.getMultiplexMethod());
    table.require(Action.COMPACT, KVGrpc.getCompactMethod());
  }

  private static void cluster(MethodTable.Builder table) {
    table.require(
        Action.READ_STATUS,
        KVStoreGrpc.getGetStatsMethod(),
        KVStoreGrpc.getGetLeaderMethod(),
        KVStoreGrpc.getGetLeadershipInfoMethod(),
        KVStoreGrpc.getGetElectionHistoryMethod(),
        ClusterGrpc.getStatusMethod(),
        ClusterGrpc.getListMembersMethod(),
        ClusterGrpc.getListElectionsMethod());
    table.require(
        Action.MANAGE_CLUSTER,
        KVStoreGrpc.getStepdownMethod(),
        KVStoreGrpc.getTransferLeadershipMethod(),
        ClusterGrpc.getAddMemberMethod(),
        ClusterGrpc.getPromoteMemberMethod(),
        ClusterGrpc.getRemoveMemberMethod(),
        ClusterGrpc.getTransferLeadershipMethod());
    table.require(Action.COPY_STATE, ClusterGrpc.getTakeSnapshotMethod());
  }

  private static void access(MethodTable.Builder table) {
    table.require(
        Action.OWN_ACCOUNT,
        AccessGrpc.getRefreshTokenMethod(),
        AccessGrpc.getLogoutMethod(),
        AccessGrpc.getGetSelfMethod(),
        AccessGrpc.getChangePasswordMethod(),
        AccessGrpc.getListApiKeysMethod(),
        AccessGrpc.getGetApiKeyMethod(),
        AccessGrpc.getAddApiKeyMethod(),
        AccessGrpc.getRemoveApiKeyMethod());
    table.require(
        Action.MANAGE_ACCESS,
        AccessGrpc.getListUsersMethod(),
        AccessGrpc.getGetUserMethod(),
        AccessGrpc.getAddUserMethod(),
        AccessGrpc.getRemoveUserMethod(),
        AccessGrpc.getSetUserRoleMethod(),
        AccessGrpc.getSetUserScopesMethod(),
        AccessGrpc.getSetUserDisabledMethod(),
        AccessGrpc.getSetUserPasswordMethod());
  }

  /** Returns whether the service is open to everybody, as health and reflection are. */
  static boolean isPublic(@Nullable String service) {
    return service != null && PUBLIC_SERVICES.contains(service);
  }
}
