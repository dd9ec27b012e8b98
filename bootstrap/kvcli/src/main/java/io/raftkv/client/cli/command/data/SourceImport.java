package io.raftkv.client.cli.command.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.command.kv.PlanOptions;
import io.raftkv.client.cli.command.kv.WholePlan;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.migrate.raftkv.ConfigurationImport;
import io.raftkv.client.cli.migrate.raftkv.ImportEntry;
import io.raftkv.client.cli.transport.CommandChange;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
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

    @Mixin final PlanOptions plan = new PlanOptions();
  }

  SourceImport(
      CliContext cli, Path source, ConfigurationImport keys, String prefix, Options options) {
    this.cli = cli;
    this.source = source;
    this.keys = keys;
    this.prefix = prefix;
    this.options = options;
  }

  /**
   * Plans the import, and writes it unless this is a dry run.
   *
   * @param onlyCompares whether the caller may not write, and only asks for the differences
   */
  void run(WholePlan plan, CommandChange change, boolean onlyCompares) {
    ObjectNode request =
        options
            .plan
            .request(prefix.getBytes(StandardCharsets.UTF_8))
            .put("delete", options.delete)
            .put("overwrite", !options.delete) // nobody has seen a preview
            .put("keep_hidden", keys.isOfDirectory())
            .put("compare_only", onlyCompares)
            .put("if_state", options.state);
    if (options.dryRun || options.delete) {
      plan.show(options.dryRun, options.values);
    }
    List<ImportEntry> entries = keys.entries();
    JsonNode last = plan.read(request, entries, options.dryRun);
    plan.printNotes(last, options.delete);
    Totals totals = Totals.of(last);
    if (!options.dryRun) {
      if (options.delete && totals.differ() && !options.yes && cli.isTerminal()) {
        if (cli.isShell()) {
          throw new CliException(CliException.USAGE, "in the shell, give --dry-run or --yes");
        }
        cli.confirm("Write these changes?");
        totals = Totals.of(plan.read(request.put("if_state", totals.state), entries, false));
      }
      plan.write(change);
    }
    report(totals, plan.shown(), change);
    if (options.exitCode && totals.differ()) {
      cli.out().flush();
      throw new CliException(CliException.DIFFERENT, "the store differs from '" + source + "'");
    }
  }

  /** The numbers of keys by what an import does with them, and the checksum of its plan. */
  private record Totals(long create, long change, long delete, long unchanged, String state) {
    static Totals of(JsonNode last) {
      JsonNode all = last.path("totals");
      return new Totals(
          all.path("create").asLong(),
          all.path("change").asLong(),
          all.path("delete").asLong(),
          all.path("unchanged").asLong(),
          last.path("state").asText());
    }

    boolean differ() {
      return create + change + delete > 0;
    }

    long count() {
      return create + change + unchanged;
    }
  }

  private void report(Totals totals, List<JsonNode> shown, CommandChange change) {
    boolean deletes = options.delete || totals.delete() > 0; // the elements that a list has lost
    if (cli.json()) {
      cli.print(jsonFields(totals, shown, change));
    } else if (options.dryRun) {
      String deletions = deletes ? totals.delete() + " to delete, " : "";
      cli.out()
          .println(
              "'%s' is sound: %s to create, %s to change, %s%s unchanged"
                  .formatted(
                      source, totals.create(), totals.change(), deletions, totals.unchanged()));
      if (options.delete && totals.differ()) {
        cli.out()
            .println(
                "--if-state " + totals.state() + " writes this only if nobody else writes first");
      }
    } else {
      String counts =
          ": %s created, %s changed, %s deleted, %s unchanged"
              .formatted(totals.create(), totals.change(), totals.delete(), totals.unchanged());
      cli.out()
          .println(
              "Imported %s from '%s'".formatted(Counts.keys(totals.count()), source)
                  + (deletes ? counts : ""));
    }
  }

  private Map<String, Object> jsonFields(
      Totals totals, List<JsonNode> shown, CommandChange change) {
    Map<String, Object> fields =
        PlainJson.fields(
            "file",
            source.toString(),
            "count",
            totals.count(),
            "dry_run",
            options.dryRun,
            "status",
            "success");
    fields.putAll(
        PlainJson.fields(
            "create", totals.create(), "change", totals.change(), "unchanged", totals.unchanged()));
    if (options.delete || totals.delete() > 0) {
      fields.put("deleted", totals.delete());
    }
    if (options.delete) {
      fields.put("state", totals.state());
    }
    if (options.dryRun || options.delete) {
      fields.put("keys", shown);
    }
    if (!change.id().isEmpty()) {
      fields.put("change_id", change.id());
    }
    return fields;
  }
}
