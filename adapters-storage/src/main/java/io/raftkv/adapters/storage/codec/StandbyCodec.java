package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes and decodes the role of a group and its commands. The package description specifies the
 * format.
 */
public final class StandbyCodec {
  private static final byte FOLLOW = 1;
  private static final byte DEMOTE = 2;
  private static final byte PROMOTE = 3;
  private static final byte END_ROLE = 4;
  private static final byte ADVANCE = 5;
  private static final byte TAKE_OVER = 6;
  private static final byte COMPACT_OWN = 7;
  private static final byte BEGIN_COPY = 1;
  private static final byte COPY = 2;
  private static final byte COPY_AUTH_STATE = 3;
  private static final byte REPLAY = 4;
  private static final byte RENUMBER = 5;
  private static final List<StandbyState.Role> ROLES = List.of(StandbyState.Role.values());

  private StandbyCodec() {}

  /** Returns the size of the encoded role, in bytes. */
  public static int size(StandbyState state) {
    return 26 + (state.position() == null ? 0 : ChangeLogCodec.size(state.position()));
  }

  static int size(StandbyCommand command) {
    return 1
        + switch (command) {
          case StandbyCommand.Follow _ -> 17;
          case StandbyCommand.Demote _, StandbyCommand.TakeOver _, StandbyCommand.CompactOwn _ -> 8;
          case StandbyCommand.Promote _, StandbyCommand.EndRole _ -> 1;
          case StandbyCommand.Advance advance -> 8 + size(advance.next()) + size(advance.step());
        };
  }

  private static int size(StandbyCommand.Step step) {
    return 1
        + switch (step) {
          case StandbyCommand.BeginCopy _ -> 8;
          case StandbyCommand.Copy copy ->
              SequenceCodec.size(copy.events(), ChangeLogCodec::size)
                  + SequenceCodec.size(copy.keys(), ShardCodec::size);
          case StandbyCommand.CopyAuthState copy -> ShardCodec.size(copy.amendment());
          case StandbyCommand.Replay replay ->
              SequenceCodec.size(replay.records(), ChangeLogCodec::size);
        };
  }

  /** Writes the role at the buffer's position. */
  public static void encode(StandbyState state, ByteBuffer out) {
    out.put((byte) ROLES.indexOf(state.role()))
        .putLong(state.peer())
        .putLong(state.token())
        .put((byte) (state.position() == null ? 0 : 1));
    if (state.position() != null) {
      ChangeLogCodec.put(state.position(), out);
    }
    out.putLong(state.completeMillis());
  }

  static void encode(StandbyCommand command, ByteBuffer out) {
    switch (command) {
      case StandbyCommand.Follow(long primary, long token, boolean discards) ->
          out.put(FOLLOW).putLong(primary).putLong(token).put((byte) (discards ? 1 : 0));
      case StandbyCommand.Demote(long successor) -> out.put(DEMOTE).putLong(successor);
      case StandbyCommand.Promote(boolean forced) -> out.put(PROMOTE).put((byte) (forced ? 1 : 0));
      case StandbyCommand.TakeOver(long expected) -> out.put(TAKE_OVER).putLong(expected);
      case StandbyCommand.CompactOwn(long revision) -> out.put(COMPACT_OWN).putLong(revision);
      case StandbyCommand.EndRole end -> out.put(END_ROLE).put((byte) ROLES.indexOf(end.role()));
      case StandbyCommand.Advance advance -> {
        encode(advance.next(), out.put(ADVANCE).putLong(advance.expected()));
        encode(advance.step(), out);
      }
    }
  }

  private static void encode(StandbyCommand.Step step, ByteBuffer out) {
    switch (step) {
      case StandbyCommand.BeginCopy(long revision) -> out.put(BEGIN_COPY).putLong(revision);
      case StandbyCommand.Copy copy -> {
        SequenceCodec.put(copy.events(), ChangeLogCodec::put, out.put(COPY));
        SequenceCodec.put(copy.keys(), ShardCodec::encode, out);
      }
      case StandbyCommand.CopyAuthState copy ->
          ShardCodec.encode(copy.amendment(), out.put(COPY_AUTH_STATE));
      case StandbyCommand.Replay replay ->
          SequenceCodec.put(
              replay.records(),
              ChangeLogCodec::put,
              out.put(replay.renumbers() ? RENUMBER : REPLAY));
    }
  }

  /**
   * Reads the role at the buffer's position.
   *
   * @throws IllegalArgumentException if the bytes are not a role
   */
  public static StandbyState state(ByteBuffer in) {
    return new StandbyState(
        ChangeLogCodec.constant(ROLES, in),
        in.getLong(),
        in.getLong(),
        in.get() == 0 ? null : ChangeLogCodec.position(in),
        in.getLong());
  }

  static StandbyCommand command(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case FOLLOW -> new StandbyCommand.Follow(in.getLong(), in.getLong(), in.get() != 0);
      case DEMOTE -> new StandbyCommand.Demote(in.getLong());
      case PROMOTE -> new StandbyCommand.Promote(in.get() != 0);
      case TAKE_OVER -> new StandbyCommand.TakeOver(in.getLong());
      case COMPACT_OWN -> new StandbyCommand.CompactOwn(in.getLong());
      case END_ROLE -> new StandbyCommand.EndRole(ChangeLogCodec.constant(ROLES, in));
      case ADVANCE -> new StandbyCommand.Advance(in.getLong(), state(in), step(in));
      default -> throw new IllegalArgumentException("unknown command of a standby " + tag);
    };
  }

  private static StandbyCommand.Step step(ByteBuffer in) {
    byte tag = in.get();
    if (tag == COPY_AUTH_STATE
        && ShardCodec.step(in) instanceof ShardCommand.AmendAuthState amendment) {
      return new StandbyCommand.CopyAuthState(amendment);
    }
    return switch (tag) {
      case BEGIN_COPY -> new StandbyCommand.BeginCopy(in.getLong());
      case COPY ->
          new StandbyCommand.Copy(
              SequenceCodec.list(in, ChangeLogCodec::event),
              SequenceCodec.list(in, ShardCodec::transferredKey));
      case REPLAY, RENUMBER ->
          new StandbyCommand.Replay(
              SequenceCodec.list(in, ChangeLogCodec::record), tag == RENUMBER);
      default -> throw new IllegalArgumentException("unknown step of a standby " + tag);
    };
  }
}
