package io.raftkv.simulation.cluster;

import io.raftkv.adapters.storage.codec.HistoryBlockCodec;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.port.log.ValueReplicas;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value log whose cache misses by chance, so that requests and events wait for the disk. It
 * collects garbage as the real one does, and checks that the state never gets a collected value
 * back. Garbage stays on the disk until a snapshot after the one that has rewritten the marked
 * files.
 */
final class SimulatedValues implements ValueLog, BlockStore {
  private final Simulator simulator;
  private final int thresholdBytes;
  private final BooleanSupplier isDiskLow;
  private final List<Place> places = new ArrayList<>();
  private final List<Place> garbage = new ArrayList<>();

  /** The garbage in rewritten files, which wait for their removal. */
  private final List<Place> retired = new ArrayList<>();

  private @Nullable StateMachine state;
  private int markedFiles;
  private long readUntilNanos; // a reader keeps the rewritten files until then

  SimulatedValues(Simulator simulator, int thresholdBytes, BooleanSupplier isDiskLow) {
    this.isDiskLow = isDiskLow;
    this.simulator = simulator;
    this.thresholdBytes = thresholdBytes;
  }

  private final class Place implements StoredValue.Location {
    private final byte[] bytes;
    private boolean isBlock;
    private boolean isLive;
    private boolean isCollected;
    private boolean isErased;

    Place(byte[] bytes) {
      this.bytes = bytes;
    }

    SimulatedValues owner() {
      return SimulatedValues.this;
    }

    @Override
    public byte[] read() {
      simulator.count(isBlock ? RareEvent.BLOCK_READ_FROM_DISK : RareEvent.VALUE_READ_FROM_DISK);
      return bytes;
    }

    @Override
    public byte @Nullable [] cached() {
      return simulator.random().chance(0.5) ? bytes : null;
    }

    @Override
    public void cache(byte[] read) {}
  }

  @Override
  public int thresholdBytes() {
    return thresholdBytes;
  }

  @Override
  public Value keep(Value value) {
    if (value.size() < thresholdBytes) {
      return value.inMemory();
    }
    places.add(new Place(value.unsafeArray()));
    return StoredValue.at(places.getLast(), value.size(), value.size());
  }

  @Override
  public BlockStore blocks() {
    return thresholdBytes < Integer.MAX_VALUE ? this : GroupValues.off().blocks();
  }

  @Override
  public HistoryCodec codec() {
    return new HistoryBlockCodec(null);
  }

  @Override
  public int attachedBytes() {
    return 2 * thresholdBytes;
  }

  @Override
  public Value keepBlock(Value bytes) {
    Place place = new Place(bytes.unsafeArray());
    place.isBlock = true;
    return StoredValue.at(place, bytes.size(), bytes.size() / 8);
  }

  @Override
  public void writeBlock(Value kept) {
    places.add((Place) Objects.requireNonNull(((StoredValue) kept).location()));
  }

  @Override
  public void awaitRoom() {}

  @Override
  public @Nullable Refusal unavailableReason() {
    return null;
  }

  @Override
  public void repairFrom(
      ValueReplicas replicas, StateMachine owner, BooleanSupplier replaceSnapshots) {
    state = owner;
  }

  @Override
  public boolean isDiskLow() {
    return isDiskLow.getAsBoolean();
  }

  @Override
  public void markFiles() {
    markedFiles = places.isEmpty() && garbage.isEmpty() ? 0 : simulator.random().between(1, 2);
    if (simulator.random().chance(0.1)) {
      readUntilNanos = simulator.nanos() + simulator.random().millis(100, 10_000).toNanos();
    }
  }

  @Override
  public int markedFiles() {
    return markedFiles;
  }

  @Override
  public int unerasedFiles() {
    simulator.countIf(!retired.isEmpty(), RareEvent.ERASURE_LEFT_FILE_TO_READER);
    return retired.isEmpty() ? 0 : 1;
  }

  @Override
  public void unmarkFiles() {
    markedFiles = 0;
  }

  /** Removes the files that the last snapshot has rewritten, and rewrites a marked one. */
  void beforeSnapshot() {
    if (simulator.nanos() >= readUntilNanos || isDiskLow()) {
      retired.forEach(place -> place.isErased = true);
      retired.clear();
    }
    if (markedFiles > 0 && --markedFiles == 0) {
      collect();
      retired.addAll(garbage);
      garbage.clear();
    }
  }

  /** Returns a check whether any of the present garbage is still on the disk. */
  BooleanSupplier keepsPresentGarbage() {
    Place last = garbage.isEmpty() ? null : garbage.getLast();
    return () -> last != null && !last.isErased;
  }

  /**
   * Returns a check whether the disk still has a value that the group has compacted by now.
   *
   * @param reference the group's state with all history that is not compacted
   */
  BooleanSupplier keepsCompactedValues(StateMachine reference, List<Value> copies) {
    Set<Value> needed = new HashSet<>(copies);
    BiConsumer<Key, VersionedValue> need =
        (_, version) -> {
          if (!version.isTombstone()) {
            needed.add(version.value());
          }
        };
    reference.keySpace().forEachVersion(need);
    reference.history().forEachVersion(need);
    List<Place> compacted =
        Stream.of(places, garbage, retired)
            .flatMap(List::stream)
            .filter(place -> !place.isBlock && !needed.contains(Value.wrap(place.bytes)))
            .toList();
    return () -> compacted.stream().anyMatch(place -> !place.isErased);
  }

  /** Gives up the values that the state does not have. */
  void collect() {
    if (state == null || places.isEmpty() || !state.forEachStored(this::mark)) {
      return;
    }
    for (Place place : places) {
      place.isCollected = !place.isLive;
      place.isLive = false;
      if (place.isCollected) {
        garbage.add(place);
      }
    }
    places.removeIf(place -> place.isCollected);
  }

  private void mark(StoredValue value) {
    Place place = (Place) Objects.requireNonNull(value.location());
    simulator.check(
        place.owner().equals(this) && !place.isCollected,
        () -> "a state has a value that was collected, or lies in the files of another group");
    place.isLive = true;
  }
}
