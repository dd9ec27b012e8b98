package io.raftkv.application.backup;

import io.raftkv.application.port.backup.BackupStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * The file that says that the backups of a store come from two histories. The signs of a fork pass
 * as the stores go on, and often only one store sees them, so that store notes it for all. No
 * server removes the note. Thread-safe; blocks.
 *
 * @param store the name of the store, as in a {@link BackupName}
 */
public record ForkNote(BackupStore target, String store) {
  String name() {
    return "fork-" + store + ".txt";
  }

  public boolean exists() throws IOException {
    return target.list().stream().anyMatch(file -> file.name().equals(name()));
  }

  /** Writes the note, with a text for people. */
  public void write(String evidence) throws IOException {
    target.write(name(), out -> out.write((evidence + "\n").getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns what the note means. */
  public String describe() {
    return target.describe()
        + " has backups of two histories, since the store's data folder was copied or rolled back (see "
        + name()
        + ")";
  }

  /** Returns the same with advice for a running store. */
  public String failure() {
    return describe() + "; give each store a new backup.to";
  }
}
