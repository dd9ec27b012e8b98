package io.raftkv.bootstrap.tools.dump;

import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.adapters.storage.offline.inspect.DumpSink;
import io.raftkv.application.cluster.StoreIdentity;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.Comparison.Operand;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The printer of {@code raftkv dump}, which lists the fields of each command, lease and key for a
 * {@link DumpFormat}. Each of them gets one line.
 */
final class DumpPrinter implements DumpSink {
  private final DumpFormat out;
  private final boolean values;
  private String file = "";

  /**
   * Creates a printer.
   *
   * @param values whether to print values, not only their sizes
   */
  DumpPrinter(DumpFormat out, boolean values) {
    this.out = out;
    this.values = values;
  }

  /** A writer of the fields of a line. */
  private interface Fields {
    void write() throws IOException;
  }

  private void line(Fields fields) {
    try {
      out.beginLine();
      out.jsonOnly("file", file);
      fields.write();
      out.endLine();
    } catch (IOException e) {
      throw ToolException.ofOutput(e);
    }
  }

  @Override
  public void segment(String segment) {
    file = segment;
    try {
      out.segment(segment);
    } catch (IOException e) {
      throw ToolException.ofOutput(e);
    }
  }

  @Override
  public void record(LogEntry entry, long offset, long durableIndex) {
    List<Command> commands = entry.batch().commands();
    for (int i = 0; i < commands.size(); i++) {
      int number = i + 1;
      line(
          () -> {
            out.field("index", entry.index());
            if (offset >= 0) {
              out.field("offset", offset);
              out.field("durable_index", durableIndex);
            }
            time("proposed_at", entry.batch().proposedAtMillis());
            out.position(number, commands.size());
            command(commands.get(number - 1));
          });
    }
  }

  @Override
  public void snapshot(String snapshot, SnapshotSummary summary) {
    file = snapshot;
    line(
        () -> {
          type("snapshot");
          out.textOnly(Quoted.line(file));
          out.field("index", summary.index());
          out.field("revision", summary.revision());
          out.field("keys", summary.keys());
          out.field("state_hash", summary.hash().hex());
          time("created_at", summary.createdAtMillis());
          Optional<String> store = StoreIdentity.name(summary.storeId());
          if (store.isPresent()) {
            out.field("store", store.get());
          }
        });
  }

  @Override
  public void lease(Lease lease) {
    line(
        () -> {
          out.jsonOnly("type", "lease");
          out.field("lease", hex(lease.id()));
          out.field("ttl_ms", lease.timeToLiveMillis());
          out.field("granted_at_index", lease.grantIndex());
          if (lease.checkpoint() > 0) {
            out.field("checkpoint", lease.checkpoint());
            out.field("remaining_ms", lease.remainingMillis());
          }
          owner(lease.owner());
        });
  }

  @Override
  public void key(Key key, VersionedValue versioned) {
    line(
        () -> {
          out.jsonOnly("type", "key");
          out.key(key);
          value(versioned.value());
          out.field("version", versioned.version());
          out.field("create_revision", versioned.createRevision());
          out.field("mod_revision", versioned.modRevision());
          deadline(versioned.deadlineMillis());
          leaseId(versioned.lease());
        });
  }

  @Override
  public void block(long firstRevision, long lastRevision, int bytes, List<HistoryRecord> records) {
    line(
        () -> {
          type("block").field("first_revision", firstRevision);
          out.field("last_revision", lastRevision);
          out.field("bytes", bytes);
        });
    records.forEach(record -> line(() -> history(record)));
  }

  private void history(HistoryRecord record) throws IOException {
    Changes changes = record.changes();
    type(record.kind().name().toLowerCase(Locale.ROOT)).field("revision", changes.revision());
    out.field("index", changes.index());
    time("at", changes.atMillis());
    if (changes.author() != null) {
      out.field("user_id", changes.author().toString());
    }
    if (!record.events().isEmpty()) { // they may have hashes of passwords
      out.field("events", record.events().size());
    }
    out.list("changes", changes.changes(), this::change);
  }

  private void change(KeyChange change) throws IOException {
    type(change.kind().name().toLowerCase(Locale.ROOT)).key(change.key());
    pastValue("value", change.now());
    pastValue("previous", change.before());
  }

  private void pastValue(String name, @Nullable VersionedValue version) throws IOException {
    if (version != null && !version.isTombstone()) {
      if (values && !(version instanceof VersionedValue.Stored)) {
        out.bytes(name, version.value().asReadOnlyBuffer());
      }
      out.field(name + "_bytes", version.value().size());
    }
  }

  private void command(Command command) throws IOException {
    switch (command) {
      case Command.Put put -> put(put);
      case Command.Delete(Key key, Precondition condition) -> {
        type("delete").key(key);
        out.precondition(condition);
      }
      case Command.SetDeadline(Key key, long deadline) -> {
        type("set_deadline").key(key);
        deadline(deadline);
      }
      case Command.Idempotent(RequestId id, Command inner, _) -> {
        out.request(id);
        command(inner);
      }
      case Command.Authenticated(AuthContext caller, Command inner) -> {
        out.field("user_id", caller.actor().userId().toString());
        command(inner);
      }
      case Command.SparingLocks(Command inner) -> command(inner);
      case Command.Labeled(var label, _, Command inner) -> {
        if (label.id() != null) {
          out.field("change_id", label.id().toString());
        }
        command(inner);
      }
      case Command.ChangeAccess(AccessChange change) ->
          summary("change_access", "change", Summary.of(change));
      case Command.Batch(List<Command.Change> changes) ->
          type("batch").list("changes", changes, this::command);
      case Command.Txn txn -> {
        type("txn").list("compare", txn.comparisons(), this::comparison);
        out.list("then", txn.then(), this::command);
        out.list("otherwise", txn.otherwise(), this::command);
      }
      case Command.OrderedTxn txn -> tree("ordered_txn", txn.branches());
      case Command.GrantLease(long id, long timeToLive, LeaseOwner owner) -> {
        type("grant_lease");
        leaseId(id);
        out.field("ttl_ms", timeToLive);
        owner(owner);
      }
      case Command.RevokeLease(long id) -> {
        type("revoke_lease");
        leaseId(id);
      }
      case Command.DeleteRange delete -> {
        type("delete_range").ranges(delete.ranges());
        out.flag("whole", delete.whole());
        out.field("keys_at_most", delete.keysAtMost());
      }
      case Command.Compact(long revision) -> type("compact").field("revision", revision);
      case Command.BumpRevision(long above) -> type("leap_ahead").field("above", above);
      case Command.Internal internal -> internal(internal);
    }
  }

  private void internal(Command.Internal command) throws IOException {
    switch (command) {
      case Command.Expire(List<Command.ExpiredKey> keys) ->
          type("expire").list("lapsed", keys, this::expiredKey);
      case Command.SetStoreId(long id) -> type("name_store").field("id", hex(id));
      case Command.TwoPhaseOp(TwoPhaseCommand step) ->
          summary("claim_step", "step", Summary.of(step));
      case Command.StandbyOp(
              StandbyCommand.Advance advance) -> // its records have values and hashes of passwords
          type("standby_step").field("writes", advance.writes());
      case Command.StandbyOp(StandbyCommand step) ->
          type("standby_role").words("step", List.of(step.toString()));
      case Command.ShardOp(ShardCommand step) -> summary("shard_step", "step", Summary.of(step));
      case Command.CheckpointLeases(long term, long number, List<Command.LeaseTime> leases) -> {
        type("checkpoint_leases").field("term", term);
        out.field("checkpoint", number);
        out.list("leases", leases, this::leaseTime);
      }
      case Command.EndLeases(long term, List<Command.OverdueLease> leases) -> {
        type("end_leases").field("term", term);
        out.words("leases", leases.stream().map(lease -> hex(lease.id())).toList());
      }
    }
  }

  private void leaseTime(Command.LeaseTime time) throws IOException {
    out.field("lease", hex(time.id()));
    out.field("remaining_ms", time.remainingMillis());
  }

  /** Writes the type of a command, and returns the format for its fields. */
  private DumpFormat type(String type) throws IOException {
    out.word("type", type);
    return out;
  }

  private void put(Command.Put put) throws IOException {
    type("put").key(put.key());
    value(put.value());
    if (put.deadlineMillis() == Command.NO_DEADLINE) {
      out.jsonOnly("deadline", null);
    } else {
      time("deadline", put.deadlineMillis());
    }
    leaseId(put.lease());
    out.precondition(put.precondition());
  }

  private void expiredKey(Command.ExpiredKey expired) throws IOException {
    out.key(expired.key());
    out.field("revision", expired.revision());
  }

  private void summary(String type, String kindName, Summary summary) throws IOException {
    type(type).field(kindName, summary.kind());
    out.word("object", summary.object());
  }

  private void comparison(Comparison comparison) throws IOException {
    out.key(comparison.key());
    test(comparison.relation(), comparison.operand());
  }

  private void condition(TxnTree.Condition condition) throws IOException {
    out.range(condition.range());
    test(condition.relation(), condition.operand());
  }

  private void test(Comparison.Relation relation, Operand operand) throws IOException {
    out.word("relation", relation.name().toLowerCase(Locale.ROOT));
    switch (operand) {
      case Operand.Version(long version) -> out.field("version", version);
      case Operand.CreateRevision(long revision) -> out.field("create_revision", revision);
      case Operand.ModRevision(long revision) -> out.field("mod_revision", revision);
      case Operand.Content(Value value) -> value(value);
      case Operand.Lease(long lease) -> out.field("lease", hex(lease));
    }
  }

  private void tree(String type, TxnTree tree) throws IOException {
    type(type).list("compare", tree.conditions(), this::condition);
    out.list("then", tree.then(), this::step);
    out.list("otherwise", tree.otherwise(), this::step);
  }

  private void step(TxnTree.Step step) throws IOException {
    switch (step) {
      case TxnTree.Write.Put(Command.Put put) -> put(put);
      case TxnTree.Write.Rewrite(Key key, Value value, TxnTree.Lifetime lifetime) -> {
        type("rewrite").key(key);
        if (value != null) {
          out.textOnly(""); // the text has two blanks here
          value(value);
        }
        if (lifetime != null) {
          deadline(lifetime.deadlineMillis());
          leaseId(lifetime.lease());
        }
      }
      case TxnTree.Write.Delete(KeyRange range) -> type("delete").range(range);
      case TxnTree.Step.Nested(TxnTree inner) -> tree("txn", inner);
    }
  }

  private void value(Value value) throws IOException {
    if (values) {
      out.bytes("value", value.asReadOnlyBuffer());
    }
    out.field("value_bytes", value.size());
  }

  private void deadline(long millis) throws IOException {
    if (millis == Command.NO_DEADLINE) {
      out.textOnly("deadline=none");
      out.jsonOnly("deadline", null);
    } else {
      time("deadline", millis);
    }
  }

  private void time(String name, long millis) throws IOException {
    out.field(name, Instant.ofEpochMilli(millis).toString());
  }

  private void leaseId(long id) throws IOException {
    if (id != Command.NO_LEASE) {
      out.field("lease", hex(id));
    }
  }

  private void owner(@Nullable LeaseOwner owner) throws IOException {
    if (owner != null) {
      out.owner(owner);
    }
  }

  /** Returns an id as text, since a number of 64 bits is too long for many programs. */
  private static String hex(long id) {
    return HexFormat.of().toHexDigits(id);
  }
}
