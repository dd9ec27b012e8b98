package io.raftkv.client.cli.command.data;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.AtomicFile;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.transport.Download;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.terminal.TaskProgress;
import java.net.http.HttpHeaders;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code kvcli backup} command, which downloads the whole state to a file. The file gets its
 * name only when it is complete and on disk.
 */
@Command(
    name = "backup",
    description = {
      "Downloads a backup of the whole state, from a running server.",
      "To restore the backup, use raftkv restore."
    })
public final class BackupCommand implements Runnable {
  /** A node without a quorum waits twice for a leader before it refuses. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The timeout of a stale backup, for which the node also waits for silent replicas. */
  private static final Duration STALE_TIMEOUT = Duration.ofMinutes(2);

  private final CliContext cli;

  @Parameters(
      paramLabel = "FILE",
      description = "file to write, named FILE.part until it is complete")
  private Path file = Path.of("");

  @Option(names = "--force", description = "replace FILE if it exists")
  private boolean force;

  @Option(
      names = "--stale",
      description =
          "also back up a node without a quorum, a standby or a demoted cluster; acknowledged writes may be missing")
  private boolean stale;

  @Option(
      names = "--plain",
      description = "do not encrypt the backup, although the server has a master key")
  private boolean plain;

  public BackupCommand(CliContext cli) {
    this.cli = cli;
  }

  /**
   * A downloaded backup.
   *
   * @param role the role of a cluster that is not the primary; empty for the primary
   */
  private record Backup(
      long bytes, long revision, boolean hasQuorum, String role, boolean isEncrypted) {
    /** Returns why the backup may lack acknowledged writes; empty if it lacks none. */
    String doubt() {
      if (!hasQuorum) {
        return "the node has no quorum";
      }
      return role.isEmpty() ? "" : "the cluster is not the primary, but " + role;
    }
  }

  @Override
  public void run() {
    Backup backup;
    try (HttpTransport server =
            cli.connection().openWithDefaultTimeout(stale ? STALE_TIMEOUT : TIMEOUT);
        TaskProgress progress = cli.progress("Backup", TaskProgress.Unit.MEBIBYTES)) {
      backup = new AtomicFile(file, force).write(out -> received(server, out, progress));
    }
    if (cli.json()) {
      Map<String, Object> fields =
          PlainJson.fields(
              "file", file.toString(),
              "size", backup.bytes(),
              "revision", backup.revision(),
              "status", "success");
      if (!backup.hasQuorum()) {
        fields.put("quorum", false);
      }
      if (!backup.doubt().isEmpty()) {
        fields.put("stale", true);
      }
      if (backup.isEncrypted()) {
        fields.put("encrypted", true);
      }
      cli.print(fields);
    } else {
      cli.out()
          .println(
              "Backed up revision "
                  + backup.revision()
                  + " to '"
                  + file
                  + "' ("
                  + backup.bytes()
                  + " bytes)");
      if (backup.isEncrypted()) {
        cli.out().println("It is encrypted; raftkv restore needs the server's --encryption.key");
      }
      if (!backup.doubt().isEmpty()) {
        cli.out()
            .println(
                "It may lack later writes that were acknowledged, because "
                    + backup.doubt()
                    + (backup.hasQuorum()
                        ? ""
                        : ". With shards, it may have parts of transactions"));
      }
    }
  }

  private String target() {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    if (stale) {
      query.add("consistency=stale");
    }
    if (plain) {
      query.add("plain=true");
    }
    return HttpTransport.BACKUP + query;
  }

  private Backup received(HttpTransport server, FileChannel out, TaskProgress progress) {
    Download download = new Download(out, progress);
    HttpHeaders headers = server.download(target(), download).orFail().headers();
    long length = headers.firstValueAsLong("Content-Length").orElse(-1);
    long revision = headers.firstValueAsLong("X-Raft-Revision").orElse(-1);
    if (revision < 0 || length < 0) {
      throw new CliException(
          CliException.REFUSED, "the answer is not a backup; is this a RaftKV server?");
    }
    if (length != download.received()) {
      throw new CliException(
          CliException.UNREACHABLE,
          "only " + download.received() + " of " + length + " bytes arrived; try again");
    }
    boolean hasQuorum = !headers.firstValue("X-Raft-Quorum").orElse("true").equals("false");
    return new Backup(
        length,
        revision,
        hasQuorum,
        headers.firstValue("X-Raft-Stale").orElse(""),
        headers.firstValue("X-Raft-Encrypted").orElse("").equals("true"));
  }
}
