package io.raftkv.adapters.storage.offline;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.offline.folder.OfflineFolder;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.Stored;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Creates data folders on a real disk, with the log of a standalone server. */
public final class OfflineData {
  private OfflineData() {}

  /**
   * Returns the entry with this number as {@link #fill} writes it: a put with a deadline and a
   * request id, and an identity for the store. The identity in the first entry counts.
   */
  public static CommandBatch batch(long number) {
    return new CommandBatch(
        1_000 + number,
        List.of(
            new Command.Idempotent(
                new RequestId("client", number),
                new Command.Put(
                    Key.of("k" + number % 7), Value.of("v" + number), 9_000_000, Precondition.NONE),
                null),
            new Command.SetStoreId(number)));
  }

  /**
   * Starts the log of a server, writes this many entries and closes the log.
   *
   * @param snapshotAfter the number of entries after which a snapshot is taken; 0 for no snapshot
   */
  public static AppliedState fill(Path data, int entries, int snapshotAfter) throws IOException {
    WriteAheadLog log =
        new WriteAheadLog(
            data,
            DataKeys.none(),
            GroupValues.off(),
            new WalOptions(WalOptions.MIN_SEGMENT_BYTES, true, 1_000_000, true, 100),
            WalObserver.NONE);
    StateMachine machine = new StateMachine(new Retention(10, 1 << 20), ChangeListener.NONE);
    assertInstanceOf(LogStart.Ready.class, log.start(ReplicatedState.of(machine)));
    try {
      for (int i = 1; i <= entries; i++) {
        long number = machine.view().appliedIndex() + 1;
        assertInstanceOf(AppendReply.Applied.class, log.append(batch(number)).join());
        if (i == snapshotAfter) {
          assertInstanceOf(SnapshotReply.Taken.class, log.snapshot().join());
        }
      }
      return machine.view();
    } finally {
      log.close();
    }
  }

  /** Starts the log and returns the recovered state. */
  public static AppliedState start(Path data) throws IOException {
    return fill(data, 0, 0);
  }

  /** Runs the work of a tool on folders of a simulated disk. */
  @SuppressWarnings("exports") // only tests of this module call it
  public static <R> ToolResult<R> locked(
      Folder log, Folder snapshots, Purpose purpose, OfflineFolder.Work<R> work)
      throws IOException {
    DataDirectory found =
        new DataDirectory(
            Path.of("data"),
            new Stored.Valid<>(List.of("snapshots/", "wal/")),
            new Stored.Valid<>(log.list()),
            new Stored.Valid<>(snapshots.list()),
            new Stored.Absent<>(),
            new Stored.Absent<>(),
            new Stored.Absent<>(),
            new Stored.Absent<>(),
            null);
    return new OfflineFolder(found, log, snapshots).locked(purpose, _ -> found, work);
  }
}
