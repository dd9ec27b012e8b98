package io.raftkv.adapters.grpc.etcd.admin;

import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.problem.ClusterProblems;
import io.raftkv.application.problem.Problem;

/** The errors of changes to the members, which clients of etcd recognize by their exact texts. */
final class MemberErrors {
  static final Status BAD_URLS =
      Status.INVALID_ARGUMENT.withDescription("etcdserver: given member URLs are invalid");
  static final Status URL_EXISTS = refusal("Peer URLs already exists");
  static final Status TOO_MANY_LEARNERS = refusal("too many learner members in cluster");
  static final Status NOT_LEARNER = refusal("can only promote a learner member");
  static final Status LEARNER_NOT_READY =
      refusal("can only promote a learner member which is in sync with leader");
  private static final Status NOT_ENOUGH_STARTED =
      refusal("re-configuration failed due to not enough started members");
  static final Status UNHEALTHY =
      Status.UNAVAILABLE.withDescription("etcdserver: unhealthy cluster");

  private MemberErrors() {}

  private static Status refusal(String text) {
    return Status.FAILED_PRECONDITION.withDescription("etcdserver: " + text);
  }

  static void requireDone(ChangeReply reply) {
    if (reply instanceof ChangeReply.Done) {
      return;
    }
    Problem problem = ClusterProblems.of(reply);
    throw new EtcdException(
        switch (problem.code()) {
          case "not_a_member" -> EtcdErrors.MEMBER_NOT_FOUND;
          case "address_taken" -> URL_EXISTS;
          case "not_a_learner" -> NOT_LEARNER;
          case "learner_not_ready" -> LEARNER_NOT_READY;
          case "is_learner" -> EtcdErrors.BAD_TRANSFEREE;
          case "last_member", "too_many_pending" -> NOT_ENOUGH_STARTED;
          case "would_lose_quorum", "change_in_progress" -> UNHEALTHY;
          case "no_leader" -> EtcdErrors.NO_LEADER;
          default -> EtcdErrors.of(problem);
        });
  }
}
