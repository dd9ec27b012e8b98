package io.raftkv.client.cli.command.data;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.ValueDiff;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.raftkv.RaftKvStore;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/** Prints what the import of some keys would change, and counts them. */
final class ImportPreview {
  private final CliContext cli;
  private final RaftKvStore store;
  private long created;
  private long changed;
  private long unchanged;

  ImportPreview(CliContext cli, RaftKvStore store) {
    this.cli = cli;
    this.store = store;
  }

  void show(KeyState key) {
    KeyState now = store.get(key.key());
    byte[] old = now.value() == null ? null : now.value().toByteArray();
    byte[] value = Objects.requireNonNull(key.value()).toByteArray();
    if (Arrays.equals(old, value) && !now.isTemporary()) {
      unchanged++;
      return;
    }
    created += old == null ? 1 : 0;
    changed += old == null ? 0 : 1;
    if (!cli.json()) {
      cli.out()
          .println(
              (old == null ? "create   " : "change   ")
                  + key.name()
                  + (now.isTemporary() ? ": it will no longer expire" : ""));
      ValueDiff.lines(old, value).forEach(line -> cli.out().println("  " + line));
    }
  }

  Map<String, Object> jsonFields() {
    return PlainJson.fields("create", created, "change", changed, "unchanged", unchanged);
  }

  String totals() {
    return "%s to create, %s to change, %s unchanged".formatted(created, changed, unchanged);
  }
}
