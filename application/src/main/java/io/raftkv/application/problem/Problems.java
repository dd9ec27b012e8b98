package io.raftkv.application.problem;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.kv.TxnReply;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.problem.Problem.Kind;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.command.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;

/**
 * Maps refusals, denials and failed reads and writes to the {@link Problem}s that several APIs
 * report.
 */
public final class Problems {
  private static final String FORBIDDEN = "forbidden";

  private Problems() {}

  /** Returns the problem of a request that the store did not take. */
  public static Problem of(Refusal why) {
    return switch (why) {
      case OVERLOADED -> unavailable("overloaded", "too many requests wait; retry later");
      case NO_LEADER ->
          unavailable(
              "no_leader",
              "no leader was found in time; retry; GET /ready says which members answer");
      case STORE_FULL ->
          new Problem(
              Kind.NO_ROOM,
              "store_full",
              "the store is full; delete what nobody needs, or raise the heap,"
                  + " performance.memory_budget, storage.quota_bytes or storage.disk_quota_bytes;"
                  + " the alarm store_full in the node's log says which");
      case OVER_QUOTA ->
          new Problem(
              Kind.NO_ROOM,
              "store_full",
              "the quota of this tenant or shard is used up; delete keys or leases that nobody"
                  + " needs, or have an admin raise it with kvcli shard keep-together PREFIX --quota"
                  + " SIZE");
      case DISK_FULL -> unavailable("disk_full", "the disk is full; make room, then retry");
      case LOG_STALLED ->
          unavailable(
              "log_stalled",
              "the log gets no new file, or has just failed; see the server's log, then retry");
      case LOG_FAILED ->
          unavailable("log_failed", "the log cannot be written; see the log, then restart");
      case TIMED_OUT -> unavailable("timeout", "the request waited too long; retry");
      case RECOVERING ->
          unavailable("recovering", "this node reads its log, or copies its primary; retry later");
      case REMOVED ->
          unavailable("removed", "this node was removed from its cluster; use another one");
      case DIVERGED ->
          unavailable(
              "diverged", "this node's state differs from that of the others; use another one");
      case OUTDATED ->
          unavailable(
              "outdated", "this node runs an older version than the others; use another one");
      case UPGRADING ->
          unavailable(
              "upgrading",
              "some nodes run a version that does not know this write, or have never started; start or upgrade all, then retry");
      case TOO_LARGE ->
          new Problem(
              Kind.TOO_LARGE,
              "request_too_large",
              "the write is larger than a log entry may be, or needs too many values from disk; split it");

      case MOVED ->
          unavailable(
              "keys_moving",
              "the keys are moving to another shard, wait for a transaction, or no node has their shard open; retry, and if it lasts, see kvcli shard list and the nodes' logs");
      case NOT_PRIMARY ->
          unavailable(
              "standby",
              "this cluster is a standby, or demoted: it takes no writes, and its keys may be old; use the primary, or read with consistency=stale (kvcli: --stale)");
      case SHUTTING_DOWN -> unavailable("shutting_down", "this node stops; use another one");
    };
  }

  /** Returns the problem of a caller who may not do what it asks for. */
  public static Problem of(Denial why) {
    String reason = DenialMessages.of(why);
    return switch (why) {
      case NO_CREDENTIAL, NO_USER, USER_DISABLED, NO_KEY, KEY_EXPIRED, TOKEN_REVOKED ->
          unauthenticated(reason);
      case ROLE -> forbidden(reason + "; ask an admin for a higher one");
      case SCOPE -> new Problem(Kind.FORBIDDEN, FORBIDDEN, reason, Remedy.SHOW_OWN_SCOPES);
      case OWNER -> forbidden(reason + "; ask an admin");
      case ABOVE_OWN ->
          forbidden(
              reason + "; ask for no more than you have, and name your scopes if you have any");
    };
  }

  /** Returns the problem of a caller who is not known. */
  public static Problem unauthenticated(String reason) {
    return new Problem(Kind.UNAUTHENTICATED, "unauthenticated", reason, Remedy.AUTHENTICATE);
  }

  /** Returns the problem of a caller whose role is not sufficient. */
  public static Problem roleRequired(Role role) {
    return forbidden(
        "this needs the role " + role.name().toLowerCase(Locale.ROOT) + "; ask an admin for it");
  }

  /** Returns the problem of a write that may have been applied, or may still be. */
  public static Problem outcomeUnknown(String reason) {
    return new Problem(
        Kind.OUTCOME_UNKNOWN,
        "outcome_unknown",
        "the write may or may not have been applied; read before you retry: " + reason);
  }

  /**
   * Returns the problem of a snapshot or backup that could not be taken. Nothing was changed, but a
   * retry helps only once the reason is gone.
   */
  public static Problem snapshotFailed(String reason) {
    return unavailable(
        "snapshot_failed",
        reason + "; nothing was lost: see the node's log and its disk, then try again");
  }

  /** Returns the problem of a backup that the node refuses. */
  public static Problem noBackup(Refusal why) {
    Problem problem = of(why);
    String stale = ", or save what this node has by kvcli backup --stale (consistency=stale)";
    return switch (why) {
      case NO_LEADER ->
          unavailable(
              problem.code(),
              "this node has no quorum, so a backup might lack acknowledged writes; start the other nodes"
                  + stale);
      case LOG_FAILED, REMOVED, DIVERGED, OUTDATED ->
          unavailable(problem.code(), problem.message() + "; back up another node" + stale);
      default -> problem;
    };
  }

  /** Returns the problem of a request that needs a value which the node's disk has lost. */
  public static Problem valueDamaged() {
    return new Problem(
        Kind.INTERNAL,
        "value_damaged",
        "this node cannot read a stored value; retry, since a cluster repairs a damaged value from"
            + " another member; if the server's log names a key whose value no member has,"
            + " overwrite or delete that key");
  }

  /** Returns the problem of a key that does not exist. */
  public static Problem keyNotFound() {
    return new Problem(Kind.NOT_FOUND, "key_not_found", "key not found");
  }

  /** Returns the problem of a lease that does not exist. */
  public static Problem leaseNotFound() {
    return new Problem(
        Kind.NOT_FOUND,
        "lease_not_found",
        "lease not found: it was revoked, or nobody renewed it in time; grant a new one");
  }

  /** Returns the problem of a read that returned nothing. */
  public static Problem of(ReadFailure failure) {
    return switch (failure) {
      case ReadFailure.Compacted(long oldestRevision, _) -> compacted(oldestRevision);
      case ReadFailure.NotYet(long storeRevision) -> futureRevision(storeRevision);
      case ReadFailure.TimeCompacted(long oldestMillis, long oldestRevision, _) ->
          new Problem(
              Kind.COMPACTED,
              "compacted",
              "the history does not reach back to that time; the oldest time that can be read is "
                  + Instant.ofEpochMilli(oldestMillis)
                  + ", and the oldest revision "
                  + oldestRevision,
              Map.of(
                  "oldest_millis",
                  Long.toString(oldestMillis),
                  "oldest_revision",
                  Long.toString(oldestRevision)));
      case ReadFailure.Damaged(long first, long last) ->
          unavailable(
              "history_damaged",
              "this node's history of the revisions "
                  + first
                  + " to "
                  + last
                  + " is damaged; retry, or read another revision");
      case ReadFailure.AmbiguousTime(long first, long last) -> ambiguousTime(first, last);
      case ReadFailure.FutureTime(long nowMillis) ->
          new Problem(
              Kind.FUTURE_REVISION,
              "future_time",
              "that time has not come yet; the store's clock shows "
                  + Instant.ofEpochMilli(nowMillis));

      case ReadFailure.Denied(Denial why) -> of(why);
      case ReadFailure.Refused(Refusal why) -> of(why);
    };
  }

  private static Problem ambiguousTime(long first, long last) {
    return new Problem(
        Kind.INVALID,
        "ambiguous_time",
        "a clock was wrong, so that time may mean any revision from "
            + first
            + " to "
            + last
            + "; name a revision instead",
        Map.of("first_revision", Long.toString(first), "last_revision", Long.toString(last)));
  }

  private static Problem compacted(long oldestRevision) {
    return new Problem(
        Kind.COMPACTED,
        "compacted",
        "the revision is gone; the oldest kept is " + oldestRevision,
        Map.of("oldest_revision", Long.toString(oldestRevision)));
  }

  private static Problem compacted(WatchSignal.Compacted ended) {
    if (ended.oldestRevision() == 0) {
      return WatchProblems.compactedOverShards();
    }
    return new Problem(
        Kind.COMPACTED,
        "compacted",
        WatchProblems.lossText(ended),
        Map.of(
            "resume_revision",
            Long.toString(ended.resumeRevision()),
            "oldest_revision",
            Long.toString(ended.oldestRevision())));
  }

  /** Returns the problem that ended a watch. */
  public static Problem of(WatchSignal.Ended ended) {
    return switch (ended) {
      case WatchSignal.Compacted compacted -> compacted(compacted);
      case WatchSignal.Denied(Denial why) -> of(why);
      case WatchSignal.Damaged(long first, long last) -> of(new ReadFailure.Damaged(first, last));
      case WatchSignal.TokenExpired _ -> unauthenticated("the token has expired");
      case WatchSignal.Refused(Refusal why) -> of(why);
      case WatchSignal.Failed _ ->
          new Problem(
              Kind.INTERNAL,
              "internal",
              "the watch failed because of a fault in the server, whose log has the details; resume"
                  + " it after the last change");
    };
  }

  /** Returns the problem of a cursor that is invalid. */
  public static Problem invalidCursor() {
    return invalid(
        "invalid_cursor",
        "the cursor is not one that a listing in this direction gave; begin without a cursor");
  }

  /** Returns the problem of a client that sends too many requests. */
  public static Problem rateLimited(long seconds) {
    return new Problem(
        Kind.TOO_MANY,
        "rate_limited",
        "too many requests from this client; send fewer, and wait " + seconds + " s",
        Map.of("retry_after_seconds", Long.toString(seconds)));
  }

  /** Returns the problem of an invalid request. */
  public static Problem invalid(String code, String message) {
    return new Problem(Kind.INVALID, code, message);
  }

  private static Problem futureRevision(long storeRevision) {
    return new Problem(
        Kind.FUTURE_REVISION,
        "future_revision",
        "the store is at revision " + storeRevision,
        Map.of("current_revision", Long.toString(storeRevision)));
  }

  /**
   * Returns the problem of a write that changed nothing, or whose outcome is unknown.
   *
   * @throws IllegalStateException if the write succeeded, or has an outcome that its command cannot
   *     have
   */
  public static Problem of(WriteReply reply) {
    return switch (reply) {
      case WriteReply.Applied(Outcome outcome) -> of(outcome);
      case WriteReply.Denied(Denial why) -> of(why);
      case WriteReply.Refused(Refusal why) -> of(why);
      case WriteReply.Unknown(String reason) -> outcomeUnknown(reason);
    };
  }

  /** Returns the problem of a transaction that was applied without its reads being returned. */
  public static Problem of(TxnReply.Unread unread) {
    return unread(unread.revision(), unread.reason());
  }

  /** Returns the problem of an ordered transaction that was applied without its reads. */
  public static Problem of(OrderedTxnReply.Unread unread) {
    return unread(unread.revision(), unread.reason());
  }

  /** Returns the problem of a request whose response found no room in the node's budget. */
  public static Problem noMemoryForResponse() {
    return new Problem(
        Kind.UNAVAILABLE,
        "overloaded",
        "other responses take all the memory for responses; nothing was changed; retry later, or"
            + " ask for less");
  }

  /** Returns the problem of a request that does not fit into the memory for requests. */
  public static Problem noMemoryForRequest() {
    return new Problem(
        Kind.UNAVAILABLE,
        "overloaded",
        "the bodies of other requests take all the memory there is; retry later");
  }

  /** Returns the problem of a request that can wait neither at its proxy nor at the node. */
  public static Problem noMemoryBehindProxy() {
    return new Problem(
        Kind.UNAVAILABLE,
        "overloaded",
        "the proxy sends more large requests at once than the node can buffer; retry later, send"
            + " fewer at a time, or give the node a larger heap");
  }

  /** Returns the problem of a request that stopped arriving while others needed its memory. */
  public static Problem requestStalled() {
    return new Problem(
        Kind.UNAVAILABLE,
        "request_timeout",
        "the request stopped arriving while others waited; send it again");
  }

  /** Returns the problem of a request that has not arrived in this time. */
  public static Problem requestTooSlow(Duration limit) {
    return new Problem(
        Kind.UNAVAILABLE,
        "request_timeout",
        "the request has not arrived within " + limit.toSeconds() + " s; send it again");
  }

  private static Problem unread(long revision, String reason) {
    return new Problem(
        Kind.OUTCOME_UNKNOWN,
        "outcome_unknown",
        "the transaction was applied at revision "
            + revision
            + ", but the values that it read cannot be returned: "
            + reason);
  }

  /** Returns the problem of an ordered transaction that was not proposed. */
  public static Problem of(OrderedTxnReply.Invalid invalid) {
    return switch (invalid.invalidReason()) {
      case TOO_MANY_OPERATIONS ->
          invalid(
              "too_many_operations",
              "a list has at most "
                  + OrderedTransaction.LIST_MAX
                  + " operations, and a transaction "
                  + OrderedTransaction.OPERATIONS_MAX);
      case TOO_DEEP -> invalid("too_deep", "the transactions are nested too deeply");
      case DUPLICATE_KEY ->
          invalid("duplicate_key", "a transaction writes a key once, and does not delete it too");
    };
  }

  private static Problem of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.PreconditionFailed failed -> preconditionFailed(failed);
      case Outcome.KeyNotFound _ -> keyNotFound();
      case Outcome.RequestForgotten(long upTo) ->
          new Problem(
              Kind.CONFLICT,
              "idempotency_key_expired",
              "the outcomes of this client's requests up to "
                  + upTo
                  + " are forgotten; read before you retry, with a higher sequence");
      case Outcome.RequestIdReused _ ->
          new Problem(
              Kind.REUSED_ID,
              "idempotency_key_reused",
              "this idempotency key was used for another request, so this one was not applied; send"
                  + " it with a new UUID, or with a client name and sequence that are still unused");
      case Outcome.TooManyClients _ ->
          unavailable(
              "too_many_clients",
              "no more idempotency keys can be remembered now; retry later, or without one; if this"
                  + " lasts, use client/sequence with one client name for each process");
      case Outcome.LeaseNotFound _ -> leaseNotFound();
      case Outcome.KeyOfLock _ ->
          new Problem(
              Kind.CONFLICT,
              "key_of_lock",
              "a key that is named NAME/LEASE and has that lease belongs to a lock, so a write cannot"
                  + " give it that lease or take it away; keep the key's lease, or delete the key first");
      case Outcome.LeaseExists _ ->
          new Problem(
              Kind.CONFLICT,
              "lease_exists",
              "a lease with this id exists; choose another id, or leave it out");
      case Outcome.AlreadyCompacted(long floor) -> compacted(floor);
      case Outcome.RevisionNotReached(long storeRevision) -> futureRevision(storeRevision);
      case Outcome.NotPrimary _ -> of(Refusal.NOT_PRIMARY);
      case Outcome.WrongShard _ -> of(Refusal.MOVED);
      case Outcome.TooManyKeys _ ->
          new Problem(
              Kind.TOO_LARGE,
              "too_many_keys",
              "the request concerns more keys than one step may, or reads more than a response may"
                  + " hold; use smaller ranges or fewer keys");
      case Outcome.KeysChanged _,
          Outcome.ShardCommandApplied _,
          Outcome.ShardCommandRejected _,
          Outcome.Expired _,
          Outcome.StoreIdSet _,
          Outcome.AccessChanged _,
          Outcome.AccessRefused _,
          Outcome.Denied _,
          Outcome.LeaseGranted _,
          Outcome.LeasesEnded _,
          Outcome.Compacted _ ->
          throw new IllegalStateException(
              "the store answered " + outcome.getClass().getSimpleName());
    };
  }

  private static Problem preconditionFailed(Outcome.PreconditionFailed failed) {
    return new Problem(
        Kind.PRECONDITION_FAILED,
        "precondition_failed",
        failed.currentVersion() == 0
            ? "precondition failed: the key does not exist"
            : "precondition failed: the key is at revision " + failed.currentRevision(),
        Map.of(
            "change",
            Integer.toString(failed.change()),
            "current_version",
            Long.toString(failed.currentVersion()),
            "current_revision",
            Long.toString(failed.currentRevision())));
  }

  private static Problem unavailable(String code, String message) {
    return new Problem(Kind.UNAVAILABLE, code, message);
  }

  private static Problem forbidden(String message) {
    return new Problem(Kind.FORBIDDEN, FORBIDDEN, message);
  }
}
