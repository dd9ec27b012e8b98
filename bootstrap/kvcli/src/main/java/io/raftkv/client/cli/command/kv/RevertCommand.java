package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.Revisions;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli revert} command, which brings a prefix back to an earlier state. */
@Command(
    name = "revert",
    description = {
      "Brings keys back to an earlier time, deleted keys included.",
      "It shows its plan and asks. A key that changes after the plan is left alone. If a key cannot be reverted, the exit code is 1.",
      "If it stops, run it again: the plan stays in $XDG_STATE_HOME/raftkv/reverts until it is done."
    })
public final class RevertCommand implements Runnable {
  /** The time for which a repeated {@code --to 10m} means the moment of the unfinished revert. */
  private static final Duration REPEAT_MAX = Duration.ofHours(1);

  private final CliContext cli;

  @Parameters(paramLabel = "PREFIX", description = "revert the keys that begin with this text")
  private String prefix = "";

  @Option(
      names = "--to",
      paramLabel = "WHEN",
      description = "a revision (" + Revisions.OF_ETCD + "), " + Moment.TIMES)
  private String to = "";

  @Option(
      names = "--keep-created",
      description = "keep the keys that were created since, also anew after a deletion")
  private boolean keepCreated;

  @Option(
      names = "--one-by-one",
      description = "write each key in a revision of its own, as Kubernetes needs it")
  private boolean oneByOne;

  @Option(names = "--dry-run", description = "show the whole plan, and change nothing")
  private boolean dryRun;

  @Option(names = "--values", description = "show values even if the output is no terminal")
  private boolean values;

  @Mixin private final PlanOptions planOptions = new PlanOptions();

  @Option(names = "--yes", description = "do not ask")
  private boolean yes;

  @Option(names = "--all", description = "allow an empty PREFIX, which reverts every key")
  private boolean all;

  @Option(names = "--abandon", description = "give up an unfinished revert, and delete its plan")
  private boolean abandon;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

  @Option(
      names = {CommandChange.SHORT_OPTION, CommandChange.OPTION},
      paramLabel = "TEXT",
      description = CommandChange.HELP)
  private String message = "";

  public RevertCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    if (abandon ? dryRun : to.isEmpty()) {
      throw new CliException(
          CliException.USAGE, "give --to, or --abandon without --dry-run; see kvcli revert --help");
    }
    if (prefix.isEmpty() && !all) {
      throw new CliException(
          CliException.USAGE, "an empty PREFIX reverts every key; add --all if you want that");
    }
    if (cli.isShell() && !yes && !dryRun) {
      throw new CliException(CliException.USAGE, "in the shell, give --dry-run or --yes");
    }
    Moment moment = abandon ? null : Moment.parse("--to", to, UndoCalls.clockOf(cli));
    if (moment != null && moment.time() == null) {
      cli.hint(Revisions.bothCounts("--to", to));
    }
    new PlanRun(cli, PlanRun.Kind.REVERT, prefix, KeyEncoding.of(base64), dryRun, yes, values)
        .oneByOne(oneByOne)
        .perform(
            run -> {
              if (moment == null) {
                run.abandon();
              } else if (!run.resume(goal -> continues(goal, moment), RevertCommand::choices)) {
                run.begin(
                    new PlanFile.Goal(
                        to,
                        moment,
                        keepCreated,
                        Instant.now(),
                        "",
                        message.isEmpty() ? "revert to " + moment : message),
                    request(moment),
                    RevertCommand::choices);
              }
            });
  }

  private ObjectNode request(Moment moment) {
    ObjectNode request =
        planOptions
            .request(KeyEncoding.of(base64).parse(prefix).toByteArray())
            .put("keep_created", keepCreated);
    Instant time = moment.time();
    return time == null
        ? request.put("revision", moment.revision())
        : request.put("since", time.toString());
  }

  /** Returns whether this command asks for what a saved plan does. */
  private boolean continues(PlanFile.Goal goal, Moment moment) {
    boolean isRepeated =
        goal.to().equals(to) && goal.began().plus(REPEAT_MAX).isAfter(Instant.now());
    return goal.keepCreated() == keepCreated && (isRepeated || goal.moment().equals(moment));
  }

  private static String choices(PlanFile.Goal goal) {
    return "continue the revert with --to "
        + (goal.moment().time() == null ? goal.to() : goal.moment())
        + (goal.keepCreated() ? " --keep-created" : "")
        + ", or give it up with --abandon";
  }
}
