package io.raftkv.bootstrap.etcd.convert;

import static io.raftkv.bootstrap.etcd.convert.WalBytes.field;
import static io.raftkv.bootstrap.etcd.convert.WalBytes.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.protocol.etcd.AlarmRequest;
import io.raftkv.protocol.etcd.AlarmType;
import io.raftkv.protocol.etcd.AuthRoleAddRequest;
import io.raftkv.protocol.etcd.LeaseRevokeRequest;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.WalEntry;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests entries that seeded swaps hardly reach. The database is at revision 12, compacted at 5. Its
 * lease 77 has the key {@code leased}, and its user ann may write {@code app/} and {@code y} on.
 */
final class EtcdReplayTest {
  private static final int PUT = 4;
  private static final int TXN = 6;
  private static final int REVOKE = 9;

  @TempDir private Path folder;
  private EtcdDatabase database;
  private EtcdStore store;
  private EtcdReplay replay;
  private long loginRevision;

  @BeforeEach
  void open() throws IOException {
    try (var zip = FileSystems.newFileSystem(Path.of("src/test/resources/etcd/folders.zip"))) {
      database =
          EtcdStore.openSnapshot(Files.copy(zip.getPath("snapshot.db"), folder.resolve("db")));
    }
    store = new EtcdStore(database);
    replay = new EtcdReplay(store, false);
    loginRevision = store.auth().revision();
  }

  @AfterEach
  void close() throws IOException {
    database.close();
  }

  /** Applies a request, and returns whether it has made a revision. */
  private boolean apply(String user, int kind, Message request) throws IOException {
    long before = store.revision();
    ByteString header = field(100, message(1, ByteString.copyFromUtf8(user), loginRevision));
    replay.apply(
        WalEntry.newBuilder()
            .setIndex(99)
            .setData(header.concat(field(kind, request.toByteString())))
            .build());
    return store.revision() > before;
  }

  private void assertInexact(String why, String user, int kind, Message request) {
    String text =
        assertThrows(InexactEntryException.class, () -> apply(user, kind, request)).toString();
    assertTrue(text.contains("entry 99") && text.contains(why), text);
  }

  private static PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  private static TxnRequest.Builder txn(PutRequest.Builder put) {
    return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
  }

  private static LeaseRevokeRequest revocation() {
    return LeaseRevokeRequest.newBuilder().setID(77).build();
  }

  @Test
  void aRequestThatEtcdDeniesHasNoEffect() throws IOException {
    assertFalse(apply("", PUT, put("app/1").build()));
    assertFalse(apply("ann", PUT, put("b").build()));
    assertFalse(apply("ann", PUT, put("y").setPrevKv(true).build()));
    assertFalse(apply("ann", PUT, put("app/1").setLease(77).build()));
    assertFalse(apply("ann", REVOKE, revocation()));
    assertFalse(apply("root", PUT, put("app/1").setLease(1234).build()));
    assertTrue(apply("ann", PUT, put("app/1").build()));
    assertTrue(apply("root", REVOKE, revocation()));
    assertEquals(1, store.leases().size());
  }

  @Test
  void onlyAChangeOfUsersThatSucceedsOutdatesLogins() throws IOException {
    AuthRoleAddRequest role = AuthRoleAddRequest.newBuilder().setName("new").build();
    var _ = apply("ann", 1200, role);
    assertTrue(apply("root", PUT, put("b").build()));
    var _ = apply("root", 1200, role);
    assertFalse(apply("root", PUT, put("b").build()));
    assertInexact("only some versions", "root", REVOKE, revocation());
    replay = new EtcdReplay(store, StoppedEtcd.isSince36(database));
    assertFalse(apply("ann", REVOKE, revocation()));
    assertTrue(apply("root", REVOKE, revocation()));
  }

  @Test
  void aFullStoreTakesOnlyDeletions() throws IOException {
    AlarmRequest.Builder alarm = AlarmRequest.newBuilder().setAlarm(AlarmType.NOSPACE);
    var _ = apply("", 10, alarm.setAction(AlarmRequest.AlarmAction.ACTIVATE).build());
    assertInexact("NOSPACE", "root", TXN, txn(put("b")).build());
    RequestOp.Builder nested = RequestOp.newBuilder().setRequestTxn(txn(put("b")));
    assertInexact("NOSPACE", "root", TXN, TxnRequest.newBuilder().addFailure(nested).build());
    assertTrue(apply("root", REVOKE, revocation()));
    var _ = apply("", 10, alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE).build());
    assertTrue(apply("root", PUT, put("b").build()));
  }

  @Test
  void anEntryWithAnUncertainEffectIsRefused() throws IOException {
    assertInexact("unknown kind 77", "root", 77, revocation());
    TxnRequest nested =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestTxn(txn(put("b"))))
            .build();
    assertInexact("only some versions", "ann", TXN, nested);
    assertTrue(apply("root", TXN, nested));
    RangeRequest.Builder past = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
    RequestOp.Builder read = RequestOp.newBuilder();
    assertInexact(
        "compacted",
        "root",
        TXN,
        txn(put("b")).addSuccess(read.setRequestRange(past.setRevision(4))).build());
    assertTrue(
        apply(
            "root",
            TXN,
            txn(put("b")).addSuccess(read.setRequestRange(past.setRevision(5))).build()));
  }
}
