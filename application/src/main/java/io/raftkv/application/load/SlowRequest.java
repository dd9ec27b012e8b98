package io.raftkv.application.load;

import org.jspecify.annotations.Nullable;

/**
 * A request that took long.
 *
 * @param method the route or the gRPC method
 * @param subject the keys of the first call to the store; null if there are none
 * @param phases null if the request was not for keys or leases
 */
public record SlowRequest(
    Client client,
    String requestId,
    String method,
    String status,
    @Nullable KeyName subject,
    long nanos,
    @Nullable Phases phases) {
  /**
   * The parts of a request's time, in nanoseconds, as the node that took it has measured them.
   *
   * @param queue the time before and between the calls to the store
   * @param quorum the time in the store that is neither disk nor apply
   * @param disk the time in the store while this node wrote or synced a log
   * @param apply the time in the store while this node applied entries, and the time of a scan
   *     after its read barrier
   * @param sending the time after the store's last reply
   */
  public record Phases(long queue, long quorum, long disk, long apply, long sending) {}

  /** A slow request with its node, and the time since its end. */
  public record Seen(String node, long ageNanos, SlowRequest request) {}
}
