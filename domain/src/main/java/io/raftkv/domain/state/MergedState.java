package io.raftkv.domain.state;

import io.raftkv.domain.access.DirectoryEntry;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.ShardEntry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The keys of several groups as one state. Each group is read at a revision of its own. */
public final class MergedState implements StateSource {
  private static final Comparator<Key> FIRST_TO_LAST =
      Comparator.nullsFirst(Comparator.naturalOrder());

  private final StateFrame frame;
  private final List<Part> parts;
  private final Map<Long, Lease> leases = new HashMap<>();
  private final View view;

  /** The keys of a range, and the image that has them. */
  private record Part(KeyRange range, HeldKeys image) {}

  /** Merges images that share no key, and must stay open meanwhile. Reads all keys once. */
  public MergedState(StateFrame frame, List<? extends HeldKeys> images) {
    this.frame = frame;
    this.parts =
        images.stream()
            .flatMap(image -> image.held().parts().stream().map(range -> new Part(range, image)))
            .sorted(Comparator.comparing(part -> part.range().from(), FIRST_TO_LAST))
            .toList();
    frame.leases().forEach(lease -> leases.put(lease.id(), lease));
    this.view = measure();
  }

  /** Returns whether exactly one image holds each key. Otherwise keys moved between the images. */
  public static boolean isWhole(List<? extends HeldKeys> images) {
    KeyRanges known = KeyRanges.NONE;
    for (HeldKeys image : images) {
      if (!known.and(image.held()).isEmpty()) {
        return false;
      }
      known = known.or(image.held());
    }
    return known.isAll();
  }

  private View measure() {
    StateCheck check = new StateCheck();
    shards().forEach(check::add);
    if (compacted() != Command.Compact.NEVER) {
      check.compactedTo(compacted());
    }
    leases().forEach(check::add);
    scan(
        entry -> {
          VersionedValue versioned = entry.versioned();
          check.add(
              entry.key(),
              versioned.value(),
              versioned.version(),
              versioned.createRevision(),
              versioned.modRevision(),
              versioned.deadlineMillis(),
              versioned.lease());
          return true;
        });
    directory().forEach(check::add);
    clients().forEach(check::add);
    View from = frame.view();
    long revision = from.revision();
    for (Part part : parts) {
      revision = Math.max(revision, part.image().revision());
    }
    return new View(
        from.appliedTerm(),
        from.appliedIndex(),
        revision,
        check.keys(),
        from.clockMillis(),
        check.hash(),
        from.storeId(),
        from.restored());
  }

  @Override
  public View view() {
    return view;
  }

  @Override
  public long compacted() {
    return frame.compacted();
  }

  @Override
  public int longestKeyBytes() {
    return parts.stream().mapToInt(part -> part.image().longestKeyBytes()).max().orElse(0);
  }

  @Override
  public boolean isVoid() {
    return parts.stream().anyMatch(part -> part.image().isVoid());
  }

  @Override
  public List<ShardEntry> shards() {
    return frame.shards();
  }

  @Override
  public List<Lease> leases() {
    return frame.leases();
  }

  @Override
  public void scan(Predicate<KeyEntry> visitor) {
    boolean[] goesOn = {true};
    for (Part part : parts) {
      part.image()
          .scan(
              part.range(),
              entry -> {
                goesOn[0] = !hasLease(entry) || visitor.test(entry);
                return goesOn[0];
              });
      if (!goesOn[0]) {
        return;
      }
    }
  }

  /** Returns whether the key's lease, if it names one, still exists in the first group. */
  private boolean hasLease(KeyEntry entry) {
    long id = entry.versioned().lease();
    return id == Command.NO_LEASE || leases.containsKey(id);
  }

  @Override
  public List<DirectoryEntry> directory() {
    return frame.directory();
  }

  @Override
  public List<ClientRequests> clients() {
    return frame.clients();
  }
}
