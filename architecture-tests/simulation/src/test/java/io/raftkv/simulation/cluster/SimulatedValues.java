package io.raftkv.simulation.cluster;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.engine.Simulator;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A value log whose cache misses by chance, so that requests and events wait for the disk. It
 * collects garbage as the real one does, and checks that the state never gets a collected value
 * back.
 */
final class SimulatedValues implements ValueLog {
  private final Simulator simulator;
  private final int thresholdBytes;
  private final List<Place> places = new ArrayList<>();

  SimulatedValues(Simulator simulator, int thresholdBytes) {
    this.simulator = simulator;
    this.thresholdBytes = thresholdBytes;
  }

  private final class Place implements StoredValue.Location {
    private final byte[] bytes;
    private boolean isLive;
    private boolean isCollected;

    Place(byte[] bytes) {
      this.bytes = bytes;
    }

    SimulatedValues owner() {
      return SimulatedValues.this;
    }

    @Override
    public byte[] read() {
      simulator.count(RareEvent.VALUE_READ_FROM_DISK);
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
  public boolean keepsHistory() {
    return thresholdBytes < Integer.MAX_VALUE;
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
  public @Nullable Refusal unavailableReason() {
    return null;
  }

  /** Gives up the values that the state does not have. */
  void collect(StateMachine state) {
    if (places.isEmpty() || !state.forEachStored(this::mark)) {
      return;
    }
    for (Place place : places) {
      place.isCollected = !place.isLive;
      place.isLive = false;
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
