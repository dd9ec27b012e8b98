package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.AtomicFile;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.Moment;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.Revisions;
import io.raftkv.client.cli.io.StateFolder;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code kvcli revert} command. It reads all old values before it asks or writes, because the
 * history may lose them meanwhile. From its first write to its last, they stay in a file.
 */
@Command(
    name = "revert",
    description = {
      "Brings keys back to an earlier time, deleted keys included.",
      "It shows its plan and asks. A key that changes after the plan is left alone. If a key cannot be reverted, the exit code is 1.",
      "If it stops, run it again: the plan stays in $XDG_STATE_HOME/raftkv/reverts until it is done."
    })
public final class RevertCommand implements Runnable {
  /** The number of keys that a plan shows, except in a dry run. */
  private static final int SHOWN_MAX = 20;

  /** The time for which a repeated {@code --to 10m} means the moment of the unfinished revert. */
  private static final Duration REPEAT_MAX = Duration.ofHours(1);

  /** The obstacles that an admin can remove. The plan keeps the old values of such keys. */
  private static final Set<String> REMOVABLE = Set.of("forbidden", "too_large");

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

  @Option(names = "--dry-run", description = "show the whole plan, and change nothing")
  private boolean dryRun;

  @Option(names = "--yes", description = "do not ask")
  private boolean yes;

  @Option(names = "--all", description = "allow an empty PREFIX, which reverts every key")
  private boolean all;

  @Option(names = "--abandon", description = "give up an unfinished revert, and delete its plan")
  private boolean abandon;

  @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
  private boolean base64;

  /** The numbers of keys in one run. */
  private static final class Counts {
    long restore;
    long reset;
    long remove;
    long reverted;
    long skipped;
    long pendingRequests;

    long planned() {
      return restore + reset + remove;
    }
  }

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
    Counts counts = new Counts();
    try (UndoCalls server = new UndoCalls(cli, KeyEncoding.of(base64))) {
      Path path = planPath(server.keySpace());
      if (moment == null) {
        abandon(path);
      } else if (!Files.exists(path) || !resume(server, path, moment, counts)) {
        begin(server, path, moment, counts);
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
        "the plan cannot be kept in $XDG_STATE_HOME and "
            + System.getProperty("java.io.tmpdir")
            + ": "
            + FileErrors.reason(cause));
  }

  /** Returns the file for the prefix's plan. Names all other plans, so that none is forgotten. */
  private Path planPath(String keySpace) throws IOException {
    Path folder = StateFolder.create(cli.environment(), "reverts");
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    name.writeBytes((keySpace + "\n").getBytes(StandardCharsets.UTF_8));
    name.writeBytes(KeyEncoding.of(base64).parse(prefix).toByteArray());
    Path path = folder.resolve(UUID.nameUUIDFromBytes(name.toByteArray()).toString());
    try (Stream<Path> plans = Files.list(folder)) {
      plans
          .filter(plan -> !plan.toString().startsWith(path.toString()))
          .forEach(
              plan -> cli.hint("Note: another prefix or store has an unfinished revert: " + plan));
    }
    return path;
  }

  private void begin(UndoCalls server, Path path, Moment moment, Counts counts) throws IOException {
    try (PlanFile draft =
        PlanFile.draft(new PlanFile.Goal(to, moment, keepCreated, Instant.now()))) {
      server.diff(prefix, moment, !dryRun, keepCreated, page -> addToPlan(page, draft, counts));
      printPlan(moment, counts);
      if (!dryRun && counts.planned() > 0) {
        confirm("Revert these keys?");
        try (PlanFile plan = draft.saveAs(path)) {
          apply(server, plan, path, counts);
        }
      }
    }
  }

  /** Continues a saved plan. Returns false for a dry run that asks for another plan. */
  private boolean resume(UndoCalls server, Path path, Moment moment, Counts counts)
      throws IOException {
    try (PlanFile plan = PlanFile.open(path)) {
      cli.hint("An unfinished revert of this prefix has its plan in " + path);
      PlanFile.Goal goal = plan.goal();
      boolean isRepeated =
          goal.to().equals(to) && goal.began().plus(REPEAT_MAX).isAfter(Instant.now());
      if (goal.keepCreated() != keepCreated || !(isRepeated || goal.moment().equals(moment))) {
        if (dryRun) {
          return false;
        }
        throw new CliException(CliException.REFUSED, "nothing was changed; " + choices(goal));
      }
      plan.forEachPending(
          request -> {
            PlainJson.read(request).path("changes").forEach(change -> show(change, counts));
            return false;
          });
      printPlan(goal.moment(), counts);
      if (!dryRun) {
        confirm("Continue with these keys?");
        apply(server, plan, path, counts);
      }
      return true;
    }
  }

  private static String choices(PlanFile.Goal goal) {
    return "continue the revert with --to "
        + (goal.moment().time() == null ? goal.to() : goal.moment())
        + (goal.keepCreated() ? " --keep-created" : "")
        + ", or give it up with --abandon";
  }

  private void abandon(Path path) throws IOException {
    if (!Files.exists(path)) {
      throw new CliException(
          CliException.REFUSED,
          "this prefix and store have no unfinished revert in " + path.getParent());
    }
    try (PlanFile _ = PlanFile.open(path)) {
      confirm("The plan may have the last copy of old values. Delete it?");
      delete(path);
    }
    if (cli.json()) {
      cli.print(PlainJson.fields("prefix", prefix, "status", "abandoned"));
    } else {
      cli.out().println("Gave up the revert; the keys that it has written stay");
    }
  }

  private static void delete(Path plan) throws IOException {
    Files.deleteIfExists(plan);
    AtomicFile.syncFolderOf(plan);
  }

  private void addToPlan(JsonNode page, PlanFile plan, Counts counts) {
    List<JsonNode> changes = new ArrayList<>();
    for (JsonNode change : page) {
      if (change.has("obstacle")) {
        skip(change, counts);
      } else if (!keepCreated || change.hasNonNull("old")) {
        changes.add(change);
        show(change, counts);
      }
    }
    if (!dryRun && !changes.isEmpty()) {
      plan.add(PlainJson.of(Map.of("changes", changes)));
    }
  }

  private void show(JsonNode received, Counts counts) {
    JsonNode change = KeyEncoding.of(base64).recoded(received);
    String action = count(change, counts);
    if (dryRun || (!cli.json() && counts.planned() <= SHOWN_MAX)) {
      cli.out().println(cli.json() ? change.toString() : action + UndoCalls.key(change));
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

  private void skip(JsonNode received, Counts counts) {
    JsonNode change = KeyEncoding.of(base64).recoded(received);
    counts.skipped++;
    String obstacle = change.path("obstacle").asText();
    String why =
        switch (obstacle) {
          case "changed" -> "it has changed since the plan";
          case "lease_ended" -> "its lease has ended";
          case "expired" -> "its time to live is over";
          case "forbidden" -> "you may not write it";
          case "too_large" -> "it exceeds the server's limits";
          case "maybe_created" -> "it may have been created anew; upgrade the server to find out";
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

  private void confirm(String question) {
    cli.out().flush();
    if (!yes) {
      cli.confirm(question);
    }
  }

  private void apply(UndoCalls server, PlanFile plan, Path path, Counts counts) throws IOException {
    String kept = "The plan stays in " + path + "; " + choices(plan.goal());
    int damaged;
    try {
      damaged = plan.forEachPending(request -> send(server, request, counts));
    } catch (CliException error) {
      cli.hint(kept);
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
    cli.out().flush();
    if (damaged > 0) {
      throw new CliException(
          CliException.REFUSED,
          "damaged lines of " + path + " were left out; give --abandon, and then revert anew");
    } else if (counts.pendingRequests > 0) {
      cli.hint(kept);
    } else {
      delete(path);
    }
  }

  /** Sends a request, and returns whether it is done. */
  private boolean send(UndoCalls server, byte[] request, Counts counts) {
    JsonNode result = server.revert(request);
    counts.reverted += result.path("reverted").asLong();
    result.path("skipped").forEach(change -> skip(change, counts));
    boolean isDone = result.findValuesAsText("obstacle").stream().noneMatch(REMOVABLE::contains);
    counts.pendingRequests += isDone ? 0 : 1;
    return isDone;
  }

  private static String keys(long count) {
    return count + (count == 1 ? " key" : " keys");
  }
}
