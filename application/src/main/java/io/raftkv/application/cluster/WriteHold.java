package io.raftkv.application.cluster;

import io.raftkv.application.api.Refusal;

/**
 * The reason why a node takes no writes although its cluster's role allows them: the other site may
 * be the primary.
 *
 * @param isStarting whether the node still expects the other site's first answer, and is not ready
 */
public record WriteHold(boolean isStarting, String why) {
  public Refusal refusal() {
    return isStarting ? Refusal.RECOVERING : Refusal.NOT_PRIMARY;
  }
}
