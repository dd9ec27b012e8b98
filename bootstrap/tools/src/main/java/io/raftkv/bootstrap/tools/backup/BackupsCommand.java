package io.raftkv.bootstrap.tools.backup;

import io.raftkv.application.backup.BackupName;
import io.raftkv.application.backup.port.BackupFormat.Encryption;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.bootstrap.tools.context.KeyOptions;
import io.raftkv.bootstrap.tools.context.ToolContext;
import io.raftkv.bootstrap.tools.text.ReportText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The command that lists the backups taken by servers. */
@Command(
    name = "backups",
    header = "Lists the backups that servers have taken.",
    description = {
      "Lists the backups in the place that the servers' setting backup.to names, the newest last."
          + " Other files there are left out.",
      ""
    },
    footer = {
      "",
      "Exit codes: 0 backups found; 1 no backups, or the place cannot be read; 2 usage.",
      "",
      "Examples:",
      "  raftkv backups --at /mnt/backups",
      "  raftkv backups --at s3://backups/raftkv --s3-endpoint https://minio.example:9000"
    })
public final class BackupsCommand implements Callable<Integer> {
  private final ToolContext tools;

  @Option(
      names = "--at",
      required = true,
      paramLabel = "PLACE",
      description = "the place of the backups: a folder, or s3://bucket/prefix")
  private String at = "";

  @Mixin private BackupOptions backupOptions = new BackupOptions();

  BackupsCommand(ToolContext tools) {
    this.tools = tools;
  }

  /** Returns the command. Its help leaves out options that it accepts but does not need. */
  public static CommandLine line(ToolContext tools) {
    CommandLine line = new CommandLine(new BackupsCommand(tools));
    CommandSpec spec = line.getCommandSpec();
    for (String name : List.of("--identity", "--branch", KeyOptions.NAME)) {
      OptionSpec key = spec.findOption(name);
      spec.remove(key).addOption(OptionSpec.builder(key).hidden(true).build());
    }
    return line;
  }

  private record Row(BackupName name, long bytes) {}

  @Override
  public Integer call() throws IOException {
    BackupStore backupStore = backupOptions.backupStore(at);
    List<Row> rows = new ArrayList<>();
    for (BackupStore.Stored stored : backupStore.list()) {
      Optional<BackupName> name = BackupName.parse(stored.name()).filter(backupOptions::isMeant);
      name.ifPresent(found -> rows.add(new Row(found, stored.bytes())));
    }
    if (rows.isEmpty()) {
      throw backupOptions.none(at);
    }
    rows.sort(Comparator.comparing(Row::name, BackupName.BY_AGE));
    List<String> lines = new ArrayList<>();
    for (Row row : rows) {
      lines.add(
          row.name().text()
              + ": taken at "
              + row.name().takenAt()
              + ", revision "
              + row.name().revision()
              + ", "
              + ReportText.count(row.bytes(), "byte")
              + (row.name().encryption() == Encryption.NONE ? "" : ", encrypted")
              + (row.name().hasQuorum()
                  ? ""
                  : ", without a quorum: the newest writes may be missing"));
    }
    tools.print(lines);
    return 0;
  }
}
