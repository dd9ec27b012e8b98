package io.raftkv.adapters.grpc.etcd.parity;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.WatchGrpc;
import java.util.Objects;

/**
 * The methods that are compared, with their paths for JSON and their shares of the random requests.
 */
@SuppressWarnings("ImmutableEnumChecker") // descriptors do not change
enum Rpc {
  RANGE(KVGrpc.getRangeMethod(), "kv/range", 14),
  RANGE_STREAM(KVGrpc.getRangeStreamMethod(), "", 3),
  PUT(KVGrpc.getPutMethod(), "kv/put", 16),
  DELETE(KVGrpc.getDeleteRangeMethod(), "kv/deleterange", 3),
  TXN(KVGrpc.getTxnMethod(), "kv/txn", 24),
  COMPACT(KVGrpc.getCompactMethod(), "kv/compaction", 2),
  GRANT(LeaseGrpc.getLeaseGrantMethod(), "lease/grant", 4),
  REVOKE(LeaseGrpc.getLeaseRevokeMethod(), "lease/revoke", 1),
  KEEP_ALIVE(LeaseGrpc.getLeaseKeepAliveMethod(), "lease/keepalive", 1),
  TIME_TO_LIVE(LeaseGrpc.getLeaseTimeToLiveMethod(), "lease/timetolive", 2),
  LEASES(LeaseGrpc.getLeaseLeasesMethod(), "lease/leases", 1),
  LOCK(LockGrpc.getLockMethod(), "lock/lock", 2),
  UNLOCK(LockGrpc.getUnlockMethod(), "lock/unlock", 1),
  CAMPAIGN(ElectionGrpc.getCampaignMethod(), "election/campaign", 2),
  PROCLAIM(ElectionGrpc.getProclaimMethod(), "election/proclaim", 1),
  LEADER(ElectionGrpc.getLeaderMethod(), "election/leader", 1),
  RESIGN(ElectionGrpc.getResignMethod(), "election/resign", 1),
  STATUS(MaintenanceGrpc.getStatusMethod(), "maintenance/status", 1),
  ALARM(MaintenanceGrpc.getAlarmMethod(), "maintenance/alarm", 1),
  HASH(MaintenanceGrpc.getHashKVMethod(), "maintenance/hashkv", 1),
  MOVE_LEADER(MaintenanceGrpc.getMoveLeaderMethod(), "maintenance/transfer-leadership", 0),
  DOWNGRADE(MaintenanceGrpc.getDowngradeMethod(), "maintenance/downgrade", 0),
  MEMBER_REMOVE(ClusterGrpc.getMemberRemoveMethod(), "cluster/member/remove", 0),
  MEMBER_UPDATE(ClusterGrpc.getMemberUpdateMethod(), "cluster/member/update", 0),
  MEMBER_PROMOTE(ClusterGrpc.getMemberPromoteMethod(), "cluster/member/promote", 0),
  AUTH_STATUS(AuthGrpc.getAuthStatusMethod(), "auth/status", 1),
  AUTH_ENABLE(AuthGrpc.getAuthEnableMethod(), "auth/enable", 0),
  AUTH_DISABLE(AuthGrpc.getAuthDisableMethod(), "auth/disable", 0),
  LOGIN(AuthGrpc.getAuthenticateMethod(), "auth/authenticate", 1),
  USER_ADD(AuthGrpc.getUserAddMethod(), "auth/user/add", 2),
  USER_GET(AuthGrpc.getUserGetMethod(), "auth/user/get", 1),
  USER_LIST(AuthGrpc.getUserListMethod(), "auth/user/list", 1),
  USER_DELETE(AuthGrpc.getUserDeleteMethod(), "auth/user/delete", 1),
  USER_PASSWORD(AuthGrpc.getUserChangePasswordMethod(), "auth/user/changepw", 1),
  USER_GRANT(AuthGrpc.getUserGrantRoleMethod(), "auth/user/grant", 2),
  USER_REVOKE(AuthGrpc.getUserRevokeRoleMethod(), "auth/user/revoke", 1),
  ROLE_ADD(AuthGrpc.getRoleAddMethod(), "auth/role/add", 2),
  ROLE_GET(AuthGrpc.getRoleGetMethod(), "auth/role/get", 1),
  ROLE_LIST(AuthGrpc.getRoleListMethod(), "auth/role/list", 1),
  ROLE_DELETE(AuthGrpc.getRoleDeleteMethod(), "auth/role/delete", 1),
  ROLE_GRANT(AuthGrpc.getRoleGrantPermissionMethod(), "auth/role/grant", 3),
  ROLE_REVOKE(AuthGrpc.getRoleRevokePermissionMethod(), "auth/role/revoke", 1),
  WATCH(WatchGrpc.getWatchMethod(), "watch", 0);

  final MethodDescriptor<Message, Message> method;
  final String path; // empty if only gRPC has the method
  final int weight;

  @SuppressWarnings("unchecked") // requests are made from the method's prototype
  Rpc(MethodDescriptor<?, ?> method, String path, int weight) {
    this.method = (MethodDescriptor<Message, Message>) method;
    this.path = path;
    this.weight = weight;
  }

  Message.Builder newRequest() {
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
    return Objects.requireNonNull(marshaller.getMessagePrototype()).newBuilderForType();
  }
}
