package io.raftkv.domain.command;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.util.List;

/**
 * Shifts the times in commands that were made by a wrong clock.
 *
 * @param millis the time to add; negative if the wrong clock is ahead
 */
public record ClockCorrection(long millis) {
  /** Returns the shift from one clock to another; 0 if they are no further apart than is normal. */
  public static ClockCorrection between(long fromMillis, long toMillis) {
    long difference = toMillis - Math.max(0, fromMillis);
    return new ClockCorrection(
        Math.abs(difference) < CommandBatch.CLOCKS_APART_MILLIS ? 0 : difference);
  }

  List<Command> correct(List<Command> commands) {
    return commands.stream().map(this::correct).toList();
  }

  /** Shifts only the deadlines of keys: a mere delay must not extend a credential. */
  List<Command> correctDeadlines(List<Command> commands) {
    return commands.stream()
        .map(one -> one.unwrapped() instanceof Command.ChangeAccess ? one : correct(one))
        .toList();
  }

  private Command correct(Command command) {
    return switch (command) {
      case Command.Change change -> correct(change);
      case Command.Batch(var changes) -> new Command.Batch(correctAll(changes));
      case Command.Txn(var comparisons, var then, var otherwise) ->
          new Command.Txn(comparisons, correctAll(then), correctAll(otherwise));
      case Command.SetDeadline(var key, long deadline) ->
          new Command.SetDeadline(key, correct(deadline));
      case Command.Idempotent(var id, Command retried, Fence fence) ->
          new Command.Idempotent(id, correct(retried), fence);
      case Command.Authenticated(var authContext, Command inner) ->
          new Command.Authenticated(authContext, correct(inner));
      case Command.SparingLocks(Command inner) ->
          new Command.SparingLocks((Command.KeyCommand) correct(inner));
      case Command.Labeled(var label, var author, Command inner) ->
          new Command.Labeled(label, author, correct(inner));
      case Command.ChangeAccess(AccessChange change) -> new Command.ChangeAccess(correct(change));
      // The time of a lease is a length, which no clock has measured.
      case Command.LeaseCommand _, Command.Internal _, Command.Maintenance _ -> command;
      case Command.DeleteRange _ -> command;
      case Command.OrderedTxn(TxnTree branches, int keysAtMost) ->
          new Command.OrderedTxn(correct(branches), keysAtMost);
    };
  }

  private List<Command.Change> correctAll(List<Command.Change> changes) {
    return changes.stream().map(this::correct).toList();
  }

  /** Returns the change with a shifted deadline. */
  public Command.Change correct(Command.Change change) {
    return switch (change) {
      case Command.Put(var key, var value, long deadline, var precondition, long lease) ->
          new Command.Put(key, value, correct(deadline), precondition, lease);
      case Command.Delete delete -> delete;
    };
  }

  private TxnTree correct(TxnTree branches) {
    return new TxnTree(
        branches.conditions(),
        branches.then().stream().map(this::correct).toList(),
        branches.otherwise().stream().map(this::correct).toList());
  }

  private TxnTree.Step correct(TxnTree.Step step) {
    return switch (step) {
      case TxnTree.Step.Nested(TxnTree branches) -> new TxnTree.Step.Nested(correct(branches));
      case TxnTree.Write write -> correct(write);
    };
  }

  /** Returns the write with a shifted deadline. */
  public TxnTree.Write correct(TxnTree.Write write) {
    return switch (write) {
      case TxnTree.Write.Put(Command.Put put) ->
          new TxnTree.Write.Put((Command.Put) correct((Command.Change) put));
      case TxnTree.Write.Rewrite(Key key, Value value, TxnTree.Lifetime lifetime) ->
          new TxnTree.Write.Rewrite(key, value, lifetime == null ? null : correct(lifetime));
      case TxnTree.Write.Delete delete -> delete;
    };
  }

  private TxnTree.Lifetime correct(TxnTree.Lifetime lifetime) {
    return new TxnTree.Lifetime(correct(lifetime.deadlineMillis()), lifetime.lease());
  }

  private AccessChange correct(AccessChange change) {
    return switch (change) {
      case AccessChange.CreateFirstAdmin(User admin, ApiKey key) ->
          new AccessChange.CreateFirstAdmin(correct(admin), key == null ? null : correct(key));
      case AccessChange.ResetAdmin(User admin) -> new AccessChange.ResetAdmin(correct(admin));
      case AccessChange.AddUser(User user) -> new AccessChange.AddUser(correct(user));
      case AccessChange.SetRole(var id, var role, long at) ->
          new AccessChange.SetRole(id, role, correct(at));
      case AccessChange.SetScope(var id, var scope, long at) ->
          new AccessChange.SetScope(id, scope, correct(at));
      case AccessChange.SetDisabled(var id, boolean disabled, long at) ->
          new AccessChange.SetDisabled(id, disabled, correct(at));
      case AccessChange.UpdateUser(var id, var expected, var privileges, long at) ->
          new AccessChange.UpdateUser(id, expected, privileges, correct(at));
      case AccessChange.SetPassword(var id, var hash, long epoch, long at) ->
          new AccessChange.SetPassword(id, hash, epoch, correct(at));
      case AccessChange.AddKey(ApiKey key) -> new AccessChange.AddKey(correct(key));
      case AccessChange.Revoke(RevokedToken(var id, var userId, long expires)) ->
          // The token may have been issued by another clock, so its revocation is never shortened.
          new AccessChange.Revoke(
              new RevokedToken(id, userId, Math.max(expires, correct(expires))));
      case AccessChange.RecordKeyUse(var uses) ->
          new AccessChange.RecordKeyUse(
              uses.stream()
                  .map(use -> new AccessChange.Use(use.keyId(), correct(use.atMillis())))
                  .toList());
      case AccessChange.GrantRole(var id, var role, long at) ->
          new AccessChange.GrantRole(id, role, correct(at));
      case AccessChange.RevokeRole(var id, var role, long at) ->
          new AccessChange.RevokeRole(id, role, correct(at));
      case AccessChange.DeleteUser _, AccessChange.DeleteKey _, AccessChange.RoleChange _ -> change;
    };
  }

  private User correct(User user) {
    return user.withTimes(correct(user.createdMillis()), correct(user.updatedMillis()));
  }

  private ApiKey correct(ApiKey key) {
    return key.withTimes(
        correct(key.createdMillis()), correct(key.expiresMillis()), correct(key.lastUsedMillis()));
  }

  /** Leaves 0 ("never") and times at the end of the range alone: no clock produced them. */
  private long correct(long atMillis) {
    if (atMillis == 0 || atMillis >= Long.MAX_VALUE - Math.max(0, millis)) {
      return atMillis;
    }
    return Math.max(1, atMillis + millis);
  }
}
