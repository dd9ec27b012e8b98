package io.raftkv.domain.state;

import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.history.HistoryRepair;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.LeaseTable;
import io.raftkv.domain.mvcc.NeededValues;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.ShardOwnership;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Finds values in a state for the value files, which collect, repair and read ahead. */
final class ValueLookup {
  private ValueLookup() {}

  /** Works as {@link StateMachine#forEachStoredVersion}. */
  static void forEachStoredVersion(
      KeyApplier keys, BiConsumer<Key, VersionedValue.Stored> visitor) {
    BiConsumer<Key, VersionedValue> stored =
        (key, version) -> {
          if (version instanceof VersionedValue.Stored inFile) {
            visitor.accept(key, inFile);
          }
        };
    keys.keySpace().forEachVersion(stored); // first, since values pass from here to the changes
    keys.history().forEachVersion(stored);
  }

  /** Works as {@link StateMachine#valueOf}. */
  static @Nullable Value valueOf(KeyApplier keys, Key key, long modRevision) {
    if (modRevision == HistoryRepair.OF_BLOCK) {
      return keys.repair().copy(key);
    }
    VersionedValue newest = keys.keySpace().newest(key);
    VersionedValue version = newest == null ? null : newest.at(modRevision);
    if (version == null || version.modRevision() != modRevision) {
      PastKeys past = keys.past();
      version = past.get(key, modRevision);
      if (version == null) { // the key may have come from another group
        version = past.get(key, past.floor(List.of(KeyRange.of(key))));
      }
    }
    return version == null || version.isTombstone() || version.modRevision() != modRevision
        ? null
        : version.value();
  }

  /** Works as {@link StateMachine#neededValues}. */
  static List<StoredValue> neededValues(KeyApplier keys, CommandBatch batch) {
    LeaseTable leases = keys.leases();
    ShardOwnership ownership = keys.ownership();
    return NeededValues.of(
        batch,
        keys.keySpace(),
        id ->
            leases.firstKeyOutside(id, ownership.ownedRanges()) == null
                ? List.of()
                : leases.keys(id),
        ownership::owns);
  }
}
