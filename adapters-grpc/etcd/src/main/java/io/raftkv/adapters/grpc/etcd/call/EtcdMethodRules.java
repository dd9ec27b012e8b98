package io.raftkv.adapters.grpc.etcd.call;

import io.raftkv.adapters.grpc.server.MethodTable;
import io.raftkv.domain.access.Action;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.WatchGrpc;
import java.util.Set;

/**
 * The action that each method of etcd's API requires. Methods that are missing here are refused.
 */
public final class EtcdMethodRules {

  /** Methods that read all keys which the caller sees, and nothing else. */
  private static final Set<String> COPYING =
      Set.of(
          MaintenanceGrpc.getSnapshotMethod().getFullMethodName(),
          MaintenanceGrpc.getHashMethod().getFullMethodName(),
          MaintenanceGrpc.getHashKVMethod().getFullMethodName());

  public static final MethodTable TABLE = table();

  private EtcdMethodRules() {}

  private static MethodTable table() {
    MethodTable.Builder table = new MethodTable.Builder(AuthGrpc.getAuthenticateMethod());
    keys(table);
    cluster(table);
    access(table);
    // These wait for others, or take longer with more data.
    table.longLived(
        LockGrpc.getLockMethod(),
        ElectionGrpc.getCampaignMethod(),
        KVGrpc.getRangeStreamMethod(),
        KVGrpc.getDeleteRangeMethod(),
        MaintenanceGrpc.getDefragmentMethod(),
        MaintenanceGrpc.getHashMethod(),
        MaintenanceGrpc.getHashKVMethod());
    table.vital(LeaseGrpc.getLeaseKeepAliveMethod());
    return table.build();
  }

  private static void keys(MethodTable.Builder table) {
    table.require(
        Action.READ_KEYS,
        KVGrpc.getRangeMethod(),
        KVGrpc.getTxnMethod(), // which may only read; the store authorizes its writes
        KVGrpc.getRangeStreamMethod(),
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseGrpc.getLeaseLeasesMethod(),
        ElectionGrpc.getLeaderMethod(),
        ElectionGrpc.getObserveMethod());
    table.require(
        Action.WRITE_KEYS,
        KVGrpc.getPutMethod(),
        KVGrpc.getDeleteRangeMethod(),
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrpc.getLeaseRevokeMethod(),
        LockGrpc.getLockMethod(),
        LockGrpc.getUnlockMethod(),
        ElectionGrpc.getCampaignMethod(),
        ElectionGrpc.getProclaimMethod(),
        ElectionGrpc.getResignMethod());
    table.requireAtEachMessage(Action.READ_KEYS, WatchGrpc.getWatchMethod());
    table.requireAtEachMessage(Action.WRITE_KEYS, LeaseGrpc.getLeaseKeepAliveMethod());
    table.require(Action.COMPACT, KVGrpc.getCompactMethod());
  }

  private static void cluster(MethodTable.Builder table) {
    table.require(
        Action.READ_STATUS,
        MaintenanceGrpc.getStatusMethod(),
        MaintenanceGrpc.getAlarmMethod(),
        ClusterGrpc.getMemberListMethod());
    table.require(
        Action.MANAGE_CLUSTER,
        MaintenanceGrpc.getMoveLeaderMethod(),
        MaintenanceGrpc.getDowngradeMethod(),
        ClusterGrpc.getMemberAddMethod(),
        ClusterGrpc.getMemberRemoveMethod(),
        ClusterGrpc.getMemberUpdateMethod(),
        ClusterGrpc.getMemberPromoteMethod());
    table.require(
        Action.COPY_STATE,
        MaintenanceGrpc.getSnapshotMethod(),
        MaintenanceGrpc.getDefragmentMethod(),
        MaintenanceGrpc.getHashMethod(),
        MaintenanceGrpc.getHashKVMethod());
  }

  private static void access(MethodTable.Builder table) {
    table.require(
        Action.MANAGE_ACCESS,
        AuthGrpc.getAuthEnableMethod(),
        AuthGrpc.getAuthDisableMethod(),
        AuthGrpc.getUserAddMethod(),
        AuthGrpc.getUserListMethod(),
        AuthGrpc.getUserDeleteMethod(),
        AuthGrpc.getUserChangePasswordMethod(),
        AuthGrpc.getUserGrantRoleMethod(),
        AuthGrpc.getUserRevokeRoleMethod(),
        AuthGrpc.getRoleAddMethod(),
        AuthGrpc.getRoleListMethod(),
        AuthGrpc.getRoleDeleteMethod(),
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthGrpc.getRoleRevokePermissionMethod());
    // Users may read their own account and their roles.
    table.require(Action.OWN_ACCOUNT, AuthGrpc.getUserGetMethod(), AuthGrpc.getRoleGetMethod());
  }

  /** Returns whether the method is for callers without credentials. */
  public static boolean isOpen(String fullMethod) {
    return TABLE.isOpen(fullMethod)
        || AuthGrpc.getAuthStatusMethod().getFullMethodName().equals(fullMethod);
  }

  /** Returns whether the method copies or hashes the keys that the caller sees. */
  static boolean isCopying(String fullMethod) {
    return COPYING.contains(fullMethod);
  }
}
