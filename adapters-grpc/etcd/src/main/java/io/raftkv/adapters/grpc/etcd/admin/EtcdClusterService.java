package io.raftkv.adapters.grpc.etcd.admin;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Registration;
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
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * etcd's Cluster service, on RaftKV's members. Clients use the members as their list of servers.
 */
public final class EtcdClusterService extends ClusterGrpc.ClusterImplBase {
  /** The name under which nodes advertise the address of this API. */
  public static final String API = "etcd";

  /** The names under which nodes advertise their URLs, with commas between them. */
  public static final String CLIENT_URLS = "etcd_urls";

  public static final String PEER_URLS = "peer_urls";

  /** The name under which a node advertises its name; empty if that is its id. */
  public static final String NAME = "etcd_name";

  private final ResponseHeaders responseHeaders;
  private final Cluster cluster;
  private final EtcdOptions.Behavior behavior;

  public EtcdClusterService(
      ResponseHeaders responseHeaders, Cluster cluster, EtcdOptions.Behavior behavior) {
    this.responseHeaders = responseHeaders;
    this.cluster = cluster;
    this.behavior = behavior;
  }

  /** Returns the members for the current call. */
  private EtcdMembers members() {
    return new EtcdMembers(cluster, CallContext.OVER_TLS.get());
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> client) {
    EtcdMembers members = members();
    EtcdResponder.of(
        client,
        _ ->
            members
                .list()
                .thenApply(
                    all ->
                        MemberListResponse.newBuilder()
                            .setHeader(responseHeaders.bare())
                            .addAllMembers(all)
                            .build()));
  }

  /**
   * Makes a change, which is chosen from the members before it, and responds with the members after
   * it.
   */
  private <R> void respond(
      StreamObserver<R> client,
      Function<List<Member>, CompletableFuture<ChangeReply>> change,
      Function<List<Member>, R> response) {
    EtcdMembers members = members();
    EtcdResponder.of(
        client,
        _ ->
            members
                .list()
                .thenCompose(change)
                .thenAccept(MemberErrors::requireDone)
                .thenCompose(_ -> members.list())
                .thenApply(response));
  }

  private static Member find(List<Member> members, long id, Status unknown) {
    return members.stream()
        .filter(member -> member.getID() == id)
        .findAny()
        .orElseThrow(() -> new EtcdException(unknown));
  }

  private static Member find(List<Member> members, long id) {
    return find(members, id, EtcdErrors.MEMBER_NOT_FOUND);
  }

  /**
   * Makes a change to the started member with this id.
   *
   * @param unknown the error if there is no such member
   */
  static CompletableFuture<Void> change(
      Cluster cluster,
      long memberId,
      Status unknown,
      BiFunction<Cluster, String, CompletableFuture<ChangeReply>> change) {
    return new EtcdMembers(cluster, false)
        .list()
        .thenApply(all -> all.stream().filter(member -> !member.getName().isEmpty()).toList())
        .thenCompose(
            started -> change.apply(cluster, nodeId(cluster, find(started, memberId, unknown))))
        .thenAccept(MemberErrors::requireDone);
  }

  /**
   * Returns the node id; empty before the member's start. After a discovery by DNS, it is not the
   * name.
   */
  private static String nodeId(Cluster cluster, Member member) {
    return member.getName().isEmpty()
        ? ""
        : cluster.lastReported().stream()
            .map(Cluster.Member::id)
            .filter(id -> cluster.numberOf(id) == member.getID())
            .findAny()
            .orElse(Cluster.nodeIdOf(member.getName()));
  }

  /** Refuses a change after which the quorum would depend on a new or unsteady member. */
  private void requireSteadyQuorum(int added, int removed) {
    List<String> voters = cluster.voters();
    String self = cluster.leadership().nodeId();
    long steady = voters.stream().filter(id -> id.equals(self) || cluster.isSteady(id)).count();
    if (behavior.isReconfigStrict()
        && voters.size() > 1
        && steady - removed <= (voters.size() + added - removed) / 2) {
      throw new EtcdException(MemberErrors.UNHEALTHY);
    }
  }

  private Registration registration(Member member, List<String> urls) {
    if (!Registration.areValid(urls)) {
      throw new EtcdException(MemberErrors.BAD_URLS);
    }
    return new Registration(member.getID(), nodeId(cluster, member), member.getIsLearner(), urls);
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> client) {
    Member added =
        Member.newBuilder()
            .setID(UUID.randomUUID().getMostSignificantBits())
            .addAllPeerURLs(request.getPeerURLsList())
            .setIsLearner(request.getIsLearner())
            .build();
    respond(
        client,
        before -> {
          Registration registration = registration(added, added.getPeerURLsList());
          if (before.stream()
              .anyMatch(
                  member -> !Collections.disjoint(member.getPeerURLsList(), registration.urls()))) {
            throw new EtcdException(MemberErrors.URL_EXISTS);
          }
          if (added.getIsLearner()
              && before.stream().filter(Member::getIsLearner).count() >= behavior.maxLearners()) {
            throw new EtcdException(MemberErrors.TOO_MANY_LEARNERS);
          }
          requireSteadyQuorum(1, 0);
          return cluster.register(registration);
        },
        after ->
            MemberAddResponse.newBuilder()
                .setHeader(responseHeaders.bare())
                .setMember(added)
                .addAllMembers(after)
                .build());
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> client) {
    respond(
        client,
        before -> {
          Member member = find(before, request.getID());
          // The removal of a dead member only helps the quorum.
          if (cluster.lastReported().stream()
              .anyMatch(
                  one ->
                      one.id().equals(nodeId(cluster, member)) && one.voter() && one.responds())) {
            requireSteadyQuorum(0, 1);
          }
          return member.getName().isEmpty()
              ? cluster.unregister(registration(member, member.getPeerURLsList()))
              : cluster.remove(nodeId(cluster, member));
        },
        // A node that has removed itself may never get the entry.
        after ->
            MemberRemoveResponse.newBuilder()
                .setHeader(responseHeaders.bare())
                .addAllMembers(
                    after.stream().filter(member -> member.getID() != request.getID()).toList())
                .build());
  }

  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> client) {
    respond(
        client,
        before ->
            cluster.register(
                registration(find(before, request.getID()), request.getPeerURLsList())),
        after ->
            MemberUpdateResponse.newBuilder()
                .setHeader(responseHeaders.bare())
                .addAllMembers(after)
                .build());
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> client) {
    respond(
        client,
        before -> {
          Member member = find(before, request.getID());
          if (!member.getIsLearner()) {
            throw new EtcdException(MemberErrors.NOT_LEARNER);
          }
          if (member.getName().isEmpty()) {
            throw new EtcdException(MemberErrors.LEARNER_NOT_READY);
          }
          return cluster.promote(nodeId(cluster, member));
        },
        after ->
            MemberPromoteResponse.newBuilder()
                .setHeader(responseHeaders.bare())
                .addAllMembers(after)
                .build());
  }
}
