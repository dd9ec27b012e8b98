package io.raftkv.bootstrap.tools;

import io.raftkv.adapters.storage.offline.DumpSink;
import io.raftkv.adapters.storage.offline.SnapshotSummary;
import io.raftkv.application.backup.StoreIdentity;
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
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.state.Lease;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A printer of records for people: a line for each command, of names and values for grep. */
final class TextRecords implements DumpSink {
  private final Writer out;
  private final boolean values;

  /**
   * Creates a printer.
   *
   * @param out a buffered writer, which the caller flushes
   * @param values whether to print values, not only their sizes
   */
  TextRecords(Writer out, boolean values) {
    this.out = out;
    this.values = values;
  }

  private void line(String text) {
    try {
      out.write(text);
      out.write('\n');
    } catch (IOException e) {
      throw ToolException.ofOutput(e);
    }
  }

  @Override
  public void segment(String file) {
    line("segment " + Quoted.line(file));
  }

  @Override
  public void record(LogEntry entry, long offset, long durableIndex) {
    List<Command> commands = entry.batch().commands();
    String place =
        "index="
            + entry.index()
            + " offset="
            + offset
            + " durable="
            + durableIndex
            + " proposed="
            + time(entry.batch().proposedAtMillis());
    for (int i = 0; i < commands.size(); i++) {
      String which = commands.size() == 1 ? "" : " command=" + (i + 1) + "/" + commands.size();
      line(place + which + " " + command(commands.get(i)));
    }
  }

  private static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }

  private static String deadline(long millis) {
    return millis == Command.NO_DEADLINE ? "none" : time(millis);
  }

  private String command(Command command) {
    return switch (command) {
      case Command.Put(Key key, Value value, long deadline, Precondition condition, long lease) ->
          "put "
              + key(key)
              + value(value)
              + (deadline == Command.NO_DEADLINE ? "" : " deadline=" + time(deadline))
              + lease(lease)
              + condition(condition);
      case Command.Delete(Key key, Precondition condition) ->
          "delete " + key(key) + condition(condition);
      case Command.SetDeadline(Key key, long deadline) ->
          "set_deadline " + key(key) + " deadline=" + deadline(deadline);
      case Command.Idempotent(RequestId id, Command once, _) ->
          "request=" + id.client() + "/" + id.sequence() + " " + command(once);
      case Command.Authenticated(AuthContext authority, Command by) ->
          "user=" + authority.actor().userId() + " " + command(by);
      case Command.ChangeAccess(AccessChange change) ->
          "change_access change=" + AccessText.kind(change) + " " + AccessText.object(change);
      case Command.Batch(List<Command.Change> changes) -> "batch changes=" + changes(changes);
      case Command.Txn txn ->
          "txn compare="
              + txn.comparisons().size()
              + txn.comparisons().stream()
                  .map(comparison -> " [" + comparison(comparison) + "]")
                  .collect(Collectors.joining())
              + " then="
              + changes(txn.then())
              + " otherwise="
              + changes(txn.otherwise());
      case Command.Expire(List<Command.ExpiredKey> lapsed) ->
          "expire keys="
              + lapsed.size()
              + lapsed.stream()
                  .map(one -> " [" + key(one.key()) + " revision=" + one.revision() + "]")
                  .collect(Collectors.joining());
      case Command.SetStoreId(long id) -> "name_store id=" + HexFormat.of().toHexDigits(id);
      case Command.TwoPhaseOp(TwoPhaseCommand step) ->
          "claim_step step=" + ShardText.kind(step) + " " + ShardText.object(step);
      case Command.ShardOp(ShardCommand step) ->
          "shard_step step=" + ShardText.kind(step) + " " + ShardText.object(step);
      case Command.GrantLease(long id, long timeToLive, LeaseOwner owner) ->
          "grant_lease" + lease(id) + " ttl_ms=" + timeToLive + owner(owner);
      case Command.RevokeLease(long id) -> "revoke_lease" + lease(id);
      case Command.EndLeases(long term, List<Command.OverdueLease> leases) ->
          "end_leases term="
              + term
              + " leases="
              + leases.size()
              + leases.stream()
                  .map(one -> " [" + HexFormat.of().toHexDigits(one.id()) + "]")
                  .collect(Collectors.joining());
      case Command.DeleteRange delete ->
          "delete_range"
              + delete.ranges().stream()
                  .map(range -> " [" + range(range) + "]")
                  .collect(Collectors.joining())
              + (delete.whole() ? " whole" : "")
              + " keys_at_most="
              + delete.keysAtMost();
      case Command.Compact(long revision) -> "compact revision=" + revision;
      case Command.BumpRevision(long above) -> "leap_ahead above=" + above;
      case Command.OrderedTxn txn -> "ordered_txn " + branches(txn.branches());
    };
  }

  private static String lease(long id) {
    return id == Command.NO_LEASE ? "" : " lease=" + HexFormat.of().toHexDigits(id);
  }

  private String changes(List<Command.Change> changes) {
    return changes.size()
        + changes.stream()
            .map(change -> " [" + command(change) + "]")
            .collect(Collectors.joining());
  }

  private String comparison(Comparison comparison) {
    return key(comparison.key()) + test(comparison.relation(), comparison.operand());
  }

  private String test(Comparison.Relation relation, Operand operand) {
    return " "
        + relation.name().toLowerCase(Locale.ROOT)
        + switch (operand) {
          case Operand.Version(long version) -> " version=" + version;
          case Operand.CreateRevision(long made) -> " create_revision=" + made;
          case Operand.ModRevision(long written) -> " mod_revision=" + written;
          case Operand.Content(Value value) -> value(value);
          case Operand.Lease(long lease) -> " lease=" + HexFormat.of().toHexDigits(lease);
        };
  }

  private String branches(TxnTree branches) {
    return "compare="
        + branches.conditions().size()
        + branches.conditions().stream()
            .map(
                condition ->
                    " ["
                        + range(condition.range())
                        + test(condition.relation(), condition.operand())
                        + "]")
            .collect(Collectors.joining())
        + " then="
        + steps(branches.then())
        + " otherwise="
        + steps(branches.otherwise());
  }

  private String steps(List<TxnTree.Step> steps) {
    return steps.size()
        + steps.stream().map(step -> " [" + step(step) + "]").collect(Collectors.joining());
  }

  private String step(TxnTree.Step step) {
    return switch (step) {
      case TxnTree.Write.Put(Command.Put put) -> command(put);
      case TxnTree.Write.Rewrite(Key key, Value value, TxnTree.Lifetime lifetime) ->
          "rewrite "
              + key(key)
              + (value == null ? "" : " " + value(value))
              + (lifetime == null
                  ? ""
                  : " deadline=" + deadline(lifetime.deadlineMillis()) + lease(lifetime.lease()));
      case TxnTree.Write.Delete(KeyRange range) -> "delete " + range(range);
      case TxnTree.Step.Nested(TxnTree branches) -> "txn " + branches(branches);
    };
  }

  static String range(KeyRange range) {
    Key from = range.from();
    Key to = range.to();
    return (from == null ? "" : (range.fromInclusive() ? "from=" : "after=") + quoted(from))
        + (from == null || to == null ? "" : " ")
        + (to == null ? "" : (range.toInclusive() ? "to=" : "before=") + quoted(to));
  }

  private static String quoted(Key key) {
    return Quoted.of(key.asReadOnlyBuffer());
  }

  private static String owner(@Nullable LeaseOwner owner) {
    return owner == null ? "" : " root=" + (owner.root() == null ? "none" : key(owner.root()));
  }

  private static String key(Key key) {
    return "key=" + Quoted.of(key.asReadOnlyBuffer()) + " key_bytes=" + key.size();
  }

  private String value(Value value) {
    return (values ? " value=" + Quoted.of(value.asReadOnlyBuffer()) : "")
        + " value_bytes="
        + value.size();
  }

  private static String condition(Precondition condition) {
    return switch (condition) {
      case Precondition.None _ -> "";
      case Precondition.Exists _ -> " if=exists";
      case Precondition.Absent _ -> " if=absent";
      case Precondition.VersionIs(long version) -> " if=version:" + version;
      case Precondition.RevisionIn(List<Long> revisions) ->
          " if=revision:"
              + revisions.stream().map(String::valueOf).collect(Collectors.joining(","));
    };
  }

  @Override
  public void snapshot(String file, SnapshotSummary summary) {
    line(
        "snapshot "
            + Quoted.line(file)
            + " index="
            + summary.index()
            + " revision="
            + summary.revision()
            + " keys="
            + summary.keys()
            + " state_hash="
            + summary.hash().hex()
            + " created="
            + time(summary.createdAtMillis())
            + StoreIdentity.name(summary.storeId()).map(store -> " store=" + store).orElse(""));
  }

  @Override
  public void lease(Lease lease) {
    line(
        "lease="
            + HexFormat.of().toHexDigits(lease.id())
            + " ttl_ms="
            + lease.timeToLiveMillis()
            + " granted_at_index="
            + lease.grantIndex()
            + owner(lease.owner()));
  }

  @Override
  public void key(
      Key key,
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease) {
    line(
        key(key)
            + value(value)
            + " version="
            + version
            + " create_revision="
            + createRevision
            + " mod_revision="
            + modRevision
            + " deadline="
            + deadline(deadlineMillis)
            + lease(lease));
  }
}
