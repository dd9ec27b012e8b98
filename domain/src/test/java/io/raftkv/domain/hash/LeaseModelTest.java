package io.raftkv.domain.hash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies random commands about leases to a state machine and to two plain maps. */
final class LeaseModelTest {
  private static final int LEASES = 5;

  private final StateMachine machine =
      new StateMachine(new Retention(50, 1 << 20), ChangeListener.NONE);
  private final Map<Long, Long> leases = new TreeMap<>(); // the index of each lease's grant
  private final Map<String, Long> keys = new TreeMap<>(); // the lease of each key, or 0

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void leasesAndKeysAreThoseOfTheModel(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (long index = 1; index <= 2_000; index++) {
      long revision = machine.view().revision();
      int before = keys.size();
      Command command = random(random, index);
      machine.apply(new LogEntry(index, new CommandBatch(0, List.of(command))));
      if (command instanceof Command.RevokeLease || command instanceof Command.EndLeases) {
        int steps = keys.size() < before ? 1 : 0;
        assertEquals(revision + steps, machine.view().revision(), "keys leave at one revision");
      }
      assertEquals(keys, keysOfMachine(), () -> "after " + command);
      assertEquals(
          List.copyOf(leases.keySet()), machine.leases().all().stream().map(Lease::id).toList());
      leases.keySet().forEach(this::assertKeysOfLease);
      assertEquals(recounted(), List.of(machine.view().hash(), machine.bytes()));
    }
  }

  /** Returns a random command, after it was applied to the model. */
  private Command random(SplittableRandom random, long index) {
    long lease = random.nextInt(1, LEASES + 1);
    String key = "k" + random.nextInt(12);
    return switch (random.nextInt(10)) {
      case 0, 1 -> {
        leases.putIfAbsent(lease, index);
        yield new Command.GrantLease(lease, 1_000 + index);
      }
      case 2 -> {
        end(lease);
        yield new Command.RevokeLease(lease);
      }
      case 3 -> overdue(random);
      case 4 -> {
        keys.remove(key);
        yield new Command.Delete(Key.of(key), Precondition.NONE);
      }
      case 5 -> new Command.SetDeadline(Key.of(key), index);
      case 6 -> {
        String other = "k" + random.nextInt(12);
        if (leases.containsKey(lease)) {
          keys.put(key, lease);
          keys.put(other, 0L);
        }
        yield new Command.Batch(List.of(put(key, lease), put(other, 0)));
      }
      default -> {
        long attached = random.nextBoolean() ? lease : 0;
        if (attached == 0 || leases.containsKey(lease)) {
          keys.put(key, attached);
        }
        yield put(key, attached);
      }
    };
  }

  private Command overdue(SplittableRandom random) {
    List<Command.OverdueLease> named = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      long id = random.nextInt(1, LEASES + 1);
      boolean isLatest = random.nextInt(4) > 0;
      long granted = leases.getOrDefault(id, 1L);
      named.add(new Command.OverdueLease(id, isLatest ? granted : granted + 1));
      if (isLatest) {
        end(id);
      }
    }
    return new Command.EndLeases(0, named);
  }

  private void end(long lease) {
    if (leases.remove(lease) != null) {
      keys.values().removeIf(attached -> attached == lease);
    }
  }

  private static Command.Put put(String key, long lease) {
    return new Command.Put(Key.of(key), Value.of(key), 0, Precondition.NONE, lease);
  }

  private Map<String, Long> keysOfMachine() {
    Map<String, Long> found = new TreeMap<>();
    machine
        .keySpace()
        .scan(
            KeyRange.ALL,
            machine.view().revision(),
            false,
            entry -> {
              found.put(entry.key().utf8(), entry.versioned().lease());
              return true;
            });
    return found;
  }

  private void assertKeysOfLease(long lease) {
    List<String> attached = new ArrayList<>();
    machine.leases().keys(lease).forEach(key -> attached.add(key.utf8()));
    assertEquals(
        keys.entrySet().stream()
            .filter(entry -> entry.getValue() == lease)
            .map(Map.Entry::getKey)
            .toList(),
        attached);
  }

  /** Returns the hash and the size of the state, computed anew. */
  private List<Object> recounted() {
    StateHash hash = new StateHash();
    long[] bytes = {(long) MemoryEstimate.LEASE_BYTES * leases.size()};
    machine.leases().all().forEach(hash::add);
    machine
        .keySpace()
        .scan(
            KeyRange.ALL,
            machine.view().revision(),
            false,
            entry -> {
              hash.add(entry.key(), entry.versioned());
              bytes[0] += MemoryEstimate.of(entry.key(), entry.versioned());
              return true;
            });
    return List.of(hash.current(), bytes[0]);
  }
}
