package io.raftkv.adapters.grpc.etcd;

import io.grpc.MethodDescriptor;
import io.raftkv.domain.access.Action;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.WatchGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The action that each method needs. Methods that are missing here are refused. */
final class EtcdMethodRules {
  /** The method by which clients get credentials. */
  private static final Set<String> OPEN =
      Set.of(AuthGrpc.getAuthenticateMethod().getFullMethodName());

  /** Methods that wait for others, or take longer with more data. */
  private static final Set<String> LASTING =
      Set.of(
          LockGrpc.getLockMethod().getFullMethodName(),
          ElectionGrpc.getCampaignMethod().getFullMethodName(),
          KVGrpc.getRangeStreamMethod().getFullMethodName(),
          KVGrpc.getDeleteRangeMethod().getFullMethodName(),
          MaintenanceGrpc.getDefragmentMethod().getFullMethodName(),
          MaintenanceGrpc.getHashMethod().getFullMethodName(),
          MaintenanceGrpc.getHashKVMethod().getFullMethodName());

  /** Methods that read all keys which the caller sees, and nothing else. */
  private static final Set<String> COPYING =
      Set.of(
          MaintenanceGrpc.getSnapshotMethod().getFullMethodName(),
          MaintenanceGrpc.getHashMethod().getFullMethodName(),
          MaintenanceGrpc.getHashKVMethod().getFullMethodName());

  private static final Map<String, Action> ACTIONS = actions();

  private EtcdMethodRules() {}

  private static Map<String, Action> actions() {
    Map<String, Action> actions = new HashMap<>();
    keys(actions);
    cluster(actions);
    access(actions);
    return Map.copyOf(actions);
  }

  private static void keys(Map<String, Action> actions) {
    put(
        actions,
        Action.READ_KEYS,
        KVGrpc.getRangeMethod(),
        KVGrpc.getTxnMethod(), // which may only read; the store judges its writes
        KVGrpc.getRangeStreamMethod(),
        WatchGrpc.getWatchMethod(),
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseGrpc.getLeaseLeasesMethod(),
        ElectionGrpc.getLeaderMethod(),
        ElectionGrpc.getObserveMethod());
    put(
        actions,
        Action.WRITE_KEYS,
        KVGrpc.getPutMethod(),
        KVGrpc.getDeleteRangeMethod(),
        LeaseGrpc.getLeaseGrantMethod(),
        LeaseGrpc.getLeaseRevokeMethod(),
        LeaseGrpc.getLeaseKeepAliveMethod(),
        LockGrpc.getLockMethod(),
        LockGrpc.getUnlockMethod(),
        ElectionGrpc.getCampaignMethod(),
        ElectionGrpc.getProclaimMethod(),
        ElectionGrpc.getResignMethod());
    put(actions, Action.COMPACT, KVGrpc.getCompactMethod());
  }

  private static void cluster(Map<String, Action> actions) {
    put(
        actions,
        Action.READ_STATUS,
        MaintenanceGrpc.getStatusMethod(),
        MaintenanceGrpc.getAlarmMethod(),
        ClusterGrpc.getMemberListMethod());
    put(
        actions,
        Action.MANAGE_CLUSTER,
        MaintenanceGrpc.getMoveLeaderMethod(),
        MaintenanceGrpc.getDowngradeMethod(),
        ClusterGrpc.getMemberAddMethod(),
        ClusterGrpc.getMemberRemoveMethod(),
        ClusterGrpc.getMemberUpdateMethod(),
        ClusterGrpc.getMemberPromoteMethod());
    put(
        actions,
        Action.COPY_STATE,
        MaintenanceGrpc.getSnapshotMethod(),
        MaintenanceGrpc.getDefragmentMethod(),
        MaintenanceGrpc.getHashMethod(),
        MaintenanceGrpc.getHashKVMethod());
  }

  private static void access(Map<String, Action> actions) {
    put(
        actions,
        Action.MANAGE_ACCESS,
        AuthGrpc.getAuthEnableMethod(),
        AuthGrpc.getAuthStatusMethod(),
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
    // Users may look at themselves and at their roles.
    put(actions, Action.OWN_ACCOUNT, AuthGrpc.getUserGetMethod(), AuthGrpc.getRoleGetMethod());
  }

  private static void put(
      Map<String, Action> actions, Action action, MethodDescriptor<?, ?>... methods) {
    for (MethodDescriptor<?, ?> method : methods) {
      actions.put(method.getFullMethodName(), action);
    }
  }

  /** Returns whether the method is for callers without credentials. */
  static boolean isOpen(String fullMethod) {
    return OPEN.contains(fullMethod);
  }

  /** Returns whether the method's calls may take long without being slow. */
  static boolean isLasting(String fullMethod) {
    return LASTING.contains(fullMethod);
  }

  /** Returns whether the method copies or hashes the keys that the caller sees. */
  static boolean isCopying(String fullMethod) {
    return COPYING.contains(fullMethod);
  }

  /** Returns the action of a method, or null if the method is unknown. */
  static @Nullable Action action(String fullMethod) {
    return ACTIONS.get(fullMethod);
  }
}
