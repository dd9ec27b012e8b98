package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.LoggedTxn;
import io.raftkv.application.txn.OrderedTxnValidator;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.protocol.etcd.AlarmRequest;
import io.raftkv.protocol.etcd.AlarmType;
import io.raftkv.protocol.etcd.CompactionRequest;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseRevokeRequest;
import io.raftkv.protocol.etcd.Permission;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import io.raftkv.protocol.etcd.WalEntry;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the entries of etcd's log that its database lacks, as etcd would at its next start. The
 * log also has the requests that etcd refuses when it applies them. RaftKV's state machine runs the
 * writes, and its changes go into the store. For one thread.
 */
final class EtcdReplay {

  // These are numbers of fields: in a request, and in its header.
  private static final int VERSION_2 = 2;
  private static final int PUT = 4;
  private static final int DELETE = 5;
  private static final int TXN = 6;
  private static final int COMPACT = 7;
  private static final int GRANT = 8;
  private static final int REVOKE = 9;
  private static final int ALARM = 10;
  private static final int HEADER = 100;
  private static final int USER = 2;
  private static final int AUTH_REVISION = 3;

  /**
   * The fields that change nothing which is converted: id, header, reads, logins, remaining times
   * of leases, and facts about the cluster.
   */
  private static final Set<Integer> HARMLESS =
      Set.of(1, HEADER, 3, 1013, 1102, 1106, 1107, 1202, 1012, 11, 1300, 1301, 1302);

  private static final long LEASE_SECONDS_MIN = 2;
  private static final long LEASE_SECONDS_MAX = 9_000_000_000L;

  private final EtcdStore store;
  private final EtcdAuth auth;
  private final boolean isSince36;
  private @Nullable StateMachine machine;
  private String user = "";
  private long loginRevision;

  /**
   * Prepares the replay into a store.
   *
   * @param isSince36 whether all members ran etcd 3.6 or later, which lets an admin revoke a lease
   *     even with an outdated login. Of 3.4 and 3.5, only the later patch releases do
   */
  EtcdReplay(EtcdStore store, boolean isSince36) {
    this.isSince36 = isSince36;
    this.store = store;
    auth = store.auth();
  }

  /**
   * Applies the next entry.
   *
   * @throws InexactEntryException if its effect in etcd is unknown, or cannot be repeated
   */
  void apply(WalEntry entry) throws IOException {
    ProtoFields request = ProtoFields.of(entry.getType() == 0 ? entry.getData() : ByteString.EMPTY);
    if (request.fields().hasField(VERSION_2)) {
      return;
    }
    user = request.message(HEADER).bytes(USER).toStringUtf8();
    loginRevision = request.message(HEADER).number(AUTH_REVISION);
    try {
      for (int kind : request.fields().asMap().keySet()) {
        if (!HARMLESS.contains(kind)) {
          apply(kind, request.bytes(kind));
        }
      }
    } catch (InexactEntryException e) {
      throw new InexactEntryException(
          "its database lacks entry " + entry.getIndex() + " of its log, which " + e.getMessage());
    }
  }

  private void apply(int kind, ByteString content) throws IOException {
    if (kind >= PUT && kind <= REVOKE && store.hasAlarm(AlarmType.CORRUPT)) {
      return;
    }
    RequestOp.Builder single = RequestOp.newBuilder();
    switch (kind) {
      case PUT -> write(alone(single.setRequestPut(PutRequest.parseFrom(content))), true);
      case DELETE ->
          write(alone(single.setRequestDeleteRange(DeleteRangeRequest.parseFrom(content))), true);
      case TXN -> write(TxnRequest.parseFrom(content), false);
      case COMPACT -> store.compact(CompactionRequest.parseFrom(content).getRevision());
      case GRANT -> grant(LeaseGrantRequest.parseFrom(content));
      case REVOKE -> revoke(LeaseRevokeRequest.parseFrom(content).getID());
      case ALARM -> store.apply(AlarmRequest.parseFrom(content));
      default -> auth.apply(kind, content, user);
    }
  }

  private static TxnRequest alone(RequestOp.Builder operation) {
    return TxnRequest.newBuilder().addSuccess(operation).build();
  }

  private void write(TxnRequest request, boolean isSingle) throws InexactEntryException {
    if (hasPut(request)) {
      requireRoom();
    }
    LoggedTxn txn = translated(request);
    if (!isPermitted(txn)) {
      if (!isSingle && isPermitted(translated(checkedByAllVersions(request)))) {
        throw onlySomeVersionsPermit();
      }
      return;
    }
    if (txn.pastRevisions().stream()
        .anyMatch(at -> at < store.compacted() || at > store.revision())) {
      throw new InexactEntryException("may read a compacted or future revision");
    }
    var invalid = OrderedTxnValidator.validate(txn.transaction());
    if (invalid != null) {
      throw new InexactEntryException("is a transaction that RaftKV refuses: " + invalid);
    }
    run(new Command.OrderedTxn(OrderedTxnValidator.tree(txn.transaction()), Integer.MAX_VALUE));
  }

  private static boolean hasPut(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .anyMatch(
            one -> one.hasRequestPut() || (one.hasRequestTxn() && hasPut(one.getRequestTxn())));
  }

  /** Refuses to guess: some versions of etcd apply a logged write under the alarm at a restart. */
  private void requireRoom() throws InexactEntryException {
    if (store.hasAlarm(AlarmType.NOSPACE)) {
      throw new InexactEntryException(
          "adds data under the alarm NOSPACE, so only etcd knows its effect (make room there, and"
              + " run etcdctl alarm disarm)");
    }
  }

  private static LoggedTxn translated(TxnRequest request) throws InexactEntryException {
    try {
      return LoggedTxn.of(request);
    } catch (IllegalArgumentException e) {
      throw new InexactEntryException("is a request that RaftKV refuses: " + e.getMessage());
    }
  }

  private boolean isPermitted(LoggedTxn txn) throws InexactEntryException {
    KeyRanges readable = auth.permitted(user, loginRevision, Permission.Type.READ);
    KeyRanges writable = auth.permitted(user, loginRevision, Permission.Type.WRITE);
    for (KeyAccess access : txn.accesses()) {
      KeyRanges own = access.action() == Action.WRITE_KEYS ? writable : readable;
      if (own.isEmpty() || !own.covers(access.range())) {
        return false;
      }
      if (access.range().isEmpty() && !own.isAll()) {
        throw new InexactEntryException("needs a permission for an empty range");
      }
    }
    return txn.transaction().leases().allMatch(this::mayWriteKeysOf);
  }

  private boolean mayWriteKeysOf(long lease) {
    KeyRanges writable = auth.permitted(user, loginRevision, Permission.Type.WRITE);
    return writable.isAll() || machine().leases().firstKeyOutside(lease, writable) == null;
  }

  /** Older versions check neither nested transactions, nor the leases and old values of puts. */
  private static TxnRequest checkedByAllVersions(TxnRequest request) {
    TxnRequest.Builder checked = TxnRequest.newBuilder().addAllCompare(request.getCompareList());
    Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .filter(operation -> !operation.hasRequestTxn())
        .map(RequestOp::toBuilder)
        .forEach(
            operation -> {
              if (operation.hasRequestPut()) {
                operation.getRequestPutBuilder().clearLease().clearPrevKv();
              }
              checked.addSuccess(operation);
            });
    return checked.build();
  }

  private static InexactEntryException onlySomeVersionsPermit() {
    return new InexactEntryException("only some versions of etcd permit to its user");
  }

  private void grant(LeaseGrantRequest request) throws InexactEntryException {
    requireRoom();
    if (request.getID() != Command.NO_LEASE && request.getTTL() <= LEASE_SECONDS_MAX) {
      Lease lease = store.grant(request.getID(), Math.max(LEASE_SECONDS_MIN, request.getTTL()));
      run(new Command.GrantLease(lease.id(), lease.timeToLiveMillis()));
    }
  }

  private void revoke(long lease) throws InexactEntryException {
    if ((isSince36 && auth.isAdmin(user)) || mayWriteKeysOf(lease)) {
      run(new Command.RevokeLease(lease));
      store.revoke(lease);
    } else if (auth.isAdmin(user)) { // with a login from before the last change of users or roles
      throw onlySomeVersionsPermit();
    }
  }

  private void run(Command command) {
    StateMachine state = machine();
    var _ =
        state.apply(
            new LogEntry(state.view().appliedIndex() + 1, new CommandBatch(0, List.of(command))));
  }

  /** Loads the keys when the first entry needs them. */
  private StateMachine machine() {
    if (machine != null) {
      return machine;
    }
    ValueStore inDatabase =
        new ValueStore() {
          @Override
          public Value keep(Value value) {
            return value;
          }
        };
    StateMachine loaded =
        new StateMachine(
            new Retention(1, 0), RequestLimits.STANDARD, inDatabase, store.keys()::apply);
    StateLoader loader = loaded.loader();
    store.leases().forEach(loader::add);
    store
        .keys()
        .scan(
            KeyRange.ALL,
            entry -> {
              VersionedValue one = entry.versioned();
              loader.add(
                  entry.key(),
                  one.value(),
                  one.version(),
                  one.createRevision(),
                  one.modRevision(),
                  one.deadlineMillis(),
                  one.lease());
              return true;
            });
    loaded.install(
        loader, new AppliedState(0, 1, store.keys().revision(), loader.keys(), 0, loader.hash()));
    machine = loaded;
    return loaded;
  }
}
