package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.time.Instant;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli undo} command, which takes back one row of {@code kvcli changes}. */
@Command(
    name = "undo",
    description = {
      "Takes back one change, and keeps the later ones. By default that is the newest change.",
      "It shows the values as a diff, and asks. A key that has changed again is named and left alone; the exit code is then 1.",
      "If it stops, go on with --continue: the plan stays in $XDG_STATE_HOME/raftkv/undos until it is done."
    })
public final class UndoCommand implements Runnable {
  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "only keys that begin with this text; default all keys")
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
          "the change with this revision, or this id in kvcli changes --json; also a list such as"
              + " 4712,4715..4790")
  private @Nullable String change;

  @Option(names = "--dry-run", description = "show the whole plan, and change nothing")
  private boolean dryRun;

  @Option(names = "--yes", description = "do not ask")
  private boolean yes;

  @Option(names = "--continue", description = "go on with an unfinished undo")
  private boolean resumes;

  @Option(names = "--abandon", description = "give up an unfinished undo, and delete its plan")
  private boolean abandon;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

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
    new PlanRun(cli, PlanRun.Kind.UNDO, prefix, KeyEncoding.of(base64), dryRun, yes)
        .perform(
            run -> {
              if (abandon) {
                run.abandon();
              } else if (!run.resume(continues, UndoCommand::choices)) {
                if (resumes) {
                  throw new CliException(
                      CliException.REFUSED, "this prefix and store have no unfinished undo");
                }
                ChangeIds ids = named == null ? find(run.server(), at) : named;
                run.begin(
                    new PlanFile.Goal(ids.toString(), new Moment(at, 0), false, Instant.now()),
                    pages ->
                        ids.newestFirst()
                            .forEach(id -> run.server().diffOfChange(prefix, id, pages)),
                    UndoCommand::choices);
              }
            });
  }

  private static String choices(PlanFile.Goal goal) {
    return "finish the undo of change "
        + ChangeIds.shortened(goal.to())
        + " with --continue, or give it up with --abandon";
  }

  /** Finds the row with the time, or else the newest one, and says which it is. */
  private ChangeIds find(UndoCalls server, @Nullable Instant at) {
    ChangeSearch search = new ChangeSearch(server, prefix);
    ChangeSearch.Found found = at == null ? search.newest() : search.at(at);
    if (found == null) {
      throw new CliException(
          CliException.REFUSED,
          at == null
              ? "the history has no change of these keys"
              : "the history has no such change; kvcli changes lists those that it has, with their times");
    }
    JsonNode row = found.row().json();
    if (!row.has("id")) {
      throw UndoCalls.cannotUndo();
    }
    if (!cli.json()) {
      cli.out().println(ChangeSearch.describe(row));
    }
    if (found.series().size() > 1) {
      ChangeIds all = new ChangeIds();
      found.series().forEach(step -> all.add(step.ids().toString()));
      cli.out().flush();
      cli.err()
          .println(
              "Warning: this may be only one of %s steps, as of an import; --change %s undoes all of them"
                  .formatted(found.series().size(), all));
    }
    return found.row().ids();
  }
}
