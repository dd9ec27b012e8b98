package io.raftkv.application.plan;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The numbers of keys by what a plan does with them, and a checksum of what it has compared. */
public final class Totals {
  private final Map<Count, Long> counts = new EnumMap<>(Count.class);
  private final MessageDigest digest = sha256();
  private long storeSum;
  private long wantedSum;

  /** The effect of a plan on a key. */
  public enum Count {
    CREATE,
    CHANGE,
    DELETE,
    UNCHANGED,
    SKIP,
    LEFT_OUT;

    public static Count of(Difference each) {
      return switch (each.action()) {
        case WRITE, OVERWRITE ->
            each.wanted() == null ? DELETE : each.now() == null ? CREATE : CHANGE;
        case KEEP -> UNCHANGED;
        case SKIP -> SKIP;
        case LEAVE_OUT -> LEFT_OUT;
      };
    }
  }

  Totals(Cursor from) {
    for (Count count : Count.values()) {
      counts.put(count, from.number());
    }
    storeSum = from.number();
    wantedSum = from.number();
  }

  void save(Cursor next) {
    counts.values().forEach(next::add);
    next.add(storeSum, wantedSum);
  }

  void add(Difference each) {
    counts.merge(Count.of(each), 1L, Long::sum);
  }

  /** Adds a key to the checksums. They are sums, so they do not depend on where pages end. */
  void addToState(Difference each) {
    if (each.action() == Difference.Action.LEAVE_OUT) {
      return; // locks come and go
    }
    if (each.now() != null) {
      storeSum += hash(each.key(), each.modRevision(), Value.EMPTY);
    }
    VersionedValue wanted = each.wanted();
    if (wanted != null) {
      wantedSum += hash(each.key(), each.timeToLiveMillis(), wanted.value());
    }
  }

  private long hash(Key key, long number, Value value) {
    digest.update(
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(number).putInt(key.size()).flip());
    digest.update(key.asReadOnlyBuffer());
    digest.update(value.asReadOnlyBuffer());
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  public long get(Count count) {
    return counts.getOrDefault(count, 0L);
  }

  /** Returns the checksum of the present keys, followed by that of the wanted ones. */
  public String state() {
    return HexFormat.of().toHexDigits(storeSum) + HexFormat.of().toHexDigits(wantedSum);
  }

  /** Returns why this plan is not the one with that {@link #state}; null if it is, or is done. */
  @Nullable PlanRefusal differenceFrom(String expected) {
    if (!expected.endsWith(HexFormat.of().toHexDigits(wantedSum))) {
      return new PlanRefusal("source_changed", "the file differs from that of the preview");
    }
    boolean isDone = get(Count.CREATE) + get(Count.CHANGE) + get(Count.DELETE) == 0;
    return isDone || expected.equals(state())
        ? null
        : new PlanRefusal("store_changed", "somebody has written to the prefix since the preview");
  }
}
