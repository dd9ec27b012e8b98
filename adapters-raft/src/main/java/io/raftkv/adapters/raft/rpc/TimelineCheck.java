package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.link.Payload;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Timeline;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.application.port.MalformedBytesException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Names this node's {@link Timeline} to other nodes, and compares theirs with it, for all groups.
 * Thread-safe.
 */
public final class TimelineCheck {
  private volatile @Nullable LocalIdentity first;
  private volatile Encoded encoded = new Encoded(null, Payload.NONE);

  private record Encoded(@Nullable Timeline timeline, Payload introduction) {}

  /**
   * The sender of a request.
   *
   * @param timeline null if the sender belongs to no cluster yet
   * @param isForeign whether the sender has another history than this node
   * @param mayGetVote false while the sender has not heard that this node is an initial member
   */
  public record Caller(@Nullable Timeline timeline, boolean isForeign, boolean mayGetVote) {
    /** A sender that has named no timeline. */
    public static final Caller UNKNOWN = new Caller(null, false, true);
  }

  public TimelineCheck() {}

  /** Sets this node's identity in the first group. */
  public void use(LocalIdentity identity) {
    first = identity;
  }

  private @Nullable Timeline own() {
    LocalIdentity identity = first;
    return identity == null ? null : identity.timeline();
  }

  /** Returns the introduction of this node: the same object until the timeline changes. */
  public Payload introduction() {
    Timeline own = own();
    Encoded known = encoded;
    if (own != null && !own.equals(known.timeline())) {
      known = new Encoded(own, Payload.of(new PeerMessage.Introduction(own).toBytes()));
      encoded = known;
    }
    return known.introduction();
  }

  /**
   * Returns the caller with this introduction. Blocks only to store an initial member that is new
   * to this node.
   */
  public Caller identify(byte[] introduction) throws IOException, MalformedBytesException {
    if (introduction.length == 0
        || !(PeerMessage.of(introduction) instanceof PeerMessage.Introduction(Timeline theirs))) {
      return Caller.UNKNOWN;
    }
    LocalIdentity identity = first;
    Timeline own = own();
    if (identity == null || own == null) {
      return new Caller(theirs, false, false);
    }
    if (!own.merge(theirs).equals(own)) {
      identity.change(member -> member.withTimeline(member.timeline().merge(theirs)));
      return identify(introduction); // another caller may have come first
    }
    String name = identity.nodeId();
    return new Caller(
        theirs,
        own.conflictsWith(theirs),
        identity.incarnation().wasAdmitted()
            || !own.folders().containsKey(name)
            || theirs.folders().containsKey(name));
  }
}
