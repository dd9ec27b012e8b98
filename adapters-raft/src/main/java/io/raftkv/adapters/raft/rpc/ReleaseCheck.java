package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.OlderReleaseException;
import io.raftkv.domain.OldestRelease;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The record of which nodes are older than the {@link OldestRelease}, for all groups. This node
 * exchanges no message of Raft with such a node, so it neither follows nor leads one.
 *
 * <p>A node's latest report decides. Until the first one, the member file does. So a node that was
 * upgraded too far takes no part even for a moment, and nodes that were upgraded together begin
 * with their first reports. Thread-safe.
 */
public final class ReleaseCheck {
  private static final Logger LOG = LogManager.getLogger(ReleaseCheck.class);

  /** The refusal of each node that has reported since the start; empty if it is accepted. */
  private final Map<String, String> refusals = new ConcurrentHashMap<>();

  private volatile @Nullable LocalIdentity first;

  /** Sets this node's identity in the first group. */
  public void use(LocalIdentity identity) {
    first = identity;
  }

  /** Notes that the node has sent a report of a release that this one talks to. */
  public void accept(String nodeId) {
    refusals.put(nodeId, "");
  }

  /** Notes that the node has sent the report of an older release, and logs that once. */
  public void refuse(String nodeId, OlderReleaseException why) {
    String reason = String.valueOf(why.getMessage());
    if (!reason.equals(refusals.put(nodeId, reason))) {
      LOG.error(reason);
    }
  }

  /** Returns why this node does not talk to the other one; null if it does. */
  public @Nullable String refusalOf(String nodeId) {
    String reported = refusals.get(nodeId);
    if (reported != null) {
      return reported.isEmpty() ? null : reported;
    }
    LocalIdentity identity = first;
    Member member = identity == null ? null : identity.member();
    Member.Peer peer = member == null ? null : member.peers().get(nodeId);
    return peer != null && OldestRelease.isAfter(peer.format())
        ? OlderReleaseException.reason(nodeId + " does not answer, and last ran")
        : null;
  }
}
