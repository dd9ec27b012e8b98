package io.raftkv.application.standby;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.cluster.ClusterGroups;
import io.raftkv.application.group.Group;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Proposes the steps of a standby, one after the other. For one thread; blocks. */
final class StandbySteps {
  private final Group group;
  private final int bytesMax;
  private StandbyState state;

  /** Says that a step does not fit into a log entry. */
  static final class TooLarge extends IOException {
    private static final long serialVersionUID = 1;

    TooLarge() {
      super("a write of the primary is larger than an entry of this cluster's log");
    }
  }

  StandbySteps(Group first, ClusterGroups groups, StandbyState from) {
    this.group = first;
    this.bytesMax = groups.commonEntryBytes() / 2;
    this.state = from;
  }

  /** Returns the role after the last step. */
  StandbyState state() {
    return state;
  }

  /** Returns the size after which a step is full. */
  int bytesMax() {
    return bytesMax;
  }

  /** Applies the records before a position. Without records the token stays, for a promotion. */
  void replay(List<ChangeRecord> records, ChangePosition to, long completeMillis)
      throws IOException {
    if (records.isEmpty()) {
      take(
          StandbyCommand.Replay.NOTHING,
          new StandbyState(state.role(), state.peer(), state.token(), to, completeMillis));
    } else {
      // A role is visible before its entry's revision, and a former leader may have proposed that
      // entry.
      awaitReadable(group.readGate(), ReadConsistency.LINEARIZABLE);
      boolean renumbers =
          state.hasOwnRevisions(group.stateMachine().view().revision())
              || records.stream().anyMatch(record -> record.ordering() != null);
      ChangeRecord first = records.getFirst();
      if (records.size() == 1 && first.isPiece()) {
        replayInPieces(first, renumbers, to, completeMillis);
        return;
      }
      try { // whole if possible, which takes one entry
        take(new StandbyCommand.Replay(records, renumbers), state.role(), to, completeMillis);
      } catch (TooLarge e) {
        if (records.size() > 1) {
          throw e;
        }
        replayInPieces(first, renumbers, to, completeMillis);
      }
    }
  }

  /** Only the last step moves the position, so the next leader begins again after a failure. */
  private void replayInPieces(
      ChangeRecord record, boolean renumbers, ChangePosition to, long completeMillis)
      throws IOException {
    List<ChangeRecord> pieces = record.split(bytesMax);
    for (ChangeRecord piece : pieces.subList(0, pieces.size() - 1)) {
      take(new StandbyCommand.Replay(List.of(piece), renumbers));
    }
    take(
        new StandbyCommand.Replay(List.of(pieces.getLast()), renumbers),
        state.role(),
        to,
        completeMillis);
  }

  /** Takes a step that leaves the role and the position as they are. */
  void take(StandbyCommand.Step step) throws IOException {
    take(step, state.role(), state.position(), state.completeMillis());
  }

  /** Takes a step, and returns once this node has applied it. */
  void take(
      StandbyCommand.Step step,
      StandbyState.Role role,
      @Nullable ChangePosition position,
      long completeMillis)
      throws IOException {
    if (addsKeys(step)) {
      requireRoom();
    }
    take(
        step,
        new StandbyState(
            role,
            state.peer(),
            group.environment().secureRandom().nextLong(),
            position,
            completeMillis));
  }

  private void take(StandbyCommand.Step step, StandbyState next) throws IOException {
    WriteReply reply =
        group
            .commit()
            .submit(new Command.StandbyOp(new StandbyCommand.Advance(state.token(), next, step)))
            .join();
    if (reply.equals(new WriteReply.Refused(Refusal.TOO_LARGE))) {
      throw new TooLarge();
    }
    if (!isApplied(reply)) {
      throw new IOException("the role or the leader of this cluster has changed");
    }
    state = next;
    awaitReadable(group.readGate(), ReadConsistency.STALE);
  }

  void requireRoom() throws IOException {
    if (!hasRoom()) {
      throw new IOException(
          "this cluster or its disk is full; give it at least the quotas of its primary");
    }
  }

  boolean hasRoom() {
    return group.store().hasRoomToFollow();
  }

  private static boolean addsKeys(StandbyCommand.Step step) {
    return switch (step) {
      case StandbyCommand.Copy copy -> copy.keys().stream().anyMatch(key -> key.content() != null);
      case StandbyCommand.Replay replay ->
          replay.records().stream()
              .flatMap(record -> record.keys().stream())
              .anyMatch(key -> key.content() != null);
      case StandbyCommand.BeginCopy _, StandbyCommand.CopyAuthState _ -> false;
    };
  }

  /** Returns whether a command was applied, or else rejected. Any other reply is a failure. */
  static boolean isApplied(WriteReply reply) throws IOException {
    return switch (reply) {
      case WriteReply.Applied(Outcome outcome) -> outcome instanceof Outcome.ShardCommandApplied;
      case WriteReply.Refused(Refusal why) -> throw new IOException(Problems.of(why).message());
      case WriteReply.Denied(var why) -> throw new IOException(Problems.of(why).message());
      case WriteReply.Unknown(String reason) -> throw new IOException(reason);
    };
  }

  static void awaitReadable(ReadGate gate, ReadConsistency consistency) throws IOException {
    Refusal why = gate.whenReadable(consistency).join().refusal();
    if (why != null) {
      throw new IOException(Problems.of(why).message());
    }
  }
}
