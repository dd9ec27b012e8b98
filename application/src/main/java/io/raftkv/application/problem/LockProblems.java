package io.raftkv.application.problem;

import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.problem.Problem.Kind;
import java.util.Map;

/** Maps failed requests about locks and elections to {@link Problem}s. */
public final class LockProblems {
  private LockProblems() {}

  /**
   * Returns the problem of a request that failed.
   *
   * @throws IllegalStateException if the request succeeded
   */
  public static Problem of(LockReply<?> reply) {
    return switch (reply) {
      case LockReply.Done<?> _ -> throw new IllegalStateException("the request succeeded");
      case LockReply.Taken<?> taken ->
          new Problem(
              Kind.CONFLICT,
              "lock_taken",
              "another contender holds the lock; wait longer, or try again later",
              Map.of("holder_token", Long.toString(taken.holder().token())));
      case LockReply.Lost<?> _ ->
          new Problem(
              Kind.CONFLICT,
              "lock_lost",
              "this lease does not hold the lock, or no longer waits for it: the lease has ended, or"
                  + " the lock was released; acquire the lock again");
      case LockReply.Unwatched<?> unwatched when unwatched.equals(LockReply.divided()) ->
          new Problem(
              Kind.CONFLICT,
              "several_shards",
              "a border between shards divides the keys below this name; choose a name that is"
                  + " no prefix of other keys, or merge these shards");
      case LockReply.Unwatched<?> unwatched -> Problems.of(unwatched.why());
      case LockReply.Failed<?> failed when failed.equals(LockReply.keyInUse()) ->
          new Problem(
              Kind.CONFLICT,
              "key_exists",
              "an ordinary key has the name that this lease needs below the lock; use another lease");
      case LockReply.Failed<?> failed -> Problems.of(failed.why());
    };
  }
}
