package io.raftkv.adapters.grpc.call;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.problem.ClusterProblems;

/**
 * Helpers for changes of the cluster, shared by {@code raftkv.v1} and the legacy service. Methods
 * throw {@link CallException}.
 */
public final class ClusterCalls {
  /** The text for people who sent an invalid node id. */
  public static final String INVALID_NODE_ID =
      "a node's id is 1 to 64 letters, digits, dots, dashes or underscores";

  private ClusterCalls() {}

  public static String nodeId(String text) {
    if (!Cluster.isNodeId(text)) {
      throw CallException.invalid("invalid_request", INVALID_NODE_ID);
    }
    return text;
  }

  /** Returns the id of the node that an applied change was about. */
  public static String done(ChangeReply reply) {
    if (reply instanceof ChangeReply.Done(String nodeId)) {
      return nodeId;
    }
    throw new CallException(ClusterProblems.of(reply));
  }
}
