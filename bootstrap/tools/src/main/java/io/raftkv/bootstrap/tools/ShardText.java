package io.raftkv.bootstrap.tools;

import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import java.util.HexFormat;
import java.util.Locale;
import java.util.TreeSet;

/** Words for the steps of shards. */
final class ShardText {
  private ShardText() {}

  /** Returns the name of the kind of step. */
  static String kind(ShardCommand step) {
    return switch (step) {
      case ShardCommand.Add _ -> "add";
      case ShardCommand.SetStage _ -> "advance";
      case ShardCommand.SetReplicas _ -> "place";
      case ShardCommand.Merge _ -> "merge";
      case ShardCommand.KeepTogether _ -> "keep_together";
      case ShardCommand.AllowSplit _ -> "let_split";
      case ShardCommand.Remove _ -> "remove";
      case ShardCommand.Release _ -> "release";
      case ShardCommand.Ingest _ -> "adopt";
      case ShardCommand.Acquire _ -> "hold";
      case ShardCommand.Discard _ -> "discard";
      case ShardCommand.InstallAuthState _ -> "adopt_directory";
      case ShardCommand.AmendAuthState _ -> "amend_directory";
      case ShardCommand.Append _ -> "append";
      case ShardCommand.Renumber _ -> "renumber";
      case ShardCommand.Cancel _ -> "cancel";
      case ShardCommand.RegisterLeases _ -> "lend";
      case ShardCommand.KeepExpired _ -> "keep_lapsed";
      case ShardCommand.RequireFences _ -> "require_fences";
      case ShardCommand.CopyLease _ -> "copy_lease";
      case ShardCommand.EndCopies _ -> "end_copies";
    };
  }

  /** Returns the name of the kind of step. */
  static String kind(TwoPhaseCommand step) {
    return switch (step) {
      case TwoPhaseCommand.Prepare _ -> "take";
      case TwoPhaseCommand.Commit _ -> "commit";
      case TwoPhaseCommand.Resolve _ -> "settle";
      case TwoPhaseCommand.Forget _ -> "forget";
      case TwoPhaseCommand.PausePrepares _ -> "pause";
      case TwoPhaseCommand.RecordOutcome _ -> "remember";
    };
  }

  /** Returns what the step concerns, as names and values. */
  static String object(ShardCommand step) {
    return switch (step) {
      case ShardCommand.Add(var range, _, _) -> TextRecords.range(range);
      case ShardCommand.SetStage(long id, var stage, _) ->
          "shard=" + id + " stage=" + stage.name().toLowerCase(Locale.ROOT);
      case ShardCommand.SetReplicas(long id, var replicas) ->
          "shard=" + id + " nodes=" + String.join(",", new TreeSet<>(replicas.keySet()));
      case ShardCommand.Merge(long id, long into) -> "shard=" + id + " into=" + into;
      case ShardCommand.KeepTogether(var keys) ->
          TextRecords.range(keys.range()) + " quota=" + keys.quotaBytes();
      case ShardCommand.AllowSplit(var range) -> TextRecords.range(range);
      case ShardCommand.Remove(long id) -> "shard=" + id;
      case ShardCommand.Release release -> TextRecords.range(release.range());
      case ShardCommand.Ingest adopt ->
          "attempt="
              + adopt.attempt()
              + " keys="
              + adopt.arrivals().stream()
                  .map(TransferredKey::content)
                  .filter(c -> c != null)
                  .count()
              + " revision="
              + adopt.revision();
      case ShardCommand.Acquire hold ->
          TextRecords.range(hold.range()) + " revision=" + hold.revision();
      case ShardCommand.Discard discard -> TextRecords.range(discard.range());
      case ShardCommand.InstallAuthState(var entries) -> "entries=" + entries.size();
      case ShardCommand.AmendAuthState(_, var removed, var added) ->
          "removed=" + removed.size() + " added=" + added.size();
      case ShardCommand.Append(long attempt, _, int offset, var part) ->
          "attempt=" + attempt + " offset=" + offset + " bytes=" + part.size();
      case ShardCommand.Renumber(long id, long attempt) -> "shard=" + id + " attempt=" + attempt;
      case ShardCommand.Cancel(long id, long attempt) -> "shard=" + id + " attempt=" + attempt;
      case ShardCommand.RegisterLeases(long shard, var leases) ->
          "shard=" + shard + " leases=" + leases.size();
      case ShardCommand.KeepExpired _, ShardCommand.RequireFences _ -> "";
      case ShardCommand.CopyLease(var lease) -> "lease=" + HexFormat.of().toHexDigits(lease.id());
      case ShardCommand.EndCopies(var leases) -> "leases=" + leases.size();
    };
  }

  /** Returns what the step concerns, as names and values. */
  static String object(TwoPhaseCommand step) {
    return switch (step) {
      case TwoPhaseCommand.Prepare(var id, long home, var keys) ->
          "txn=" + id + " home=" + home + " ranges=" + keys.parts().size();
      case TwoPhaseCommand.Commit(var id, var own, var owed, _) ->
          "txn=" + id + " edits=" + own.size() + " other_shards=" + owed.size();
      case TwoPhaseCommand.Resolve(var id, var edits) -> "txn=" + id + " edits=" + edits.size();
      case TwoPhaseCommand.Forget(var id) -> "txn=" + id;
      case TwoPhaseCommand.PausePrepares(long millis) -> "ms=" + millis;
      case TwoPhaseCommand.RecordOutcome(_, var answer) ->
          "request=" + Quoted.line(answer.client()) + "/" + answer.sequence();
    };
  }

  /** Describes a shard of the table. */
  static String row(Shard shard) {
    return "shard " + shard.id() + ": " + TextRecords.range(shard.range()) + " on " + nodes(shard);
  }

  static String nodes(Shard shard) {
    return Quoted.line(String.join(", ", shard.replicas().keySet()));
  }
}
