package io.raftkv.bootstrap.tools;

import io.raftkv.domain.command.ClaimStep;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import java.util.HexFormat;
import java.util.Locale;
import java.util.TreeSet;

/** Words for the steps of shards. */
final class ShardText {
  private ShardText() {}

  /** Returns the name of the kind of step. */
  static String kind(ShardStep step) {
    return switch (step) {
      case ShardStep.Add _ -> "add";
      case ShardStep.Advance _ -> "advance";
      case ShardStep.Place _ -> "place";
      case ShardStep.Merge _ -> "merge";
      case ShardStep.KeepTogether _ -> "keep_together";
      case ShardStep.LetSplit _ -> "let_split";
      case ShardStep.Remove _ -> "remove";
      case ShardStep.Release _ -> "release";
      case ShardStep.Adopt _ -> "adopt";
      case ShardStep.Hold _ -> "hold";
      case ShardStep.Discard _ -> "discard";
      case ShardStep.AdoptDirectory _ -> "adopt_directory";
      case ShardStep.AmendDirectory _ -> "amend_directory";
      case ShardStep.Append _ -> "append";
      case ShardStep.Renumber _ -> "renumber";
      case ShardStep.Cancel _ -> "cancel";
      case ShardStep.Lend _ -> "lend";
      case ShardStep.KeepLapsed _ -> "keep_lapsed";
      case ShardStep.RequireFences _ -> "require_fences";
      case ShardStep.CopyLease _ -> "copy_lease";
      case ShardStep.EndCopies _ -> "end_copies";
    };
  }

  /** Returns the name of the kind of step. */
  static String kind(ClaimStep step) {
    return switch (step) {
      case ClaimStep.Take _ -> "take";
      case ClaimStep.Commit _ -> "commit";
      case ClaimStep.Settle _ -> "settle";
      case ClaimStep.Forget _ -> "forget";
      case ClaimStep.Pause _ -> "pause";
      case ClaimStep.Remember _ -> "remember";
    };
  }

  /** Returns what the step concerns, as names and values. */
  static String object(ShardStep step) {
    return switch (step) {
      case ShardStep.Add(var range, _, _) -> TextRecords.range(range);
      case ShardStep.Advance(long id, var stage, _) ->
          "shard=" + id + " stage=" + stage.name().toLowerCase(Locale.ROOT);
      case ShardStep.Place(long id, var replicas) ->
          "shard=" + id + " nodes=" + String.join(",", new TreeSet<>(replicas.keySet()));
      case ShardStep.Merge(long id, long into) -> "shard=" + id + " into=" + into;
      case ShardStep.KeepTogether(var keys) ->
          TextRecords.range(keys.range()) + " quota=" + keys.quotaBytes();
      case ShardStep.LetSplit(var range) -> TextRecords.range(range);
      case ShardStep.Remove(long id) -> "shard=" + id;
      case ShardStep.Release release -> TextRecords.range(release.range());
      case ShardStep.Adopt adopt ->
          "attempt="
              + adopt.attempt()
              + " keys="
              + adopt.arrivals().stream().map(Arrival::content).filter(c -> c != null).count()
              + " revision="
              + adopt.revision();
      case ShardStep.Hold hold -> TextRecords.range(hold.range()) + " revision=" + hold.revision();
      case ShardStep.Discard discard -> TextRecords.range(discard.range());
      case ShardStep.AdoptDirectory(var entries) -> "entries=" + entries.size();
      case ShardStep.AmendDirectory(_, var removed, var added) ->
          "removed=" + removed.size() + " added=" + added.size();
      case ShardStep.Append(long attempt, _, int offset, var part) ->
          "attempt=" + attempt + " offset=" + offset + " bytes=" + part.size();
      case ShardStep.Renumber(long id, long attempt) -> "shard=" + id + " attempt=" + attempt;
      case ShardStep.Cancel(long id, long attempt) -> "shard=" + id + " attempt=" + attempt;
      case ShardStep.Lend(long shard, var leases) -> "shard=" + shard + " leases=" + leases.size();
      case ShardStep.KeepLapsed _, ShardStep.RequireFences _ -> "";
      case ShardStep.CopyLease(var lease) -> "lease=" + HexFormat.of().toHexDigits(lease.id());
      case ShardStep.EndCopies(var leases) -> "leases=" + leases.size();
    };
  }

  /** Returns what the step concerns, as names and values. */
  static String object(ClaimStep step) {
    return switch (step) {
      case ClaimStep.Take(var id, long home, var keys) ->
          "txn=" + id + " home=" + home + " ranges=" + keys.parts().size();
      case ClaimStep.Commit(var id, var own, var owed, _) ->
          "txn=" + id + " edits=" + own.size() + " other_shards=" + owed.size();
      case ClaimStep.Settle(var id, var edits) -> "txn=" + id + " edits=" + edits.size();
      case ClaimStep.Forget(var id) -> "txn=" + id;
      case ClaimStep.Pause(long millis) -> "ms=" + millis;
      case ClaimStep.Remember(_, var answer) ->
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
