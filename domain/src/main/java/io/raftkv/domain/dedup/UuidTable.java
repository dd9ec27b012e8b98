package io.raftkv.domain.dedup;

import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.hash.Sha256;
import io.raftkv.domain.hash.StateHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link ClientTable} for requests whose id is a UUID. Such a request has no
 * successor that could replace it, so it ends by its age, and takes about 30 bytes until then.
 *
 * <ol>
 *   <li>A request joins its user's newest {@link UuidBlock}. A new minute, or a full block, begins
 *       another block.
 *   <li>A search asks each block of the user.
 *   <li>A block goes when its newest request is older than {@link RequestLimits#uuidMillis}.
 * </ol>
 *
 * <p>At 1,000 requests a second, a block is full after about 11 seconds, and the table has about 28
 * blocks.
 *
 * <p>A request is known by 62 bits of a hash of its UUID. If two UUIDs share them, their
 * fingerprints differ, and the second request is refused. At that rate, this happens once in 500
 * years. Not thread-safe.
 */
final class UuidTable {
  private final RequestLimits limits;
  private final StateHash hash;
  private final SequencedSet<UuidBlock> blocks = new LinkedHashSet<>(); // oldest last request first
  private final Map<String, Deque<UuidBlock>> byName = new HashMap<>(); // in the same order
  private int count;
  private long bytes;

  UuidTable(RequestLimits limits, StateHash hash) {
    this.limits = limits;
    this.hash = hash;
  }

  long bytes() {
    return bytes;
  }

  /** Returns the memory for the requests of these users. */
  long bytesOf(Predicate<UUID> users) {
    long sum = 0;
    for (Map.Entry<String, Deque<UuidBlock>> own : byName.entrySet()) {
      UUID user = DedupRules.userOf(own.getKey());
      if (user != null && users.test(user)) {
        sum += own.getValue().stream().mapToLong(UuidBlock::memoryBytes).sum();
      }
    }
    return sum;
  }

  /** Returns the request of the client that stands for a UUID, or null. */
  ClientSession.@Nullable Completed find(String client) {
    Deque<UuidBlock> own = byName.get(ClientSession.nameOfUuids(client));
    if (own != null) {
      long number = numberOf(client);
      for (UuidBlock block : own) {
        ClientSession.Completed request = block.find(number);
        if (request != null) {
          return request;
        }
      }
    }
    return null;
  }

  void add(String client, long fingerprint, Outcome outcome, long nowMillis) {
    String name = ClientSession.nameOfUuids(client);
    var request = new ClientSession.Completed(numberOf(client), fingerprint, outcome);
    Deque<UuidBlock> own = byName.get(name);
    UuidBlock block = own == null ? null : own.getLast();
    long span = limits.uuidBlockMillis();
    if (block == null
        || block.lastSeenMillis() / span != nowMillis / span
        || !add(block, request)) {
      block = newBlock(name, nowMillis);
      var _ = add(block, request);
    }
    block.seenAt(nowMillis, hash);
    blocks.addLast(block);
  }

  private boolean add(UuidBlock block, ClientSession.Completed request) {
    long before = block.memoryBytes();
    boolean isAdded = block.add(request, hash);
    bytes += block.memoryBytes() - before;
    count += isAdded ? 1 : 0;
    return isAdded;
  }

  private UuidBlock newBlock(String name, long millis) {
    UuidBlock block = new UuidBlock(name, millis, hash);
    blocks.addLast(block);
    byName.computeIfAbsent(name, _ -> new ArrayDeque<>(1)).addLast(block);
    bytes += block.memoryBytes();
    return block;
  }

  /** Adds a block from a snapshot. */
  void load(ClientSession stored) {
    UuidBlock block = newBlock(stored.client(), stored.lastSeenMillis());
    for (ClientSession.Completed request : stored.requests()) {
      if (!add(block, request)) {
        throw new IllegalArgumentException("too many requests in one block");
      }
    }
  }

  /** Returns whether {@link #expire} would free memory at this time. */
  boolean hasExpired(long nowMillis) {
    return !blocks.isEmpty()
        && blocks.getFirst().lastSeenMillis() <= nowMillis - limits.uuidMillis(count);
  }

  void expire(long nowMillis) {
    while (hasExpired(nowMillis)) {
      UuidBlock block = blocks.removeFirst();
      byName.computeIfPresent(
          block.name(),
          (_, own) -> {
            own.removeFirst();
            return own.isEmpty() ? null : own;
          });
      block.removeFrom(hash);
      bytes -= block.memoryBytes();
      count -= block.count();
    }
  }

  /** Lets the blocks with later requests count as seen at this time. */
  void turnBack(long millis) {
    blocks.forEach(block -> block.seenAt(Math.min(millis, block.lastSeenMillis()), hash));
  }

  /** Returns the {@linkplain UuidBlock#image images} of all blocks, the oldest first. */
  Stream<Supplier<ClientSession>> images() {
    return blocks.stream().map(UuidBlock::image);
  }

  /** Returns a positive number, as a {@link ClientSession} needs. */
  private static long numberOf(String client) {
    byte[] digest = Sha256.create().digest(client.getBytes(StandardCharsets.US_ASCII));
    return ByteBuffer.wrap(digest).getLong() >>> 1 | 1;
  }
}
