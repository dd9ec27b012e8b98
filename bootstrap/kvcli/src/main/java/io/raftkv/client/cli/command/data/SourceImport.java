package io.raftkv.client.cli.command.data;

import io.raftkv.client.cli.command.kv.SourceDiff;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.Interruption;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.migrate.raftkv.ConfigurationImport;
import io.raftkv.client.cli.migrate.raftkv.ImportCheck;
import io.raftkv.client.cli.migrate.raftkv.RaftKvStore;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.terminal.TaskProgress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** One import of keys that are all in memory. It writes only those that differ. */
final class SourceImport {
  private final CliContext cli;
  private final Path source;
  private final ConfigurationImport keys;
  private final String prefix;
  private final Options options;

  /** The options of {@code kvcli import} that say how the store is compared with a source. */
  static final class Options {
    @Option(
        names = "--dry-run",
        description =
            "check the keys, show what a configuration file would change, and write nothing")
    boolean dryRun;

    @Option(names = "--values", description = "show values even if the output is no terminal")
    boolean values;

    @Option(
        names = "--exit-code",
        description = "with --dry-run, exit with 5 if the import would change a key")
    boolean exitCode;

    @Option(
        names = "--delete",
        description =
            "delete the keys of RaftKV that the source does not have; with --prefix, only keys that begin with it")
    boolean delete;

    @Option(
        names = "--all",
        description = "allow FILE with --delete and no --prefix, which deletes every other key")
    boolean all;

    @Option(
        names = "--yes",
        description = "do not ask before --delete writes; it asks only on a terminal")
    boolean yes;

    @Option(
        names = "--if-state",
        paramLabel = "STATE",
        description =
            "with --delete, write only if FILE and the prefix are as the dry run that printed STATE saw them")
    @Nullable String state;

    @Option(
        names = "--ignore-quota",
        description = "begin even if the keys seem not to fit into the server's memory")
    boolean ignoreQuota;
  }

  SourceImport(
      CliContext cli, Path source, ConfigurationImport keys, String prefix, Options options) {
    this.cli = cli;
    this.source = source;
    this.keys = keys;
    this.prefix = prefix;
    this.options = options;
  }

  void run(RaftKvStore to, CommandChange change) {
    if (options.delete && keys.keys().isEmpty()) {
      throw new CliException(
          CliException.REFUSED,
          source
              + " has no keys, so --delete would delete all; check it, or use kvcli delete --prefix; nothing was written");
    }
    check(to);
    try (SourceDiff diff = new SourceDiff(cli, keys.keys(), prefix)) {
      if (Files.isDirectory(source)) {
        diff.leaveOut(name -> name.startsWith(".") || name.contains("/."));
      }
      if (options.dryRun || options.delete) {
        diff.show(options.dryRun, options.values);
      }
      if (options.delete) {
        diff.comparePrefix();
      } else {
        diff.compareOwnKeys();
      }
      if (options.state != null) {
        diff.requireState(options.state);
      }
      if (!options.dryRun) {
        write(diff, to, change);
      }
      report(diff, change);
      if (options.exitCode && !diff.isEmpty()) {
        cli.out().flush();
        throw new CliException(CliException.DIFFERENT, "the store differs from '" + source + "'");
      }
    }
  }

  private void check(RaftKvStore to) {
    try {
      var _ = new ImportCheck(to, options.ignoreQuota).run(keys, prefix, options.delete);
    } catch (CliException error) {
      if (!options.exitCode || error.exitCode() != CliException.NOT_AUTHORISED) {
        throw error;
      }
      cli.hint("The keys are only compared, not checked for an import: " + error.text());
      return;
    }
    if (options.delete && !to.limits().mayWriteAll(prefix)) {
      cli.hint(
          "Warning: your rights cover only a part of the prefix; keys that you may not read stay");
    }
  }

  private void write(SourceDiff diff, RaftKvStore to, CommandChange change) {
    if (!options.delete) {
      try (Interruption _ = Interruption.ofThisThread();
          TaskProgress progress = cli.progress("Import", TaskProgress.Unit.KEYS)) {
        ConfigurationImport.write(diff.toWrite(), to, progress);
      }
      return;
    }
    cli.out().flush();
    if (!diff.isEmpty() && !options.yes && cli.isTerminal()) {
      if (cli.isShell()) {
        throw new CliException(CliException.USAGE, "in the shell, give --dry-run or --yes");
      }
      cli.confirm("Write these changes?");
      diff.requireUnchanged();
    }
    diff.write(change);
  }

  private void report(SourceDiff diff, CommandChange change) {
    SourceDiff.Totals totals = diff.totals();
    if (cli.json()) {
      cli.print(jsonFields(diff, change));
    } else if (options.dryRun) {
      String deletions = options.delete ? totals.delete() + " to delete, " : "";
      cli.out()
          .println(
              "'%s' is sound: %s to create, %s to change, %s%s unchanged"
                  .formatted(
                      source, totals.create(), totals.change(), deletions, totals.unchanged()));
      if (options.delete && !diff.isEmpty()) {
        cli.out()
            .println(
                "--if-state " + diff.state() + " writes this only if nobody else writes first");
      }
    } else {
      String counts =
          ": %s created, %s changed, %s deleted, %s unchanged"
              .formatted(totals.create(), totals.change(), totals.delete(), totals.unchanged());
      cli.out()
          .println(
              "Imported %s from '%s'".formatted(Counts.keys(keys.keys().size()), source)
                  + (options.delete ? counts : ""));
    }
  }

  private Map<String, Object> jsonFields(SourceDiff diff, CommandChange change) {
    SourceDiff.Totals totals = diff.totals();
    Map<String, Object> fields =
        PlainJson.fields(
            "file",
            source.toString(),
            "count",
            keys.keys().size(),
            "dry_run",
            options.dryRun,
            "status",
            "success");
    fields.putAll(
        PlainJson.fields(
            "create", totals.create(), "change", totals.change(), "unchanged", totals.unchanged()));
    if (options.delete) {
      fields.putAll(PlainJson.fields("deleted", totals.delete(), "state", diff.state()));
    }
    if (options.dryRun || options.delete) {
      fields.put("keys", diff.shown());
    }
    if (!change.id().isEmpty()) {
      fields.put("change_id", change.id());
    }
    return fields;
  }
}
