package io.raftkv.adapters.grpc.etcd.gateway;

import io.grpc.MethodDescriptor;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.WatchGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The paths of etcd's JSON gateway, and their gRPC methods. */
final class JsonRoutes {
  private static final Map<String, MethodDescriptor<?, ?>> ROUTES = routes();
  private static final List<String> PREFIXES = List.of("/v3/", "/v3beta/");

  private JsonRoutes() {}

  private static Map<String, MethodDescriptor<?, ?>> routes() {
    Map<String, MethodDescriptor<?, ?>> routes = new HashMap<>();
    routes.put("kv/range", KVGrpc.getRangeMethod());
    routes.put("kv/put", KVGrpc.getPutMethod());
    routes.put("kv/deleterange", KVGrpc.getDeleteRangeMethod());
    routes.put("kv/txn", KVGrpc.getTxnMethod());
    routes.put("kv/compaction", KVGrpc.getCompactMethod());
    routes.put("watch", WatchGrpc.getWatchMethod());
    routes.put("lease/grant", LeaseGrpc.getLeaseGrantMethod());
    routes.put("lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod());
    for (String prefix : new String[] {"lease/", "kv/lease/"}) { // both are in use
      routes.put(prefix + "revoke", LeaseGrpc.getLeaseRevokeMethod());
      routes.put(prefix + "timetolive", LeaseGrpc.getLeaseTimeToLiveMethod());
      routes.put(prefix + "leases", LeaseGrpc.getLeaseLeasesMethod());
    }
    routes.put("cluster/member/add", ClusterGrpc.getMemberAddMethod());
    routes.put("cluster/member/remove", ClusterGrpc.getMemberRemoveMethod());
    routes.put("cluster/member/update", ClusterGrpc.getMemberUpdateMethod());
    routes.put("cluster/member/list", ClusterGrpc.getMemberListMethod());
    routes.put("cluster/member/promote", ClusterGrpc.getMemberPromoteMethod());
    routes.put("maintenance/alarm", MaintenanceGrpc.getAlarmMethod());
    routes.put("maintenance/status", MaintenanceGrpc.getStatusMethod());
    routes.put("maintenance/defragment", MaintenanceGrpc.getDefragmentMethod());
    routes.put("maintenance/hash", MaintenanceGrpc.getHashKVMethod());
    routes.put("maintenance/hashkv", MaintenanceGrpc.getHashKVMethod());
    routes.put("maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod());
    routes.put("maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod());
    routes.put("maintenance/downgrade", MaintenanceGrpc.getDowngradeMethod());
    routes.put("lock/lock", LockGrpc.getLockMethod());
    routes.put("lock/unlock", LockGrpc.getUnlockMethod());
    routes.put("election/campaign", ElectionGrpc.getCampaignMethod());
    routes.put("election/proclaim", ElectionGrpc.getProclaimMethod());
    routes.put("election/leader", ElectionGrpc.getLeaderMethod());
    routes.put("election/observe", ElectionGrpc.getObserveMethod());
    routes.put("election/resign", ElectionGrpc.getResignMethod());
    auth(routes);
    return Map.copyOf(routes);
  }

  private static void auth(Map<String, MethodDescriptor<?, ?>> routes) {
    routes.put("auth/enable", AuthGrpc.getAuthEnableMethod());
    routes.put("auth/disable", AuthGrpc.getAuthDisableMethod());
    routes.put("auth/status", AuthGrpc.getAuthStatusMethod());
    routes.put("auth/authenticate", AuthGrpc.getAuthenticateMethod());
    routes.put("auth/user/add", AuthGrpc.getUserAddMethod());
    routes.put("auth/user/get", AuthGrpc.getUserGetMethod());
    routes.put("auth/user/list", AuthGrpc.getUserListMethod());
    routes.put("auth/user/delete", AuthGrpc.getUserDeleteMethod());
    routes.put("auth/user/changepw", AuthGrpc.getUserChangePasswordMethod());
    routes.put("auth/user/grant", AuthGrpc.getUserGrantRoleMethod());
    routes.put("auth/user/revoke", AuthGrpc.getUserRevokeRoleMethod());
    routes.put("auth/role/add", AuthGrpc.getRoleAddMethod());
    routes.put("auth/role/get", AuthGrpc.getRoleGetMethod());
    routes.put("auth/role/list", AuthGrpc.getRoleListMethod());
    routes.put("auth/role/delete", AuthGrpc.getRoleDeleteMethod());
    routes.put("auth/role/grant", AuthGrpc.getRoleGrantPermissionMethod());
    routes.put("auth/role/revoke", AuthGrpc.getRoleRevokePermissionMethod());
  }

  /** Returns the method for a path; null if there is none. */
  static @Nullable MethodDescriptor<?, ?> method(String path) {
    for (String prefix : PREFIXES) {
      if (path.startsWith(prefix)) {
        return ROUTES.get(path.substring(prefix.length()));
      }
    }
    return null;
  }
}
