package io.raftkv.bootstrap.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tools show leases, and none is needed where their keys go. */
final class LeaseToolsTest {
  private static final long LEASE = 0xabcL;
  private static final String SNAPSHOT = "snapshots/snapshot-00000000000000000004.rkv";

  @TempDir private Path folder;

  @BeforeEach
  void write() throws IOException {
    WriteAheadLog log =
        new WriteAheadLog(
            folder,
            DataKeys.none(),
            GroupValues.off(),
            new WalOptions(4096, true, 1_000, true, 0),
            WalObserver.NONE);
    StateMachine machine = new StateMachine(new Retention(10, 1 << 20), ChangeListener.NONE);
    assertInstanceOf(LogStart.Ready.class, log.start(ReplicatedState.of(machine)));
    for (Command command :
        List.of(
            new Command.GrantLease(LEASE, 5_000),
            new Command.Put(Key.of("a"), Value.of("x"), 0, Precondition.NONE, LEASE),
            new Command.Put(Key.of("b"), Value.of("y"), 0, Precondition.NONE),
            new Command.Put(Key.of("lock/abc"), Value.EMPTY, 0, Precondition.NONE, LEASE))) {
      var _ = log.append(new CommandBatch(1_000, List.of(command))).join();
    }
    assertInstanceOf(SnapshotReply.Taken.class, log.snapshot().join());
    log.close();
  }

  private static List<String> lines(String... arguments) {
    Ended ended = Ended.of(new byte[0], arguments);
    assertEquals("", ended.err());
    assertEquals(0, ended.code());
    return ended.out().lines().toList();
  }

  private String snapshot() {
    return folder.resolve(SNAPSHOT).toString();
  }

  @Test
  void aDumpShowsLeasesAndWhichKeysTheyHave() {
    List<String> text = lines("dump", "--from", snapshot());
    assertEquals("lease=0000000000000abc ttl_ms=5000 granted_at_index=1", text.get(1));
    assertEquals(
        "key=\"a\" key_bytes=1 value_bytes=1 version=1 create_revision=1 mod_revision=1"
            + " deadline=none lease=0000000000000abc",
        text.get(2));
    List<String> json = lines("dump", "--json", "--from", snapshot());
    assertEquals(
        "{\"file\":\""
            + snapshot()
            + "\",\"type\":\"lease\",\"lease\":\"0000000000000abc\",\"ttl_ms\":5000,"
            + "\"granted_at_index\":1}",
        json.get(1));
  }

  @Test
  void aKeyWithALeaseIsExportedOnRequestUnlessItIsOfALock() {
    String file = snapshot();
    assertEquals(List.of("{\"key\":\"b\",\"value\":\"y\"}"), lines("export", "--from", file));
    assertEquals(
        List.of(
            "{\"key\":\"a\",\"value\":\"x\",\"ttl\":5000,\"mark\":\"first\"}",
            "{\"key\":\"b\",\"value\":\"y\",\"mark\":\"last\"}"),
        lines("export", "--with-leases", "--from", file));
  }
}
