package io.raftkv.adapters.grpc.etcd.admin;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.problem.ClusterProblems;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.Member;
import io.raftkv.protocol.etcd.MemberAddRequest;
import io.raftkv.protocol.etcd.MemberAddResponse;
import io.raftkv.protocol.etcd.MemberListRequest;
import io.raftkv.protocol.etcd.MemberListResponse;
import io.raftkv.protocol.etcd.MemberPromoteRequest;
import io.raftkv.protocol.etcd.MemberPromoteResponse;
import io.raftkv.protocol.etcd.MemberRemoveRequest;
import io.raftkv.protocol.etcd.MemberRemoveResponse;
import io.raftkv.protocol.etcd.MemberUpdateRequest;
import io.raftkv.protocol.etcd.MemberUpdateResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * etcd's Cluster service, on RaftKV's members. Clients use the members as their list of servers.
 */
public final class EtcdClusterService extends ClusterGrpc.ClusterImplBase {
  /** The name under which nodes advertise the address of this API. */
  public static final String API = "etcd";

  private final ResponseHeaders responseHeaders;
  private final Cluster cluster;

  public EtcdClusterService(ResponseHeaders responseHeaders, Cluster cluster) {
    this.responseHeaders = responseHeaders;
    this.cluster = cluster;
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> client) {
    String scheme = scheme();
    EtcdResponder.of(
        client,
        _ ->
            members(scheme)
                .thenApply(
                    members ->
                        MemberListResponse.newBuilder()
                            .setHeader(responseHeaders.bare())
                            .addAllMembers(members)
                            .build()));
  }

  private static String scheme() {
    return CallContext.OVER_TLS.get() ? "https" : "http";
  }

  private CompletableFuture<List<Member>> members(String scheme) {
    return cluster
        .members()
        .thenApply(
            members -> {
              List<Member> shown = new ArrayList<>();
              members.forEach(member -> shown.add(shown(member, scheme)));
              return shown;
            });
  }

  private static Member shown(Cluster.Member member, String scheme) {
    Member.Builder shown =
        Member.newBuilder()
            .setID(ResponseHeaders.id(member.id()))
            .setName(member.id())
            .setIsLearner(!member.voter());
    String own = member.addresses().get(API);
    if (own != null) {
      shown.addClientURLs(scheme + "://" + own);
    }
    if (!member.address().isEmpty()) {
      shown.addPeerURLs(scheme + "://" + member.address());
    } else if (own != null) { // a node that runs alone has no other address
      shown.addPeerURLs(scheme + "://" + own);
    }
    return shown.build();
  }

  /**
   * Makes a change to the member with this id, whose name is not known yet.
   *
   * @param unknown the error if there is no such member
   */
  static CompletableFuture<Void> change(
      Cluster cluster,
      long memberId,
      Status unknown,
      BiFunction<Cluster, String, CompletableFuture<ChangeReply>> change) {
    return cluster
        .members()
        .thenCompose(
            members ->
                members.stream()
                    .filter(member -> ResponseHeaders.id(member.id()) == memberId)
                    .findAny()
                    .map(member -> change.apply(cluster, member.id()))
                    .orElseThrow(() -> new EtcdException(unknown)))
        .thenAccept(
            reply -> {
              if (!(reply instanceof ChangeReply.Done)) {
                throw new EtcdException(EtcdErrors.of(ClusterProblems.of(reply)));
              }
            });
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> client) {
    String scheme = scheme();
    EtcdResponder.of(
        client,
        _ ->
            change(cluster, request.getID(), EtcdErrors.MEMBER_NOT_FOUND, Cluster::remove)
                .thenCompose(_ -> members(scheme))
                .thenApply(
                    members ->
                        MemberRemoveResponse.newBuilder()
                            .setHeader(responseHeaders.bare())
                            .addAllMembers(members)
                            .build()));
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> client) {
    refuse(client, "a new node joins by itself: start it with raft.join_addr");
  }

  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> client) {
    refuse(client, "a node tells its new address by itself: restart it with raft.raft_addr");
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> client) {
    refuse(client, "there are no learners: each member votes");
  }

  /** Refuses a change that RaftKV does not support, once the caller is authorized. */
  static <R> void refuse(StreamObserver<R> client, String reason) {
    EtcdResponder.of(
        client,
        _ -> {
          throw EtcdErrors.unsupported(reason);
        });
  }
}
