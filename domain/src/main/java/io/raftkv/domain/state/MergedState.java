package io.raftkv.domain.state;

import io.raftkv.domain.access.DirectoryEntry;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.ShardEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The images of all groups as one state without shards. The keys of each group are as of the
 * image's revision. Everything else is that of the first group.
 */
public final class MergedState implements StateSource {
  private static final Comparator<Key> FIRST_TO_LAST =
      Comparator.nullsFirst(Comparator.naturalOrder());

  private final StateImage first;
  private final List<Part> parts;
  private final Map<Long, Lease> leases = new HashMap<>();
  private final View view;

  /** The keys of a range, and the image that has them. */
  private record Part(KeyRange range, HeldKeys image) {}

  private MergedState(StateImage first, List<Part> parts) {
    this.first = first;
    this.parts = parts;
    first.leases().forEach(lease -> leases.put(lease.id(), lease));
    this.view = measure();
  }

  /**
   * Merges the images, which must stay open meanwhile. Reads all keys once.
   *
   * @return null if keys were on their way from one group to another, so that an image lacks them;
   *     take other images then
   */
  public static @Nullable MergedState of(StateImage first, List<? extends HeldKeys> others) {
    List<Part> parts = new ArrayList<>();
    KeyRanges known = KeyRanges.NONE;
    List<HeldKeys> all = new ArrayList<>(List.of(first));
    all.addAll(others);
    for (HeldKeys image : all) {
      KeyRanges held = image.held();
      if (!known.and(held).isEmpty()) {
        return null;
      }
      known = known.or(held);
      held.parts().forEach(range -> parts.add(new Part(range, image)));
    }
    parts.sort(Comparator.comparing(part -> part.range().from(), FIRST_TO_LAST));
    return known.isAll() ? new MergedState(first, parts) : null;
  }

  private View measure() {
    StateCheck check = new StateCheck();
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
    View from = first.view();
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
        false);
  }

  @Override
  public View view() {
    return view;
  }

  @Override
  public long compacted() {
    return first.compacted();
  }

  @Override
  public int longestKeyBytes() {
    return parts.stream().mapToInt(part -> part.image().longestKeyBytes()).max().orElse(0);
  }

  @Override
  public boolean isVoid() {
    return first.isVoid() || parts.stream().anyMatch(part -> part.image().isVoid());
  }

  @Override
  public List<ShardEntry> shards() {
    return List.of();
  }

  @Override
  public List<Lease> leases() {
    return first.leases();
  }

  @Override
  public void scan(Predicate<KeyEntry> visitor) {
    boolean[] goesOn = {true};
    for (Part part : parts) {
      part.image()
          .scan(
              part.range(),
              entry -> {
                goesOn[0] = !hasLease(entry, part.image()) || visitor.test(entry);
                return goesOn[0];
              });
      if (!goesOn[0]) {
        return;
      }
    }
  }

  /** Returns whether the key's lease, if it names one, still exists in the first group. */
  private boolean hasLease(KeyEntry entry, HeldKeys image) {
    long id = entry.versioned().lease();
    return image == first || id == Command.NO_LEASE || leases.containsKey(id);
  }

  @Override
  public List<DirectoryEntry> directory() {
    return first.directory();
  }

  @Override
  public List<ClientRequests> clients() {
    return first.clients();
  }
}
