package io.raftkv.adapters.grpc;

import io.grpc.MethodDescriptor;
import io.raftkv.domain.access.Action;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.LeaderElectionGrpc;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LockGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The action that each method needs. Methods that are missing here are refused. */
final class MethodRules {
  private static final Set<String> PUBLIC_SERVICES =
      Set.of(
          "grpc.health.v1.Health",
          "grpc.reflection.v1.ServerReflection",
          "grpc.reflection.v1alpha.ServerReflection");

  /** Methods that copy the whole state, delete many keys, or wait for other clients. */
  private static final Set<String> LASTING =
      Set.of(
          ClusterGrpc.getAddMemberMethod().getFullMethodName(),
          ClusterGrpc.getTakeSnapshotMethod().getFullMethodName(),
          KVGrpc.getDeleteRangeMethod().getFullMethodName(),
          LockGrpc.getLockMethod().getFullMethodName(),
          LeaderElectionGrpc.getCampaignMethod().getFullMethodName(),
          LeaderElectionGrpc.getGetLeaderMethod().getFullMethodName());

  /** Methods with many messages, whose handlers check the caller again at each message. */
  private static final Set<String> CONVERSATIONS =
      Set.of(LeaseGrpc.getKeepAliveMethod().getFullMethodName());

  private static final Map<String, Action> ACTIONS = actions();

  private MethodRules() {}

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
    put(
        actions,
        Action.WRITE_KEYS,
        KVStoreGrpc.getPutMethod(),
        KVStoreGrpc.getDeleteMethod(),
        KVStoreGrpc.getCompareAndSwapMethod(),
        KVStoreGrpc.getSetTTLMethod(),
        KVGrpc.getPutMethod(),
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
    CONVERSATIONS.forEach(method -> actions.put(method, Action.WRITE_KEYS));
    put(actions, Action.COMPACT, KVGrpc.getCompactMethod());
  }

  private static void cluster(Map<String, Action> actions) {
    put(
        actions,
        Action.READ_STATUS,
        KVStoreGrpc.getGetStatsMethod(),
        KVStoreGrpc.getGetLeaderMethod(),
        KVStoreGrpc.getGetLeadershipInfoMethod(),
        KVStoreGrpc.getGetElectionHistoryMethod(),
        ClusterGrpc.getStatusMethod(),
        ClusterGrpc.getListMembersMethod(),
        ClusterGrpc.getListElectionsMethod());
    put(
        actions,
        Action.MANAGE_CLUSTER,
        KVStoreGrpc.getStepdownMethod(),
        KVStoreGrpc.getTransferLeadershipMethod(),
        ClusterGrpc.getAddMemberMethod(),
        ClusterGrpc.getRemoveMemberMethod(),
        ClusterGrpc.getTransferLeadershipMethod());
    put(actions, Action.COPY_STATE, ClusterGrpc.getTakeSnapshotMethod());
  }

  private static void access(Map<String, Action> actions) {
    put(
        actions,
        Action.OWN_ACCOUNT,
        AccessGrpc.getRefreshTokenMethod(),
        AccessGrpc.getLogoutMethod(),
        AccessGrpc.getGetSelfMethod(),
        AccessGrpc.getChangePasswordMethod(),
        AccessGrpc.getListApiKeysMethod(),
        AccessGrpc.getGetApiKeyMethod(),
        AccessGrpc.getAddApiKeyMethod(),
        AccessGrpc.getRemoveApiKeyMethod());
    put(
        actions,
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

  private static void put(
      Map<String, Action> actions, Action action, MethodDescriptor<?, ?>... methods) {
    for (MethodDescriptor<?, ?> method : methods) {
      if (!method.getType().clientSendsOneMessage()) {
        throw new IllegalArgumentException(
            method + ": a caller is judged once its one message is there, not at each of many");
      }
      actions.put(method.getFullMethodName(), action);
    }
  }

  /** Returns whether the service is open to everybody, as health and reflection are. */
  static boolean isPublic(@Nullable String service) {
    return service != null && PUBLIC_SERVICES.contains(service);
  }

  /** Returns whether the method is for callers without credentials. */
  static boolean needsNoCredentials(String fullMethod) {
    return fullMethod.equals(AccessGrpc.getLoginMethod().getFullMethodName());
  }

  /** Returns whether the method's handler checks the caller itself, at each message. */
  static boolean isConversation(String fullMethod) {
    return CONVERSATIONS.contains(fullMethod);
  }

  /** Returns whether the method's calls may take long without being slow. */
  static boolean isLasting(String fullMethod) {
    return LASTING.contains(fullMethod);
  }

  /** Returns the action of a method, or null if the method is unknown. */
  static @Nullable Action action(String fullMethod) {
    return ACTIONS.get(fullMethod);
  }
}
