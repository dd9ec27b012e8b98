package io.raftkv.domain.standby;

import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated role of a group that is not a plain primary. The state hash does not cover it, and
 * a restore drops it.
 *
 * @param peer the identity of the other store: the primary, the successor, or the former primary; 0
 *     if there is none
 * @param token a random number that each change of a standby's data replaces, so that a late step
 *     of a former leader fails
 * @param position the place in the primary's change log that the standby has reached, or is
 *     copying; otherwise null
 * @param completeMillis the primary's time up to which a standby has, or had, all writes; otherwise
 *     0
 * @param pieces the pieces whose records have not arrived yet. The role in a command has none
 */
public record StandbyState(
    Role role,
    long peer,
    long token,
    @Nullable ChangePosition position,
    long completeMillis,
    List<ChangeRecord> pieces) {
  /** A role. Snapshots store the ordinals. */
  public enum Role {
    /** A standby that copies a backup of its primary. Its keys are no state that ever existed. */
    COPYING,
    /** A standby that applies its primary's change log. */
    FOLLOWING,
    /** A former primary that takes no more writes, or a standby whose primary has lost some. */
    DEMOTED,
    /** A primary that was promoted by force, and has yet to demote the former one. */
    PROMOTED
  }

  /** Rejects a standby that follows from nowhere. */
  public StandbyState {
    if (role == Role.FOLLOWING && position == null) {
      throw new IllegalArgumentException("a standby without a position");
    }
    pieces = List.copyOf(pieces);
  }

  /** Creates a role without pieces. */
  public StandbyState(
      Role role, long peer, long token, @Nullable ChangePosition position, long completeMillis) {
    this(role, peer, token, position, completeMillis, List.of());
  }

  public StandbyState withPieces(List<ChangeRecord> others) {
    return new StandbyState(role, peer, token, position, completeMillis, others);
  }

  /** Returns this role with one more piece, unless a former leader has sent the same one. */
  public StandbyState withPiece(ChangeRecord piece) {
    return pieces.contains(piece)
        ? this
        : withPieces(Stream.concat(pieces.stream(), Stream.of(piece)).toList());
  }

  /** Returns whether a standby at this revision counts other revisions than its primary. */
  public boolean hasOwnRevisions(long revision) {
    return position != null && (position.hasShards() || position.revision() != revision);
  }

  public boolean isStandby() {
    return role == Role.COPYING || role == Role.FOLLOWING;
  }

  /** Returns whether this was a standby, and has stopped because its primary has lost writes. */
  public boolean isForked() {
    return role == Role.DEMOTED && position != null;
  }
}
