package io.raftkv.adapters.storage.value;

import io.raftkv.application.port.log.ValueReplicas;
import io.raftkv.domain.hash.ValueCheck;
import io.raftkv.domain.history.HistoryRepair;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Replaces the damaged values of one group by the copies of other replicas. A copy is appended as a
 * new value is, and the damaged record becomes garbage. For one thread.
 */
final class GroupRepair {
  private static final Logger LOG = LogManager.getLogger(GroupRepair.class);

  /** The most keys that one call names. A lost file has thousands. */
  private static final int NAMED_MAX = 100;

  /** The most characters of a key in the log. */
  private static final int KEY_CHARS_MAX = 500;

  private final ValueFiles files;
  private final StateMachine state;
  private final ValueReplicas replicas;
  private final BooleanSupplier replaceSnapshots;
  private boolean isSaved = true;

  /** A version that has a damaged value. */
  private record Owner(Key key, VersionedValue.Stored version) {}

  GroupRepair(
      ValueFiles files,
      StateMachine state,
      ValueReplicas replicas,
      BooleanSupplier replaceSnapshots) {
    this.replaceSnapshots = replaceSnapshots;
    this.files = files;
    this.state = state;
    this.replicas = replicas;
  }

  /**
   * Repairs those of the places that this group needs, and returns how many.
   *
   * @param later takes the places that are worth another attempt
   */
  int repair(Set<ValueFile.Address> damaged, Set<ValueFile.Address> later) {
    Map<ValuePlace, Owner> owners = new LinkedHashMap<>();
    Predicate<Value> isDamaged =
        value ->
            value instanceof StoredValue stored
                && stored.location() instanceof ValuePlace place
                && damaged.contains(place.address());
    BiConsumer<Key, VersionedValue.Stored> collect =
        (key, version) -> {
          if (isDamaged.test(version.value())) {
            owners.putIfAbsent(placeOf(version.value()), new Owner(key, version));
          }
        };
    if (!state.forEachStoredVersion(collect)) {
      later.addAll(damaged);
      return 0;
    }
    int repaired = repairHistory(isDamaged, later);
    state.historyRepair().forEachAttached(isDamaged, collect);
    int lost = 0;
    String failure = null;
    for (Map.Entry<ValuePlace, Owner> next : owners.entrySet()) {
      ValuePlace place = next.getKey();
      try {
        if (isSound(place)) {
          place.isReported = false;
        } else if (replace(next.getValue(), place)) {
          repaired++;
        } else if (!place.isNamed && ++lost <= NAMED_MAX) {
          place.isNamed = true;
          name(next.getValue());
        }
      } catch (IOException e) {
        failure = e.getMessage();
        later.add(place.address());
      }
    }
    if (failure != null) {
      LOG.warn("some damaged values cannot be repaired now: {}; trying again", failure);
    }
    if (repaired > 0) {
      LOG.warn(
          "{} damaged values were replaced by copies from other nodes; check the disk", repaired);
      isSaved = false;
    }
    return repaired;
  }

  /**
   * Takes the snapshots that a repair needs, and returns whether all are done. Until then, a start,
   * a backup and another node would get the damaged record.
   */
  boolean save() {
    isSaved = isSaved || replaceSnapshots.getAsBoolean();
    return isSaved;
  }

  /**
   * Repairs the blocks and pages that came empty with a snapshot, because they were damaged at its
   * sender. No scrub finds them, since they are in no file. Returns how many.
   */
  int repairEmptyParts() {
    HistoryRepair history = state.historyRepair();
    Predicate<Value> isEmpty = value -> value.size() == 0;
    int repaired = 0;
    try {
      for (HistoryRepair.Damage block : history.blocks(isEmpty)) {
        repaired += replace(block) ? 1 : 0;
      }
    } catch (IOException e) {
      LOG.warn("a missing part of the history cannot be fetched now: {}", e.getMessage());
    }
    return repaired + history.repairPages(isEmpty).size();
  }

  /** Repairs blocks, and then the index pages, which are made from them. Returns how many. */
  private int repairHistory(Predicate<Value> isDamaged, Set<ValueFile.Address> later) {
    HistoryRepair history = state.historyRepair();
    List<Value> replaced = new ArrayList<>();
    int lost = 0;
    for (HistoryRepair.Damage block : history.blocks(isDamaged)) {
      ValuePlace place = placeOf(block.value());
      try {
        if (isSound(place)) {
          place.isReported = false;
        } else if (replace(block)) {
          replaced.add(block.value());
        } else if (!place.isNamed && ++lost <= NAMED_MAX) {
          place.isNamed = true;
          LOG.error(
              "{} cannot be read, and no other node has it; see docs/values-on-disk.md", block);
        }
      } catch (IOException e) {
        later.add(place.address());
      }
    }
    replaced.addAll(history.repairPages(isDamaged));
    try {
      for (Value old : replaced) {
        files.markDamaged(placeOf(old).file());
      }
    } catch (IOException e) {
      LOG.warn("a damaged value file could not be closed", e);
    }
    return replaced.size();
  }

  private static ValuePlace placeOf(Value written) {
    return (ValuePlace) Objects.requireNonNull(((StoredValue) written).location());
  }

  private static boolean isSound(ValuePlace place) throws IOException {
    try {
      place.check();
      return true;
    } catch (UnreadableValueException e) {
      if (e.isPassing()) {
        throw new IOException(e.getMessage(), e);
      }
      return false;
    }
  }

  private boolean replace(HistoryRepair.Damage block) throws IOException {
    Value copy = replicas.fetch(block.name(), HistoryRepair.OF_BLOCK, block::fits);
    if (copy != null) {
      block.replace(copy);
    }
    return copy != null;
  }

  private boolean replace(Owner owner, ValuePlace place) throws IOException {
    VersionedValue.Stored version = owner.version();
    Value copy =
        replicas.fetch(
            owner.key(),
            version.modRevision(),
            found -> ValueCheck.fits(owner.key(), version, found));
    if (copy != null) {
      files.replace(version.value(), place, copy.unsafeArray());
    }
    return copy != null;
  }

  private void name(Owner owner) {
    String key = KeyText.escaped(owner.key());
    LOG.error(
        "the {} value of the key {} at revision {} cannot be read, and no other node has it; see"
            + " docs/values-on-disk.md",
        owner.version().equals(state.keySpace().newest(owner.key())) ? "current" : "old",
        key.length() > KEY_CHARS_MAX ? key.substring(0, KEY_CHARS_MAX) + "..." : key,
        owner.version().modRevision());
  }
}
