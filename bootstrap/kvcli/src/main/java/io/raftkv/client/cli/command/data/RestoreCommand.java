package io.raftkv.client.cli.command.data;

import io.raftkv.client.cli.io.CliException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/**
 * The {@code kvcli restore} command, which only names the right tool. A restore creates the data
 * folder of a server before the server starts.
 */
@Command(name = "restore", description = "Explains how to restore a backup with raftkv restore.")
public final class RestoreCommand implements Runnable {
  /** The arguments, which do not change the message. */
  @Unmatched private List<String> ignored = new ArrayList<>();

  @Override
  public void run() {
    throw new CliException(
        CliException.USAGE,
        "restore a backup on the server's machine, before the server starts: raftkv"
            + " restore --from FILE --data-dir FOLDER");
  }
}
