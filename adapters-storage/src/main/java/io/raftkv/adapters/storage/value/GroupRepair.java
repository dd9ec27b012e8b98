package io.raftkv.adapters.storage.value;

import io.raftkv.application.port.log.ValueReplicas;
import io.raftkv.domain.hash.ValueCheck;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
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

  private final ValueFiles files;
  private final StateMachine state;
  private final ValueReplicas replicas;

  /** A version that has a damaged value. */
  private record Owner(Key key, VersionedValue.Stored version) {}

  GroupRepair(ValueFiles files, StateMachine state, ValueReplicas replicas) {
    this.files = files;
    this.state = state;
    this.replicas = replicas;
  }

  /**
   * Repairs those of the places that this group needs, and returns how many.
   *
   * @param later takes the places that are worth another attempt
   */
  int repair(Set<ValuePlace> damaged, Set<ValuePlace> later) {
    Map<ValuePlace, Owner> owners = new LinkedHashMap<>();
    boolean isWalked =
        state.forEachStoredVersion(
            (key, version) -> {
              if (version.value().location() instanceof ValuePlace place
                  && damaged.contains(place)) {
                owners.putIfAbsent(place, new Owner(key, version));
              }
            });
    if (!isWalked) {
      later.addAll(damaged);
      return 0;
    }
    int repaired = 0;
    int lost = 0;
    try {
      for (var rest = owners.entrySet().iterator(); rest.hasNext(); rest.remove()) {
        Map.Entry<ValuePlace, Owner> next = rest.next();
        ValuePlace place = next.getKey();
        if (isSound(place)) {
          place.isReported = false;
        } else if (replace(next.getValue())) {
          repaired++;
        } else if (!place.isNamed && ++lost <= NAMED_MAX) {
          place.isNamed = true;
          name(next.getValue());
        }
      }
    } catch (IOException e) {
      LOG.warn("damaged values cannot be repaired now: {}; trying again", e.getMessage());
      later.addAll(owners.keySet());
    }
    if (repaired > 0) {
      LOG.warn(
          "{} damaged values were replaced by copies from other nodes; check the disk", repaired);
    }
    return repaired;
  }

  /** Returns whether the failure has passed, as a lack of file descriptors does. */
  private static boolean isSound(ValuePlace place) {
    try {
      place.check();
      return true;
    } catch (UnreadableValueException e) {
      return false;
    }
  }

  private boolean replace(Owner owner) throws IOException {
    VersionedValue.Stored version = owner.version();
    Value copy =
        replicas.fetch(
            owner.key(),
            version.modRevision(),
            found -> ValueCheck.fits(owner.key(), version, found));
    if (copy != null) {
      files.replace(version.value(), copy.unsafeArray());
    }
    return copy != null;
  }

  private void name(Owner owner) {
    LOG.error(
        "the {} value of the key {} at revision {} cannot be read, and no other node has it; see"
            + " docs/values-on-disk.md",
        owner.version().equals(state.keySpace().newest(owner.key())) ? "current" : "old",
        KeyText.escaped(owner.key()),
        owner.version().modRevision());
  }
}
