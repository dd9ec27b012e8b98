package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.history.HistoryCursor;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Any snapshot with blocks and correct checksums is loaded or refused. A read of the loaded history
 * fails only as damage does.
 */
final class HistorySnapshotFuzzTest implements FuzzTarget<StateMachine> {
  private static final Retention RETENTION = new Retention(1_000, 4_000, 1 << 20, 1 << 20);
  private static final int KEYS = 3;

  @Test
  void anyHistoryIsReadOrRefused() throws Exception {
    Fuzzer.run(this, 3_000);
  }

  /** Returns a replica with all kinds of changes, some events and attachments. */
  static BlockReplica sample(Retention retention, int commands) {
    BlockReplica replica = new BlockReplica(retention);
    for (int i = 1; i <= commands; i++) {
      Command command =
          switch (i % 7) {
            case 0 -> new Command.Delete(key(i), Precondition.NONE);
            case 2 -> new Command.Batch(List.of(put(i), put(i + 1), put(i + 2)));
            case 3 -> new Command.SetDeadline(key(i), 1_000_000);
            case 4 -> new Command.GrantLease(i, 5_000);
            default -> put(i);
          };
      var _ = replica.state.apply(new LogEntry(i, new CommandBatch(i, List.of(command))));
      replica.pack();
    }
    return replica;
  }

  private static Key key(int number) {
    return Key.of("k" + number % KEYS);
  }

  private static Command.Change put(int number) {
    byte[] value = new byte[number % 8 == 3 ? 80 : 35];
    new SplittableRandom(number).nextBytes(value);
    return new Command.Put(key(number), Value.wrap(value), 0, Precondition.NONE);
  }

  @Override
  public List<byte[]> samples() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (StateImage image = sample(RETENTION, 17).state.image()) {
      var _ = SnapshotWriter.write(image, new SnapshotHeader(image.view(), 0), List.of(), out);
    }
    int end = SnapshotFormat.BLOCK_HEADER_BYTES + SnapshotFormat.SHA256_BYTES;
    return List.of(Arrays.copyOf(out.toByteArray(), out.size() - end));
  }

  @Override
  public byte[] repair(byte[] input) {
    return SnapshotBytes.withChecksums(input);
  }

  @Override
  public @Nullable StateMachine parse(byte[] input) throws IOException {
    StateMachine state = new BlockReplica(RETENTION).state;
    StateLoader loader = state.loader();
    try {
      SnapshotReader reader = new SnapshotReader(new ByteArrayInputStream(input));
      state.install(loader, reader.open(SnapshotReader.WITHOUT_FILES).load(loader).view());
      return state;
    } catch (MalformedBytesException refused) {
      return null;
    }
  }

  @Override
  public void check(StateMachine state) {
    PastKeys past = state.past();
    long newest = Math.min(20, state.view().revision());
    for (long at = 0; at <= newest; at++) {
      long revision = at;
      read(
          () ->
              past.scan(
                  KeyRange.ALL, revision, revision % 2 == 0, entry -> load(entry.versioned())));
      read(() -> load(past.get(key((int) revision), revision)));
      read(() -> past.revisionAt(past.reachedMillis(revision)));
    }
    read(
        () ->
            past.reader()
                .visitBack(
                    List.of(KeyRange.ALL),
                    0,
                    newest,
                    piece -> load(piece.changes().changes().getFirst().now())));
    read(
        () -> {
          HistoryCursor cursor = past.reader().cursorAfter(0);
          for (HistoryRecord next = cursor.next(); next != null; next = cursor.next()) {
            next.changes().changes().forEach(change -> load(change.before()));
          }
        });
  }

  private static boolean load(@Nullable VersionedValue version) {
    if (version != null && !version.isTombstone()) {
      assertEquals(version.value().size(), version.value().toByteArray().length);
    }
    return true;
  }

  private static void read(Runnable reading) {
    try {
      reading.run();
    } catch (UnreadableValueException damaged) {
      // This is the only failure that callers expect.
    }
  }

  @Override
  public long allocationMax(int inputBytes) {
    return (1 << 20) + 200L * inputBytes;
  }
}
