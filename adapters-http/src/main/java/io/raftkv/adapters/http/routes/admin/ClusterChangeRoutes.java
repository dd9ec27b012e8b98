package io.raftkv.adapters.http.routes.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.AuthHandler;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.problem.ClusterProblems;
import io.raftkv.application.syntax.PeerAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Routes below {@code /cluster} that change the cluster, for operators and joining nodes. */
public record ClusterChangeRoutes(Cluster cluster) {
  private static final String NODE_ID = "node_id";
  private static final String ADDRESS = "addr";
  private static final String HTTP_ADDRESS = "http_addr";
  private static final String GRPC_ADDRESS = "grpc_addr";
  private static final String LEARNER = "learner";
  private static final String TARGET = "target_node_id";

  private static final Set<String> JOIN_FIELDS =
      Set.of(NODE_ID, ADDRESS, HTTP_ADDRESS, GRPC_ADDRESS, LEARNER);
  private static final Set<String> MEMBER_FIELDS = Set.of(NODE_ID);
  private static final Set<String> TRANSFER_FIELDS = Set.of(TARGET);

  public void join(HttpCall call) {
    KeyDetailRoutes.parseBody(
        call,
        body -> {
          JoinRequest newcomer = newcomer(body);
          AuthHandler.checkProof(call, newcomer);
          changed(
              call,
              cluster.join(newcomer),
              nodeId ->
                  json -> {
                    json.writeStringField("message", "node added successfully");
                    json.writeStringField(NODE_ID, nodeId);
                    json.writeStringField(ADDRESS, newcomer.address());
                  });
        });
  }

  /**
   * Reads the node that wants to join. Its addresses for clients are accepted but not used, since
   * nodes tell each other these addresses.
   */
  private static JoinRequest newcomer(JsonNode body) {
    RequestParser.refuseUnknown(body, JOIN_FIELDS);
    String nodeId = nodeId(body, NODE_ID);
    String address = RequestParser.text(body, ADDRESS);
    if (address == null || !PeerAddress.isValid(address)) {
      throw RequestException.badRequest(
          "invalid_request",
          ADDRESS
              + (address == null ? " is missing; it is" : " must be")
              + " the host:port at which the other nodes reach this one, such as node2:7000");
    }
    var _ = RequestParser.text(body, HTTP_ADDRESS);
    var _ = RequestParser.text(body, GRPC_ADDRESS);
    return new JoinRequest(nodeId, address, RequestParser.flag(body, LEARNER));
  }

  public void promote(HttpCall call) {
    changeMember(call, cluster::promote, "node promoted successfully");
  }

  public void remove(HttpCall call) {
    changeMember(call, cluster::remove, "node removed successfully");
  }

  private static void changeMember(
      HttpCall call, Function<String, CompletableFuture<ChangeReply>> change, String message) {
    KeyDetailRoutes.parseBody(
        call,
        MEMBER_FIELDS,
        body -> {
          changed(
              call,
              change.apply(nodeId(body, NODE_ID)),
              nodeId ->
                  json -> {
                    json.writeStringField("message", message);
                    json.writeStringField(NODE_ID, nodeId);
                  });
        });
  }

  /** Transfers the leadership to the member in the body, or lets the cluster choose a member. */
  public void stepDown(HttpCall call) {
    call.body(
        bytes -> {
          if (bytes.length == 0) {
            transferred(call, cluster.stepDown());
          } else {
            KeyDetailRoutes.parseBody(
                call,
                bytes,
                body -> {
                  String target = target(body);
                  transferred(call, target == null ? cluster.stepDown() : cluster.transfer(target));
                });
          }
        });
  }

  public void transfer(HttpCall call) {
    KeyDetailRoutes.parseBody(
        call,
        body -> {
          String target = target(body);
          if (target == null) {
            throw RequestException.badRequest(
                "invalid_request",
                TARGET
                    + " is missing: name the member that is to lead, or let the cluster choose by"
                    + " POST /cluster/leadership/stepdown");
          }
          transferred(call, cluster.transfer(target));
        });
  }

  private static @Nullable String target(JsonNode body) {
    RequestParser.refuseUnknown(body, TRANSFER_FIELDS);
    return RequestParser.text(body, TARGET) == null ? null : nodeId(body, TARGET);
  }

  private static void transferred(HttpCall call, CompletableFuture<ChangeReply> reply) {
    changed(
        call,
        reply,
        leaderId ->
            json -> {
              json.writeStringField("message", "leadership transfer initiated");
              json.writeStringField(TARGET, leaderId);
            });
  }

  private static String nodeId(JsonNode body, String field) {
    String nodeId = RequestParser.text(body, field);
    if (nodeId == null || !Cluster.isNodeId(nodeId)) {
      throw RequestException.badRequest(
          "invalid_request",
          field
              + (nodeId == null ? " is missing; it is" : " must be")
              + " the id of a node: 1 to 64 letters, digits, dots, dashes or underscores");
    }
    return nodeId;
  }

  /** Makes the response to a change that was applied. */
  @FunctionalInterface
  private interface ResponseFields {
    /** Returns the fields of the response. */
    Json.Fields of(String nodeId);
  }

  private static void changed(
      HttpCall call, CompletableFuture<ChangeReply> future, ResponseFields fields) {
    call.await(
        future,
        reply -> {
          if (reply instanceof ChangeReply.Done(String nodeId)) {
            call.json(200, fields.of(nodeId));
          } else {
            call.fail(RequestException.of(ClusterProblems.of(reply)));
          }
        });
  }
}
