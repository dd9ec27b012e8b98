package io.raftkv.bootstrap.tools.dump;

import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.bootstrap.tools.text.ShardText;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.shard.ShardCommand;
import java.util.HexFormat;
import java.util.Locale;
import java.util.TreeSet;

/**
 * A short description, for a dump, of a command about users, shards or two-phase commit. It has no
 * password hashes and no values. Scripts read these words, so they do not follow the names of the
 * classes.
 *
 * @param kind the kind of the command, in one word
 * @param object what the command concerns, as names and values
 */
record Summary(String kind, String object) {
  static Summary of(AccessChange change) {
    return switch (change) {
      case AccessChange.CreateFirstAdmin create ->
          new Summary("found", "user=" + create.admin().id());
      case AccessChange.ResetAdmin reset ->
          new Summary("reset_admin", "name=" + reset.admin().name());
      case AccessChange.AddUser add ->
          new Summary("add_user", "user=" + add.user().id() + " name=" + add.user().name());
      case AccessChange.DeleteUser delete -> new Summary("delete_user", "user=" + delete.userId());
      case AccessChange.SetRole set ->
          new Summary("set_role", "user=" + set.userId() + " role=" + set.role());
      case AccessChange.SetScope set ->
          new Summary("set_scope", "user=" + set.userId() + " scope=" + set.scope());
      case AccessChange.SetDisabled set ->
          new Summary("set_disabled", "user=" + set.userId() + " disabled=" + set.disabled());
      case AccessChange.UpdateUser update -> new Summary("update_user", "user=" + update.userId());
      case AccessChange.SetPassword set -> new Summary("set_password", "user=" + set.userId());
      case AccessChange.AddKey add ->
          new Summary("add_api_key", "api_key=" + add.key().id() + " user=" + add.key().userId());
      case AccessChange.DeleteKey delete ->
          new Summary("delete_api_key", "api_key=" + delete.keyId());
      case AccessChange.Revoke revoke ->
          new Summary(
              "revoke_token", "token=" + revoke.token().id() + " user=" + revoke.token().userId());
      case AccessChange.RecordKeyUse note ->
          new Summary("note_use", "api_keys=" + note.uses().size());
      case AccessChange.AddRole add -> new Summary("add_role", "role=" + add.role().name());
      case AccessChange.DeleteRole delete -> new Summary("delete_role", "role=" + delete.name());
      case AccessChange.GrantPermission grant ->
          new Summary(
              "grant_permission",
              "role=" + grant.role() + " permission=" + grant.permission().type());
      case AccessChange.RevokePermission revoke ->
          new Summary("revoke_permission", "role=" + revoke.role());
      case AccessChange.GrantRole grant ->
          new Summary("grant_role", "user=" + grant.userId() + " role=" + grant.role());
      case AccessChange.RevokeRole revoke ->
          new Summary("revoke_role", "user=" + revoke.userId() + " role=" + revoke.role());
      case AccessChange.EnableAuth _ -> new Summary("demand_credentials", "");
      case AccessChange.DisableAuth _ -> new Summary("end_demand", "");
    };
  }

  static Summary of(ShardCommand step) {
    return switch (step) {
      case ShardCommand.MapCommand change -> ofMap(change);
      case ShardCommand.Release release -> new Summary("release", ShardText.range(release.range()));
      case ShardCommand.Ingest ingest ->
          new Summary(
              "adopt",
              "attempt="
                  + ingest.epoch()
                  + " keys="
                  + keys(ingest)
                  + " revision="
                  + ingest.revision());
      case ShardCommand.Acquire acquire ->
          new Summary("hold", ShardText.range(acquire.range()) + " revision=" + acquire.revision());
      case ShardCommand.Discard discard -> new Summary("discard", ShardText.range(discard.range()));
      case ShardCommand.InstallAuthState(var entries) ->
          new Summary("adopt_directory", "entries=" + entries.size());
      case ShardCommand.AmendAuthState(_, var removed, var added) ->
          new Summary("amend_directory", "removed=" + removed.size() + " added=" + added.size());
      case ShardCommand.Append(long epoch, _, int offset, var part) ->
          new Summary("append", "attempt=" + epoch + " offset=" + offset + " bytes=" + part.size());
      case ShardCommand.RegisterLeases(long shard, var leases) ->
          new Summary("lend", "shard=" + shard + " leases=" + leases.size());
      case ShardCommand.KeepExpired _ -> new Summary("keep_lapsed", "");
      case ShardCommand.RequireFences _ -> new Summary("require_fences", "");
      case ShardCommand.CopyLease(var lease) ->
          new Summary("copy_lease", "lease=" + HexFormat.of().toHexDigits(lease.id()));
      case ShardCommand.EndCopies(var leases) ->
          new Summary("end_copies", "leases=" + leases.size());
    };
  }

  private static Summary ofMap(ShardCommand.MapCommand change) {
    return switch (change) {
      case ShardCommand.Add(var range, _, _) -> new Summary("add", ShardText.range(range));
      case ShardCommand.SetStage(long id, var stage, _) ->
          new Summary("advance", "shard=" + id + " stage=" + stage.name().toLowerCase(Locale.ROOT));
      case ShardCommand.SetReplicas(long id, var replicas) ->
          new Summary(
              "place",
              "shard=" + id + " nodes=" + String.join(",", new TreeSet<>(replicas.keySet())));
      case ShardCommand.Merge(long id, long into) ->
          new Summary("merge", "shard=" + id + " into=" + into);
      case ShardCommand.KeepTogether(var keys) ->
          new Summary(
              "keep_together", ShardText.range(keys.range()) + " quota=" + keys.quotaBytes());
      case ShardCommand.AllowSplit(var range) -> new Summary("let_split", ShardText.range(range));
      case ShardCommand.Remove(long id) -> new Summary("remove", "shard=" + id);
      case ShardCommand.Renumber(long id, long epoch) ->
          new Summary("renumber", "shard=" + id + " attempt=" + epoch);
      case ShardCommand.Cancel(long id, long epoch) ->
          new Summary("cancel", "shard=" + id + " attempt=" + epoch);
    };
  }

  private static long keys(ShardCommand.Ingest ingest) {
    return ingest.transferredKeys().stream().filter(key -> key.content() != null).count();
  }

  static Summary of(TwoPhaseCommand step) {
    return switch (step) {
      case TwoPhaseCommand.Prepare(var id, long primary, var keys) ->
          new Summary("take", "txn=" + id + " home=" + primary + " ranges=" + keys.parts().size());
      case TwoPhaseCommand.Commit(var id, var own, var secondaryWrites, _) ->
          new Summary(
              "commit",
              "txn=" + id + " edits=" + own.size() + " other_shards=" + secondaryWrites.size());
      case TwoPhaseCommand.Resolve(var id, var edits) ->
          new Summary("settle", "txn=" + id + " edits=" + edits.size());
      case TwoPhaseCommand.Forget(var id) -> new Summary("forget", "txn=" + id);
      case TwoPhaseCommand.PausePrepares(long millis) -> new Summary("pause", "ms=" + millis);
      case TwoPhaseCommand.RecordOutcome(_, var outcome) ->
          new Summary(
              "remember", "request=" + Quoted.line(outcome.client()) + "/" + outcome.sequence());
    };
  }
}
