package io.raftkv.application.api.admin;

import org.jspecify.annotations.Nullable;

/**
 * The status of a node, as the node itself reports it.
 *
 * @param role the role in lower case: leader, follower, candidate or standalone
 * @param leaderHttpAddress where HTTP clients reach the leader, {@code host:port}; null while there
 *     is none
 * @param grpcAddress where gRPC clients reach this node if no proxy is in between, {@code
 *     host:port}; null if gRPC is not served
 * @param notReady the reason why the node should get no traffic; null while it is ready
 * @param fatalCondition the reason why the node should be restarted; null while it is healthy
 */
public record NodeStatus(
    String mode,
    String role,
    @Nullable String leaderHttpAddress,
    @Nullable String grpcAddress,
    @Nullable NotReady notReady,
    @Nullable FatalCondition fatalCondition) {

  /**
   * The reason why a node is not ready.
   *
   * @param code a stable code for programs
   * @param message a text for people: the reason, and what to do
   */
  public record NotReady(String code, String message) {}

  /**
   * A failure of the process that only a restart can fix.
   *
   * @param code a stable code for programs
   * @param message a text for people: the failure, and what to do
   */
  public record FatalCondition(String code, String message) {}
}
