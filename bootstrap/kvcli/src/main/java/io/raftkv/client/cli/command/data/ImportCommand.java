package io.raftkv.client.cli.command.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.command.kv.WholePlan;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.Folders;
import io.raftkv.client.cli.io.Interruption;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.SeekableInput;
import io.raftkv.client.cli.migrate.CopySource;
import io.raftkv.client.cli.migrate.KeyScan;
import io.raftkv.client.cli.migrate.Mirror;
import io.raftkv.client.cli.migrate.StepProgress;
import io.raftkv.client.cli.migrate.etcd.EtcdAccess;
import io.raftkv.client.cli.migrate.etcd.EtcdSnapshot;
import io.raftkv.client.cli.migrate.etcd.EtcdStore;
import io.raftkv.client.cli.migrate.raftkv.ConfigurationImport;
import io.raftkv.client.cli.migrate.raftkv.FileImport;
import io.raftkv.client.cli.migrate.raftkv.RaftKvStore;
import io.raftkv.client.cli.migrate.raftkv.StoreImport;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.formats.Format;
import io.raftkv.terminal.TaskProgress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code kvcli import} command, which writes the keys of a file, a directory or etcd to RaftKV.
 */
@Command(
    name = "import",
    description = {
      "Writes the keys of a file, a directory or etcd to the server.",
      "The file is from kvcli export, or it is .properties, .env, YAML, JSON or Consul's export."
          + " Nested names are joined by /, and values stay as they were typed. In a directory,"
          + " each file is one key.",
      "All keys are checked against the server's limits before the first one is written. Times to live start again. The import is one change, which kvcli undo takes back. If it stops, the error message says how to continue.",
      "With --delete, the prefix becomes equal to FILE. Up to 1,000 differences and 1 MiB are written atomically. Otherwise the server's other keys do not change, except for the elements that a list of FILE has lost.",
      "With --from-etcd, the command copies the keys and leases of a running etcd, follows"
          + " the changes there until you press Ctrl-C, and compares both sides. It exits with"
          + " 1 if a key is missing or different. With --from-etcd-snapshot, it copies the"
          + " latest version of each key in a file of etcdctl snapshot save.",
      "If RaftKV has no keys, its revisions go on above those of etcd. Users and roles of"
          + " etcd stay behind."
    })
public final class ImportCommand implements Runnable {
  private static final String FROM = "--from-etcd";
  private static final String FROM_FILE = "--from-etcd-snapshot";

  /** The number of keys that a dry run names as those that it would delete. */
  private static final int NAMED_MAX = 10;

  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "file, directory or pipe to import; - for the standard input")
  private @Nullable Path named;

  @Option(
      names = FROM,
      paramLabel = "URL",
      description = "copy the keys of a running etcd, such as http://localhost:2379")
  private @Nullable String running;

  @Option(
      names = FROM_FILE,
      paramLabel = "FILE",
      description = "copy the keys of a file from etcdctl snapshot save")
  private @Nullable Path snapshot;

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description =
          "export, properties, env, yaml, json, or spring for YAML or a folder of application files as Spring Boot reads them; default: by the file's name and beginning")
  private @Nullable String formatName;

  @Option(
      names = "--prefix",
      description =
          "folder for the keys of a configuration file or a directory; with etcd, only keys that begin with it")
  private String prefix = "";

  @Option(
      names = "--no-follow",
      description = "end after the copy, instead of following the changes in etcd until Ctrl-C")
  private boolean noFollow;

  @Mixin private final EtcdAccess etcd = new EtcdAccess();

  @Mixin private final SourceImport.Options options = new SourceImport.Options();

  @Option(
      names = {CommandChange.SHORT_OPTION, CommandChange.OPTION},
      paramLabel = "TEXT",
      description = CommandChange.HELP)
  private String message = "";

  @Option(
      names = "--skip",
      paramLabel = "N",
      description = "skip the first N lines, which are imported already; default 0")
  private long skip;

  public ImportCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    refuseIf(formatName != null && named == null, "--format must", "a FILE");
    refuseIf(
        options.exitCode && (named == null || !options.dryRun),
        "--exit-code must",
        "a FILE and --dry-run");
    refuseIf(
        options.state != null && (named == null || !options.delete),
        "--if-state must",
        "a FILE and --delete");
    if (running != null) {
      refuseIf(named != null || skip != 0, "FILE and --skip do not", FROM);
      refuseIf(snapshot != null, FROM_FILE + " does not", FROM);
      importStore(running);
    } else if (snapshot != null) {
      refuseIf(named != null || skip != 0, "another FILE and --skip do not", FROM_FILE);
      refuseIf(noFollow || etcd.isGiven(), "--no-follow and --etcd-… do not", FROM_FILE);
      importSnapshot(snapshot);
    } else if ((!prefix.isEmpty() && named == null) || noFollow || etcd.isGiven()) {
      throw onlyWithEtcd();
    } else if (options.delete && named != null && prefix.isEmpty() && !options.all) {
      throw new CliException(
          CliException.USAGE,
          "--delete without --prefix deletes every key that FILE does not have; add --all if you want that");
    } else if (named == null) {
      throw new CliException(
          CliException.USAGE, "name the FILE to import, or a running etcd with --from-etcd URL");
    } else {
      importFile(named);
    }
  }

  private static CliException onlyWithEtcd() {
    return new CliException(
        CliException.USAGE,
        "--prefix, --no-follow and --etcd-… go with "
            + FROM
            + " URL; --prefix also with a configuration file, but not with an export unless you give --delete");
  }

  private static void refuseIf(boolean given, String what, String option) {
    if (given) {
      throw new CliException(CliException.USAGE, what + " go with " + option);
    }
  }

  private void importStore(String address) {
    try (RaftKvStore to = store(cli.changeInSteps(message));
        EtcdStore from = etcd.connect(cli, FROM, address, to.timeout())) {
      StoreImport steps = stepsOf(from, to);
      if (options.dryRun) {
        runDry(steps, "source", address);
      } else {
        Mirror.live(cli, from, to, prefix, steps, !noFollow);
      }
    }
  }

  private void importSnapshot(Path path) {
    try (EtcdSnapshot from = EtcdSnapshot.open(cli, path);
        RaftKvStore to = store(cli.changeInSteps(message))) {
      StoreImport steps = stepsOf(from, to);
      if (!options.dryRun) {
        Mirror.Copied copied = Mirror.once(cli, from, to, prefix, steps);
        if (cli.json()) {
          report("file", path.toString(), copied.keys(), copied.deleted());
        }
      } else if (options.delete || isReachable(to)) {
        runDry(steps, "file", path.toString());
      } else {
        long count = 0;
        for (KeyScan keys = from.scan(prefix, 0); keys.hasNext(); count++) {
          var _ = keys.next();
        }
        report("file", path.toString(), count, 0);
      }
    }
  }

  private StoreImport stepsOf(CopySource from, RaftKvStore to) {
    StoreImport.Deletions deletions =
        !options.delete
            ? StoreImport.Deletions.NONE
            : options.plan.withLeases()
                ? StoreImport.Deletions.ALL_BUT_LOCKS
                : StoreImport.Deletions.WITHOUT_LEASE;
    // The copy takes etcd's leases along, so it may replace the keys of an earlier copy.
    ObjectNode request =
        options.plan.request(new byte[0]).put("overwrite", true).put("with_leases", true);
    return new StoreImport(
        from,
        to,
        prefix,
        deletions,
        source -> {
          try (WholePlan plan = new WholePlan(cli)) {
            plan.requireWriter();
            var _ = plan.check(request, source);
          }
        });
  }

  /** Makes the checks of an import from etcd, and prints what the import would do. */
  private void runDry(StoreImport steps, String kind, String source) {
    try (StepProgress progress = new StepProgress(cli)) {
      var _ = steps.check(progress);
    }

    List<String> names = new ArrayList<>();
    long deleted =
        !options.delete
            ? 0
            : steps.forEachDeletion(
                key -> {
                  if (names.size() < NAMED_MAX) {
                    names.add(key.name());
                  }
                });
    report(kind, source, steps.keys(), deleted);
    if (options.delete && !cli.json()) {
      names.forEach(name -> cli.out().println("only in RaftKV: " + name));
      cli.out().println(deleted + " keys would be deleted");
    }
  }

  private void importFile(Path file) {
    if (skip < 0) {
      throw new CliException(CliException.USAGE, "--skip must be a number of lines, not " + skip);
    }
    try {
      if (Files.isDirectory(file)) {
        boolean isOfSpring =
            formatName != null && Format.named(formatName).equals(Optional.of(Format.SPRING));
        refuseIf(formatName != null && !isOfSpring, "no --format but spring can", "a directory");
        importConfiguration(
            file,
            isOfSpring
                ? ConfigurationImport.ofSpringFolder(file, Folders.of(prefix))
                : ConfigurationImport.ofDirectory(file, Folders.of(prefix)));
        return;
      }
      try (FileChannel input = SeekableInput.open(file, cli.in())) {
        Format format = formatOf(file, input);
        if (format != Format.EXPORT) {
          importConfiguration(
              file, ConfigurationImport.ofFile(file, input, format, Folders.of(prefix)));
        } else if (options.delete || (options.exitCode && prefix.isEmpty())) {
          importConfiguration(file, ConfigurationImport.ofExport(file, input, Folders.of(prefix)));
        } else if (prefix.isEmpty()) {
          report("file", file.toString(), importLines(new FileImport(file, input, skip)), 0);
        } else {
          throw onlyWithEtcd();
        }
      }
    } catch (IOException e) {
      throw FileImport.unreadable(file, e);
    }
  }

  private Format formatOf(Path file, FileChannel input) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(Format.HEAD_BYTES);
    int count = Math.max(0, input.read(head, input.position()));
    Optional<Format> format =
        formatName != null
            ? Format.named(formatName)
            : Format.detect(String.valueOf(file.getFileName()), Arrays.copyOf(head.array(), count));
    if (format.equals(Optional.of(Format.SPRING)) && file.toString().endsWith(".properties")) {
      return Format.PROPERTIES;
    }
    String unknown = formatName != null ? formatName : "of " + file;
    return format.orElseThrow(
        () ->
            new CliException(
                CliException.USAGE,
                "the format %s is unknown; give --format with export, properties, env, yaml, spring or json; nothing was written"
                    .formatted(unknown)));
  }

  private void importConfiguration(Path source, ConfigurationImport keys) {
    refuseIf(skip != 0, "--skip must", "a file from kvcli export, and without --delete");
    keys.losses().forEach(loss -> cli.err().println("Warning: " + loss));
    CommandChange change = cli.changeInSteps(message);
    try (WholePlan plan = new WholePlan(cli)) {
      boolean onlyCompares = false;
      try {
        plan.requireWriter();
      } catch (CliException error) {
        onlyCompares = options.exitCode && error.exitCode() == CliException.NOT_AUTHORISED;
        if (!onlyCompares) {
          checkOnlyFile(error);
          report("file", source.toString(), keys.keys().size(), 0);
          return;
        }
        cli.hint("The keys are only compared, not checked for an import: " + error.text());
      }
      new SourceImport(cli, source, keys, Folders.of(prefix), options)
          .run(plan, change, onlyCompares);
    }
  }

  private RaftKvStore store(CommandChange change) {
    return new RaftKvStore(() -> cli.connect().writing(change));
  }

  /** Returns the number of keys that the server has acknowledged, or that a dry run has checked. */
  private long importLines(FileImport lines) {
    if (lines.keys() == 0) {
      return 0;
    }
    CommandChange change = cli.changeInSteps(message);
    try (WholePlan plan = new WholePlan(cli)) {
      try {
        plan.requireWriter();
      } catch (CliException error) {
        checkOnlyFile(error);
        return lines.keys();
      }
      ObjectNode request = options.plan.request(new byte[0]).put("overwrite", true);
      long leftOut = plan.check(request, lines::forEach);
      plan.printLeftOut();
      if (!options.dryRun) {
        try (Interruption _ = Interruption.ofThisThread();
            TaskProgress progress = cli.progress("Import", TaskProgress.Unit.KEYS)) {
          lines.write(keys -> plan.writeBatch(request, keys, change), progress);
        }
      }
      return lines.keys() - leftOut;
    }
  }

  /** Throws the error of a server, unless none answers and a plain dry run can do without one. */
  private void checkOnlyFile(CliException error) {
    if (!options.dryRun
        || options.delete
        || options.exitCode
        || error.exitCode() != CliException.UNREACHABLE) {
      throw error;
    }
    cli.hint("Only the file is checked, not the limits of the server: " + error.text());
  }

  /** Returns whether a server reports its limits. A dry run can check a file without one. */
  private boolean isReachable(RaftKvStore to) {
    try {
      var _ = to.limits();
      return true;
    } catch (CliException error) {
      checkOnlyFile(error);
      return false;
    }
  }

  private Map<String, Object> jsonFields(String kind, String source, long keys) {
    return PlainJson.fields(
        kind, source, "count", keys, "dry_run", options.dryRun, "status", "success");
  }

  private void report(String kind, String source, long keys, long deleted) {
    if (cli.json()) {
      Map<String, Object> fields = jsonFields(kind, source, keys);
      if (options.delete) {
        fields.put("deleted", deleted);
      }
      cli.print(fields);
    } else {
      cli.out()
          .println(
              options.dryRun
                  ? "'%s' is sound: %s would be imported".formatted(source, Counts.keys(keys))
                  : "Imported %s from '%s'".formatted(Counts.keys(keys), source));
    }
  }
}
