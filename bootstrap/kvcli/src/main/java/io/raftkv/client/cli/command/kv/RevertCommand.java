package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.Revisions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code kvcli revert} command. It reads all old values before it asks or writes, because the
 * history may lose them meanwhile.
 */
@Command(
    name = "revert",
    description = {
      "Brings keys back to an earlier time, deleted keys included.",
      "It shows its plan and asks. A key that changes after the plan is left alone. If a key cannot be reverted, the exit code is 1."
    })
public final class RevertCommand implements Runnable {
  /** The number of keys that a plan shows, except in a dry run. */
  private static final int SHOWN_MAX = 20;

  private final CliContext cli;

  @Parameters(paramLabel = "PREFIX", description = "revert the keys that begin with this text")
  private String prefix = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "WHEN",
      description = "a revision (" + Revisions.OF_ETCD + "), " + Moment.TIMES)
  private String to = "";

  @Option(names = "--keep-created", description = "keep the keys that were created since")
  private boolean keepCreated;

  @Option(names = "--dry-run", description = "show the whole plan, and change nothing")
  private boolean dryRun;

  @Option(names = "--yes", description = "do not ask")
  private boolean yes;

  @Option(names = "--all", description = "allow an empty PREFIX, which reverts every key")
  private boolean all;

  /** The numbers of keys in one run. */
  private static final class Counts {
    long restore;
    long reset;
    long remove;
    long reverted;
    long skipped;

    long planned() {
      return restore + reset + remove;
    }
  }

  public RevertCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    Moment moment = Moment.parse("--to", to);
    if (moment.time() == null) {
      cli.hint(Revisions.bothCounts("--to", to));
    }
    if (prefix.isEmpty() && !all) {
      throw new CliException(
          CliException.USAGE, "an empty PREFIX reverts every key; add --all if you want that");
    }
    if (cli.isShell() && !yes && !dryRun) {
      throw new CliException(CliException.USAGE, "in the shell, give --dry-run or --yes");
    }
    Counts counts = new Counts();
    try (UndoCalls server = new UndoCalls(cli);
        PlanFile plan = new PlanFile()) {
      server.diff(prefix, moment, !dryRun, page -> addToPlan(page, plan, counts));
      printPlan(moment, counts);
      if (!dryRun && counts.planned() > 0) {
        confirm();
        apply(server, plan, counts);
      }
    } catch (IOException e) {
      throw failure(e);
    } catch (UncheckedIOException e) {
      throw failure(Objects.requireNonNull(e.getCause()));
    }
    if (!dryRun && counts.skipped > 0) {
      cli.out().flush();
      throw new CliException(CliException.REFUSED, keys(counts.skipped) + " could not be reverted");
    }
  }

  private static CliException failure(IOException cause) {
    return new CliException(
        CliException.REFUSED,
        "the plan cannot be kept in "
            + System.getProperty("java.io.tmpdir")
            + ": "
            + FileErrors.reason(cause));
  }

  private void addToPlan(JsonNode page, PlanFile plan, Counts counts) {
    List<JsonNode> changes = new ArrayList<>();
    for (JsonNode change : page) {
      if (change.has("obstacle")) {
        skip(change, counts);
      } else if (!keepCreated || change.hasNonNull("old")) {
        changes.add(change);
        String action = count(change, counts);
        if (dryRun || (!cli.json() && counts.planned() <= SHOWN_MAX)) {
          cli.out().println(cli.json() ? change.toString() : action + UndoCalls.key(change));
        }
      }
    }
    if (!dryRun && !changes.isEmpty()) {
      plan.add(JsonText.of(Map.of("changes", changes)));
    }
  }

  /** Counts a change, and returns the word for its undoing. */
  private static String count(JsonNode change, Counts counts) {
    return switch (change.path("kind").asText()) {
      case "deleted" -> {
        counts.restore++;
        yield "restore  ";
      }
      case "created" -> {
        counts.remove++;
        yield "remove   ";
      }
      default -> {
        counts.reset++;
        yield "reset    ";
      }
    };
  }

  private void skip(JsonNode change, Counts counts) {
    counts.skipped++;
    String obstacle = change.path("obstacle").asText();
    String why =
        switch (obstacle) {
          case "changed" -> "it has changed since the plan";
          case "lease_ended" -> "its lease has ended";
          case "expired" -> "its time to live is over";
          case "forbidden" -> "you may not write it";
          case "too_large" -> "it exceeds the server's limits";
          default -> obstacle;
        };
    cli.out()
        .println(cli.json() ? change.toString() : "skip     " + UndoCalls.key(change) + ": " + why);
  }

  private void printPlan(Moment moment, Counts counts) {
    if (cli.json()) {
      cli.print(
          PlainJson.fields(
              "to",
              moment.toString(),
              "restore",
              counts.restore,
              "reset",
              counts.reset,
              "remove",
              counts.remove,
              "skip",
              counts.skipped));
      return;
    }
    if (!dryRun && counts.planned() > SHOWN_MAX) {
      cli.out().println("... and " + (counts.planned() - SHOWN_MAX) + " more; --dry-run lists all");
    }
    cli.out()
        .println(
            "Plan for %s: %s to restore, %s to reset, %s to remove, %s to skip"
                .formatted(moment, counts.restore, counts.reset, counts.remove, counts.skipped));
  }

  private void confirm() {
    cli.out().flush();
    if (!yes) {
      cli.confirm("Revert these keys?");
    }
  }

  private void apply(UndoCalls server, PlanFile plan, Counts counts) throws IOException {
    try {
      plan.forEach(
          request -> {
            JsonNode result = server.revert(request);
            counts.reverted += result.path("reverted").asLong();
            result.path("skipped").forEach(change -> skip(change, counts));
          });
    } catch (CliException error) {
      throw new CliException(
          error.exitCode(),
          "stopped after "
              + counts.reverted
              + " of "
              + keys(counts.planned())
              + ": "
              + error.text());
    }
    if (cli.json()) {
      cli.print(PlainJson.fields("reverted", counts.reverted, "skipped", counts.skipped));
    } else {
      cli.out().println("Reverted " + keys(counts.reverted));
    }
  }

  private static String keys(long count) {
    return count + (count == 1 ? " key" : " keys");
  }
}
