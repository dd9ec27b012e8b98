package io.raftkv.application.syntax;

import io.raftkv.application.api.watch.ResumeToken;
import io.raftkv.application.api.watch.ResumeToken.PendingTransfer;
import io.raftkv.application.api.watch.ResumeToken.ShardPosition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.RangeTransfer;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and parses resume tokens: a version, and then numbers of variable length in Base64. Each
 * position is the difference from the one before. A checksum covers the watched range as well, so
 * that a token does not resume another watch by mistake. A token grants no rights, so it needs no
 * signature.
 */
public final class ResumeTokens {
  private static final String VERSION = "w1";

  /** The greatest number of positions, and of pending transfers. */
  private static final int COUNT_MAX = 2_048;

  private static final long NUMBER_MAX = Long.MAX_VALUE / 2;

  private ResumeTokens() {}

  /** Returns the text of a token for a watch of this range. */
  public static String text(ResumeToken token, KeyRange range) {
    ByteBuffer out =
        ByteBuffer.allocate(30 * (1 + token.positions().size() + token.pendingTransfers().size()));
    put(out, token.positions().size());
    ShardPosition last = new ShardPosition(0, 0, 0);
    for (ShardPosition position :
        token.positions().stream()
            .sorted(Comparator.comparingLong(ShardPosition::shard))
            .toList()) {
      put(out, 2 * (position.shard() - last.shard()) + (position.delivered() > 0 ? 1 : 0));
      put(out, position.revision() - last.revision());
      if (position.delivered() > 0) {
        put(out, position.delivered());
      }
      last = position;
    }
    put(out, token.pendingTransfers().size());
    for (PendingTransfer pending : token.pendingTransfers()) {
      put(out, pending.transfer().shard());
      put(out, pending.transfer().back() ? 1 : 0);
      put(out, pending.revision());
    }
    out.putInt(checksum(out, range));
    return VERSION
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(Arrays.copyOf(out.array(), out.position()));
  }

  /** Returns the token; null if no watch of this range has sent such a text. */
  public static @Nullable ResumeToken parse(String text, KeyRange range) {
    if (!text.startsWith(VERSION)) {
      return null;
    }
    try {
      ByteBuffer in =
          ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.substring(VERSION.length())));
      ResumeToken token = new ResumeToken(positions(in), pendingTransfers(in));
      return checksum(in, range) == in.getInt() && !in.hasRemaining() ? token : null;
    } catch (IllegalArgumentException | BufferUnderflowException malformed) {
      return null;
    }
  }

  private static List<ShardPosition> positions(ByteBuffer in) {
    List<ShardPosition> positions = new ArrayList<>();
    ShardPosition last = new ShardPosition(0, 0, 0);
    for (long left = upTo(COUNT_MAX, get(in)); left > 0; left--) {
      long step = upTo(NUMBER_MAX, get(in));
      last =
          new ShardPosition(
              upTo(NUMBER_MAX, last.shard() + step / 2),
              upTo(NUMBER_MAX, last.revision() + get(in)),
              step % 2 == 0 ? 0 : (int) upTo(Integer.MAX_VALUE, get(in)));
      positions.add(last);
    }
    return positions;
  }

  private static List<PendingTransfer> pendingTransfers(ByteBuffer in) {
    List<PendingTransfer> pendingTransfers = new ArrayList<>();
    for (long left = upTo(COUNT_MAX, get(in)); left > 0; left--) {
      pendingTransfers.add(
          new PendingTransfer(
              new RangeTransfer(get(in), upTo(1, get(in)) == 1), upTo(NUMBER_MAX, get(in))));
    }
    return pendingTransfers;
  }

  private static long upTo(long most, long number) {
    if (number < 0 || number > most) {
      throw new IllegalArgumentException("an impossible number");
    }
    return number;
  }

  /** Returns the checksum of the range, and of the bytes before the buffer's position. */
  private static int checksum(ByteBuffer bytes, KeyRange range) {
    CRC32C sum = new CRC32C();
    sum.update(bytes.duplicate().flip());
    add(sum, range.from(), range.fromInclusive());
    add(sum, range.to(), range.toInclusive());
    return (int) sum.getValue();
  }

  private static void add(CRC32C sum, @Nullable Key bound, boolean inclusive) {
    if (bound != null) {
      sum.update(bound.asReadOnlyBuffer());
      sum.update(inclusive ? 1 : 0);
    }
    sum.update(bound == null ? 0 : bound.size());
  }

  /** Writes seven bits a byte, with the sign in the lowest bit. */
  private static void put(ByteBuffer out, long number) {
    long bits = (number << 1) ^ (number >> 63);
    for (; (bits >>> 7) != 0; bits >>>= 7) {
      out.put((byte) (bits | 0x80));
    }
    out.put((byte) bits);
  }

  private static long get(ByteBuffer in) {
    long bits = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = in.get();
      bits |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return (bits >>> 1) ^ -(bits & 1);
      }
    }
    throw new IllegalArgumentException("a number without an end");
  }
}
