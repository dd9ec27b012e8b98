package io.raftkv.client.cli.command.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.raftkv.SeenKeys;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** The copy or rename of all keys with a prefix. To repeat one that has stopped completes it. */
final class FolderCopy {
  private FolderCopy() {}

  /** Returns the number of keys that the folder had. */
  static long run(
      CliContext cli, ByteString from, ByteString to, boolean moves, CommandChange change) {
    if (from.startsWith(to) || to.startsWith(from)) {
      throw new CliException(
          CliException.USAGE,
          "one of the two folders lies within the other; go through a third one");
    }
    try (UndoCalls server = new UndoCalls(cli, KeyEncoding.TEXT)) {
      KeyPlan plan = new KeyPlan(cli, server);
      Map<ByteString, byte[]> present = new HashMap<>();
      new StoredKeys(server)
          .forEach(to, stored -> present.put(stored.key(), digest(stored.state())));
      AtomicLong keys = new AtomicLong();
      new StoredKeys(server)
          .forEach(
              from,
              stored -> {
                if (stored.isLock()) {
                  cli.hint(
                      "Note: " + stored.state().name() + " belongs to a lock, and is left out");
                  return;
                }
                KeyState old = stored.state();
                KeyState copy =
                    new KeyState(
                        to.concat(old.key().substring(from.size())),
                        old.value(),
                        old.lease(),
                        old.ttlMillis());
                List<KeyPlan.Write> writes = new ArrayList<>();
                if (!present.containsKey(copy.key())) {
                  writes.add(new KeyPlan.Write(copy, 0));
                } else if (!Arrays.equals(present.get(copy.key()), digest(copy))) {
                  throw new CliException(
                      CliException.REFUSED,
                      "the key " + copy.name() + " exists with another value; nothing was written");
                }
                if (moves) {
                  writes.add(new KeyPlan.Write(KeyState.absent(old.key()), stored.revision()));
                }
                plan.add(writes);
                keys.incrementAndGet();
              });
      if (keys.get() == 0) {
        throw new CliException(
            CliException.REFUSED, "no key begins with '" + KeyState.absent(from).name() + "'");
      }
      plan.warnUnlessAtomic();
      plan.write(change);
      return keys.get();
    }
  }

  /** A key that will end is no copy of one that stays. */
  private static byte[] digest(KeyState key) {
    MessageDigest hash = SeenKeys.sha256();
    hash.update((byte) (key.isTemporary() ? 1 : 0));
    return hash.digest(Objects.requireNonNull(key.value()).toByteArray());
  }
}
