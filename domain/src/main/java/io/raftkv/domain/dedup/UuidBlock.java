package io.raftkv.domain.dedup;

import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.hash.StateHash;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests of one user that have UUIDs as their ids, and that are forgotten together. A request is
 * known by a number that {@link UuidTable} derives from its UUID.
 *
 * <p>The requests lie one after the other in an array: eight bytes of number, then what {@link
 * OutcomePacker} writes. A hash table with linear probing has their positions. A slot also has some
 * bits of the number, so that a search for a new number seldom reads the array. Not thread-safe.
 */
final class UuidBlock {
  private static final int POSITION_BITS = 18;
  private static final int POSITION_MASK = (1 << POSITION_BITS) - 1;
  private static final int BYTES_MAX = 1 << POSITION_BITS;

  /** The memory for a block's objects, its name and its places in the table. */
  private static final int OVERHEAD_BYTES = 300;

  private final String name;
  private byte[] packed = new byte[32];
  private int size;
  private int[] slots = new int[2]; // 0 is a free slot
  private int count;
  private long lastSeenMillis;
  private StateDigest digest = new StateDigest(0, 0); // the requests' part of the state's hash

  /** Creates an empty block. The name is that of its {@link ClientSession}. */
  UuidBlock(String name, long nowMillis, StateHash hash) {
    this.name = name;
    this.lastSeenMillis = nowMillis;
    hash.addClient(name, nowMillis, 0);
  }

  String name() {
    return name;
  }

  int count() {
    return count;
  }

  long lastSeenMillis() {
    return lastSeenMillis;
  }

  /** Returns the memory of the block, which does not depend on the order of its requests. */
  long memoryBytes() {
    return OVERHEAD_BYTES + packed.length + (long) Integer.BYTES * slots.length;
  }

  void seenAt(long millis, StateHash hash) {
    if (millis != lastSeenMillis) {
      hash.removeClient(name, lastSeenMillis, 0);
      hash.addClient(name, millis, 0);
      lastSeenMillis = millis;
    }
  }

  /** Takes the whole block out of the hash, in constant time. */
  void removeFrom(StateHash hash) {
    hash.removeClient(name, lastSeenMillis, 0);
    hash.remove(digest);
  }

  /** Returns the request with this number, or null. */
  ClientSession.@Nullable Completed find(long number) {
    for (int i = home(number); slots[i] != 0; i = next(i)) {
      int position = slots[i] & POSITION_MASK;
      if (slots[i] == slot(number, position) && numberBefore(packed, position) == number) {
        return new OutcomeUnpacker(packed, position).request(number);
      }
    }
    return null;
  }

  /** Adds a request with a new number. Returns false if the block is full. */
  boolean add(ClientSession.Completed request, StateHash hash) {
    OutcomePacker packer = new OutcomePacker();
    packer.fixed(request.sequence());
    packer.request(request);
    byte[] entry = packer.bytes();
    if (count > 0 && size + entry.length > BYTES_MAX) {
      return false;
    }
    if (size + entry.length > packed.length) {
      packed = Arrays.copyOf(packed, Integer.highestOneBit(size + entry.length - 1) * 2);
    }
    System.arraycopy(entry, 0, packed, size, entry.length);
    if (++count * 5 > slots.length * 4) {
      int[] old = slots;
      slots = new int[2 * old.length];
      Arrays.stream(old).filter(slot -> slot != 0).forEach(slot -> index(slot & POSITION_MASK));
    }
    index(size + Long.BYTES);
    size += entry.length;
    StateDigest before = hash.current();
    hash.addRequest(name, request.sequence(), request.fingerprint(), request.outcome());
    StateDigest after = hash.current();
    digest =
        new StateDigest(
            digest.high() + after.high() - before.high(),
            digest.low() + after.low() - before.low());
    return true;
  }

  /** Notes the request whose number ends at this position. */
  private void index(int position) {
    long number = numberBefore(packed, position);
    int i = home(number);
    while (slots[i] != 0) {
      i = next(i);
    }
    slots[i] = slot(number, position);
  }

  private int home(long number) {
    return (int) (number >>> 1) & (slots.length - 1);
  }

  private int next(int slot) {
    return (slot + 1) & (slots.length - 1);
  }

  private static int slot(long number, int position) {
    return (int) (number >>> Integer.SIZE) << POSITION_BITS | position;
  }

  private static long numberBefore(byte[] packed, int position) {
    return ByteBuffer.wrap(packed).getLong(position - Long.BYTES);
  }

  /** Returns the block as it is now, for any thread. It needs no copy, since no byte changes. */
  Supplier<ClientSession> image() {
    byte[] bytes = packed;
    int end = size;
    long seen = lastSeenMillis;
    return () -> {
      List<ClientSession.Completed> requests = new ArrayList<>();
      for (OutcomeUnpacker in = new OutcomeUnpacker(bytes); in.position() < end; ) {
        requests.add(in.request(in.fixed()));
      }
      requests.sort(Comparator.comparingLong(ClientSession.Completed::sequence));
      return new ClientSession(name, seen, 0, requests);
    };
  }
}
