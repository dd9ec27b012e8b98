package io.raftkv.adapters.http.message;

import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A buffer for one request body. It grows as bytes arrive, and its memory counts in a budget.
 *
 * <p>The buffer doubles from {@value #STEP_BYTES} bytes on. So a client that announces a long body
 * and sends nothing costs almost no memory. A body of up to {@value ByteBudget#SMALL_BYTES} bytes
 * is counted only if the server has to wait for it. If such a body arrives with its head, it costs
 * no more than the head did. Used by one thread at a time.
 */
final class BodyBuffer {
  /** The most bytes to read at once, and to allocate before any byte has arrived. */
  private static final int STEP_BYTES = 16 * 1024;

  private static final byte[] NO_MEMORY = {};
  private static final ByteBuffer NOTHING = ByteBuffer.wrap(NO_MEMORY);

  private final ByteBudget budget;
  private final long length;
  private final int bytesMax;
  private byte[] memory = NO_MEMORY;
  private ByteBuffer bytes = NOTHING;
  private long counted;

  /**
   * Creates an empty buffer.
   *
   * @param length the body's length, or {@link Framing#CHUNKED} if unknown
   * @param bytesMax the longest allowed body; a known length is not larger
   */
  BodyBuffer(ByteBudget budget, long length, int bytesMax) {
    this.budget = budget;
    this.length = length;
    this.bytesMax = bytesMax;
  }

  /**
   * Returns the buffer for the next bytes. It has no room if the whole body has arrived.
   *
   * @throws RequestException 503 if memory is short, 413 if the body is too long
   */
  ByteBuffer window() {
    int position = bytes.position();
    if (position > bytesMax) {
      throw RequestBody.tooLarge(bytesMax);
    }
    if (position < bytes.limit() || position == length) {
      return bytes;
    }
    if (position == memory.length) {
      grow();
    }
    return bytes.limit((int) Math.min(memory.length, (long) position + STEP_BYTES));
  }

  private void grow() {
    int position = bytes.position();
    // A chunked body gets room for one byte too many, which reveals that the body is too long.
    long most = length == Framing.CHUNKED ? bytesMax + 1L : length;
    int wanted = (int) Math.min(most, Math.max(STEP_BYTES, 2L * position));
    boolean counts = counted > 0 || wanted > ByteBudget.SMALL_BYTES;
    long footprint = MemoryEstimate.ofValue(wanted);
    if (counts) {
      count(footprint); // the old array counts as well until it has been copied
    }
    memory = Arrays.copyOf(memory, wanted);
    bytes = ByteBuffer.wrap(memory).position(position).limit(position);
    if (counts) {
      refund(counted - footprint);
    }
  }

  /**
   * Counts the memory even of a small body, since the server has to wait for the rest of the body.
   *
   * @throws RequestException 503 if memory is short
   */
  void countInBudget() {
    if (counted == 0) {
      count(memory.length);
    }
  }

  boolean isCounted() {
    return counted > 0;
  }

  private void count(long more) {
    if (!budget.take(more)) {
      throw RequestException.of(Problems.noMemoryForRequest());
    }
    counted += more;
  }

  private void refund(long less) {
    budget.give(less);
    counted -= less;
  }

  /** Returns the bytes that have arrived, in an array of their length. The memory stays counted. */
  byte[] take() {
    int length = bytes.position();
    return length == memory.length ? memory : Arrays.copyOf(memory, length);
  }

  /** Frees the memory and its share of the budget. Idempotent. */
  void release() {
    memory = NO_MEMORY;
    bytes = NOTHING;
    refund(counted);
  }
}
