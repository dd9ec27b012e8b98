package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ListedValues;
import io.raftkv.adapters.storage.value.ReadAhead;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Any snapshot that refers to value files, and has correct checksums, is read or refused: by a
 * start, and as the whole snapshot that a backup or another node gets.
 */
final class IndexSnapshotFuzzTest implements FuzzTarget<byte[]> {
  private static final int THRESHOLD_BYTES = 10;

  /** Takes the history, and writes no value. */
  private static final ValueStore IN_PLACE =
      new ValueStore() {
        @Override
        public int thresholdBytes() {
          return 0;
        }
      };

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final Folder folder = disk.folder("snapshots");
  private final GroupValues values =
      new GroupValues(
          new ValueEnvironment(
              new ValueOptions(THRESHOLD_BYTES, 150, 1, 1 << 20, 0), Runnable::run));
  private final StateMachine machine =
      new StateMachine(
          new Retention(100, 1 << 20), RequestLimits.STANDARD, values, ChangeListener.NONE);

  private final List<byte[]> samples = new ArrayList<>();

  @Test
  void anySnapshotIsReadOrRefused() throws Exception {
    values.open(folder, List.of());
    addSample(
        false,
        put("a", 30, Command.NO_LEASE),
        put("b", 1, Command.NO_LEASE),
        put("c", 99, Command.NO_LEASE));
    addSample(false, new Command.GrantLease(7, 5_000, null), put("d", THRESHOLD_BYTES, 7));
    addSample(
        true,
        put("a", 2, Command.NO_LEASE),
        new Command.SetDeadline(Key.of("c"), 9),
        new Command.Delete(Key.of("b"), Precondition.NONE),
        new Command.RevokeLease(7),
        put("b", 20, Command.NO_LEASE));
    Fuzzer.run(this, 2_000);
  }

  private static Command put(String key, int bytes, long lease) {
    return new Command.Put(Key.of(key), Value.wrap(new byte[bytes]), 0, Precondition.NONE, lease);
  }

  private void addSample(boolean withHistory, Command... commands)
      throws IOException, MalformedBytesException {
    long index = machine.view().appliedIndex() + 1;
    var _ = machine.apply(new LogEntry(index, new CommandBatch(1, List.of(commands))));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (StateImage image = machine.image()) {
      SnapshotHeader header = new SnapshotHeader(image.view(), 1);
      var _ =
          SnapshotWriter.write(
              image, header, values.sync(), withHistory ? image.changes() : List.of(), out);
    }
    byte[] snapshot = out.toByteArray();
    byte[] whole = whole(snapshot);
    assertFalse(Arrays.equals(snapshot, whole));
    assertEquals(
        machine.view(),
        new SnapshotReader(source(whole))
            .open(SnapshotReader.WITHOUT_FILES)
            .load(new StateCheck())
            .view());
    int end = SnapshotFormat.BLOCK_HEADER_BYTES + SnapshotFormat.SHA256_BYTES;
    samples.add(Arrays.copyOf(snapshot, snapshot.length - end));
  }

  @Override
  public List<byte[]> samples() {
    return samples;
  }

  @Override
  public byte[] repair(byte[] input) {
    return SnapshotBytes.withChecksums(input);
  }

  /** Returns the whole snapshot. A backup reads the file again, so both readers get each input. */
  @Override
  public byte @Nullable [] parse(byte[] input) throws IOException {
    try {
      StateMachine started =
          new StateMachine(
              new Retention(100, 1 << 20), RequestLimits.STANDARD, IN_PLACE, ChangeListener.NONE);
      StateLoader loader = started.loader();
      started.install(
          loader, new SnapshotReader(source(input)).open(this::valuesIn).load(loader).view());
    } catch (MalformedBytesException refused) {
      // Most changes alter the state's hash, which only this reader checks.
    }
    try {
      return whole(input);
    } catch (MalformedBytesException refused) {
      return null;
    } catch (IOException e) {
      if (e.getCause() instanceof MalformedBytesException
          || e.getCause() instanceof UnreadableValueException) {
        return null;
      }
      throw e;
    }
  }

  private byte[] whole(byte[] snapshot) throws IOException, MalformedBytesException {
    SnapshotReader reader = new SnapshotReader(source(snapshot));

    if (reader.contents().files().isEmpty()) {
      throw new MalformedBytesException("not an index");
    }
    try (InputStream in =
        new WholeSnapshot(reader.open(this::valuesIn), true, ReadAhead.NONE, () -> {})) {
      return in.readAllBytes();
    }
  }

  private EntryCodec.Values valuesIn(List<FileExtent> files)
      throws IOException, MalformedBytesException {
    ListedValues listed = values.listed(folder, files);
    return (_, file, offset, size) -> listed.at(file, offset, size);
  }

  private static InputStream source(byte[] bytes) {
    return new ByteArrayInputStream(bytes);
  }

  @Override
  public long allocationMax(int inputBytes) {
    return (1 << 20) + 200L * inputBytes;
  }
}
