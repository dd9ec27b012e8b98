package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.Revisions;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.io.IOException;
import java.time.Instant;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli undo} command, which takes back one row of {@code kvcli changes}. */
@Command(
    name = "undo",
    description = {
      "Takes back what one command has changed, and keeps later changes. By default that is the newest change.",
      "It shows the values as a diff, and asks. A key that has changed again is named and left alone; the exit code is then 1.",
      "If it stops, go on with --continue: the plan stays in $XDG_STATE_HOME/raftkv/undos until it is done."
    })
public final class UndoCommand implements Runnable {
  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description =
          "only keys that begin with this text; default all keys. If it is a key or a folder, the default is its own newest change")
  private String prefix = "";

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description = "the change with this TIME in kvcli changes or kvcli history")
  private @Nullable String time;

  @Option(
      names = "--change",
      paramLabel = "ID",
      description =
          "a CHANGE of kvcli changes, or a revision ("
              + Revisions.OF_ETCD
              + "); also a list such as 4712,4715..4790")
  private @Nullable String change;

  @Option(names = "--dry-run", description = "show the whole plan, and change nothing")
  private boolean dryRun;

  @Option(names = "--values", description = "show values even if the output is no terminal")
  private boolean values;

  @Mixin private final PlanOptions planOptions = new PlanOptions();

  @Option(names = "--yes", description = "do not ask")
  private boolean yes;

  @Option(names = "--continue", description = "go on with an unfinished undo")
  private boolean resumes;

  @Option(names = "--abandon", description = "give up an unfinished undo, and delete its plan")
  private boolean abandon;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

  @Option(
      names = {CommandChange.SHORT_OPTION, CommandChange.OPTION},
      paramLabel = "TEXT",
      description = CommandChange.HELP)
  private String message = "";

  public UndoCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    if ((time != null && change != null) || (abandon && dryRun)) {
      throw new CliException(
          CliException.USAGE, "give one of --time and --change, and --abandon without --dry-run");
    }
    if (resumes && (time != null || change != null || abandon)) {
      throw new CliException(
          CliException.USAGE, "--continue does not go with --time, --change or --abandon");
    }
    if ("".equals(change)) { // from a script whose variable is empty
      throw new CliException(CliException.USAGE, "--change is empty");
    }
    if (cli.isShell() && !yes && !dryRun) {
      throw new CliException(CliException.USAGE, "in the shell, give --dry-run or --yes");
    }
    ChangeIds named = change == null ? null : new ChangeIds().add(change);
    Instant at = time == null ? null : Moment.parseTime("--time", time, UndoCalls.clockOf(cli));
    Predicate<PlanFile.Goal> continues =
        goal ->
            named == null
                ? resumes || (at != null && at.equals(goal.moment().time()))
                : goal.to().equals(named.toString());
    new PlanRun(cli, PlanRun.Kind.UNDO, prefix, KeyEncoding.of(base64), dryRun, yes, values)
        .perform(
            run -> {
              if (abandon) {
                run.abandon();
              } else if (!run.resume(continues, UndoCommand::choices)) {
                if (resumes) {
                  throw new CliException(
                      CliException.REFUSED, "this prefix and store have no unfinished undo");
                }
                begin(run, named, at);
              }
            });
  }

  private void begin(PlanRun run, @Nullable ChangeIds named, @Nullable Instant at)
      throws IOException {
    UndoCalls server = run.server();
    ChangeSearch search = new ChangeSearch(cli, server, prefix);
    ChangeIds ids = named == null ? idOf(at == null ? search.newest() : search.at(at)) : named;

    run.begin(
        new PlanFile.Goal(
            ids.toString(),
            new Moment(at, 0),
            false,
            Instant.now(),
            "",
            ChangeSearch.messageOfUndo(ids.toString(), message)),
        planOptions
            .request(server.encoding().parse(prefix).toByteArray())
            .put("change", ids.toString()),
        UndoCommand::choices);
  }

  private static String choices(PlanFile.Goal goal) {
    return "finish the undo of change "
        + ChangeIds.shortened(goal.to())
        + " with --continue, or give it up with --abandon";
  }

  /** Says which change the search has found. */
  private ChangeIds idOf(JsonNode row) {

    if (!cli.json()) {
      cli.out().println(ChangeRows.describe(row));
      cli.out().flush();
    }
    return new ChangeIds().add(row.path("id").asText());
  }
}
