package io.raftkv.domain.command;

import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.Iterator;
import java.util.stream.Stream;

/**
 * A request's read or write access to a range of keys, for authorization and routing. The sender
 * needs the right to do it with each key that the range can contain.
 *
 * @param action {@link Action#READ_KEYS} or {@link Action#WRITE_KEYS}
 */
public record KeyAccess(Action action, KeyRange range) {
  /** Returns the access of a request that reads or compares. */
  public static KeyAccess toRead(KeyRange range) {
    return new KeyAccess(Action.READ_KEYS, range);
  }

  /** Returns the access of a request that changes keys. */
  public static KeyAccess toWrite(KeyRange range) {
    return new KeyAccess(Action.WRITE_KEYS, range);
  }

  /** Returns the accesses of a command with which a client changes keys. */
  public static Stream<KeyAccess> of(Command command) {
    return switch (command) {
      case Command.Change change -> of(change);
      case Command.SetDeadline set -> Stream.of(toWrite(KeyRange.of(set.key())));
      case Command.Batch batch -> batch.changes().stream().flatMap(KeyAccess::of);
      case Command.Txn txn ->
          Stream.concat(
              txn.comparisons().stream().map(one -> toRead(KeyRange.of(one.key()))),
              Stream.concat(txn.then().stream(), txn.otherwise().stream()).flatMap(KeyAccess::of));
      case Command.DeleteRange delete -> delete.ranges().stream().map(KeyAccess::toWrite);
      case Command.OrderedTxn txn -> txn.branches().accesses();
      case Command.Idempotent idempotent -> of(idempotent.command());
      case Command.Authenticated authenticated -> of(authenticated.command());
      case Command.ChangeAccess _,
          Command.LeaseCommand _,
          Command.Compact _,
          Command.BumpRevision _,
          Command.Internal _ ->
          Stream.empty();
    };
  }

  /** Returns the accesses of a change. Its precondition reveals whether the key exists. */
  private static Stream<KeyAccess> of(Command.Change change) {
    Key key = change.key();
    KeyAccess write = toWrite(KeyRange.of(key));
    return change.precondition().equals(Precondition.NONE)
        ? Stream.of(write)
        : Stream.of(write, toRead(KeyRange.of(key)));
  }

  /** Decides whether the rights allow all the accesses. */
  public static Decision decide(Rights rights, Stream<KeyAccess> accesses) {
    Decision decision = Decision.ALLOWED;
    Iterator<KeyAccess> each = accesses.iterator();
    while (each.hasNext() && !(decision instanceof Decision.Denied)) {
      KeyAccess access = each.next();
      decision = AccessPolicy.decide(rights, access.action(), access.range());
    }
    return decision;
  }
}
