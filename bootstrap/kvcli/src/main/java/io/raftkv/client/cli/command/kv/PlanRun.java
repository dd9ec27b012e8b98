package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.AtomicFile;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.StateFolder;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.KeyEncoding;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One run of {@code kvcli revert} or {@code kvcli undo}. It reads all old values before it asks or
 * writes, because the history may lose them meanwhile. From its first write to its last, they stay
 * in a file.
 */
final class PlanRun {
  /** The obstacles that an admin can remove. The plan keeps the old values of such keys. */
  private static final Set<String> REMOVABLE = Set.of("forbidden", "too_large");

  private final CliContext cli;
  private final Kind kind;
  private final String prefix;
  private final KeyEncoding encoding;
  private final boolean dryRun;
  private final boolean yes;
  private final UndoCalls server;
  private final PlanPreview preview;
  private final ChangeIds written = new ChangeIds();
  private final LeftOutKeys leftOut = new LeftOutKeys();
  private Path path = Path.of(""); // of the saved plan, once the store is known
  private boolean isOneByOne;
  private boolean isResumed;
  private boolean isIncomplete;
  private long reverted;
  private long pendingRequests;

  /** The command whose plan this is. */
  enum Kind {
    REVERT,
    UNDO;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The steps that a command takes with its run. */
  interface Steps {
    void take(PlanRun run) throws IOException;
  }

  PlanRun(
      CliContext cli,
      Kind kind,
      String prefix,
      KeyEncoding encoding,
      boolean dryRun,
      boolean yes,
      boolean values) {
    this.cli = cli;
    this.kind = kind;
    this.prefix = prefix;
    this.encoding = encoding;
    this.dryRun = dryRun;
    this.yes = yes;
    this.server = new UndoCalls(cli, encoding);
    this.preview = new PlanPreview(cli, encoding, PlanPreview.Words.REVERT, dryRun, values);
  }

  /** Sets whether each key gets a revision of its own. A new plan keeps this for later runs. */
  PlanRun oneByOne(boolean wanted) {
    isOneByOne = wanted;
    return this;
  }

  UndoCalls server() {
    return server;
  }

  /** Takes the steps, and fails if a key was left as it is. Call this once. */
  void perform(Steps steps) {
    try (server) {
      path = planPath(server.keySpace());
      steps.take(this);
    } catch (IOException e) {
      throw failure(e);
    } catch (UncheckedIOException e) {
      throw failure(Objects.requireNonNull(e.getCause()));
    }
    if (!dryRun && preview.skipped() > 0) {
      cli.out().flush();
      throw new CliException(
          CliException.REFUSED, Counts.keys(preview.skipped()) + " could not be reverted");
    }
    if (!dryRun && isIncomplete) {
      throw new CliException(
          CliException.REFUSED,
          "only the part of the change that the history still has was undone");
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
    Path folder = StateFolder.create(cli.environment(), kind.word() + "s");
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    name.writeBytes((keySpace + "\n").getBytes(StandardCharsets.UTF_8));
    name.writeBytes(encoding.parse(prefix).toByteArray());
    Path own = folder.resolve(UUID.nameUUIDFromBytes(name.toByteArray()).toString());
    String note = "Note: another prefix or store has an unfinished " + kind.word() + ": ";
    try (Stream<Path> plans = Files.list(folder)) {
      plans
          .filter(plan -> !plan.toString().startsWith(own.toString()))
          .forEach(plan -> cli.hint(note + plan));
    }
    return own;
  }

  /**
   * Makes a new plan, shows it, asks, and writes.
   *
   * @param request the body of {@code POST /plan}
   * @param choices says how to go on with an unfinished plan
   */
  void begin(PlanFile.Goal goal, ObjectNode request, Function<PlanFile.Goal, String> choices)
      throws IOException {
    if (!dryRun) {
      server.refuseStandby();
    }
    var _ = cli.change(goal.message()); // refuses a long message before the question
    try (PlanFile draft = PlanFile.draft(dryRun ? goal : goal.asChange(server.beginChange()))) {
      boolean hasValues = !dryRun || preview.showsValues();
      boolean hasPresent = kind == Kind.UNDO || !cli.json() || preview.showsValues();
      PlanPages pages =
          new PlanPages(
              server,
              request.put("values", hasValues).put("new_values", hasPresent),
              page -> show(page, goal),
              step -> {
                if (!dryRun) {
                  requestsFor(step.body().toByteArray()).forEach(draft::add);
                }
              });
      var _ = pages.readAll();
      pages.requireWritable("; nothing was changed");
      printPlan(goal);
      leftOut.print(cli);
      if (pages.hasSkippedLease()) {
        cli.hint("Note: " + PlanOptions.WITH_LEASES + " writes keys with a lease too");
      }
      if (kind == Kind.UNDO && preview.planned() + preview.skipped() == 0) {
        throw new CliException(
            CliException.REFUSED,
            "there is nothing to undo: the keys have their old state, or the history has no such change of them");
      }
      if (!dryRun && preview.planned() > 0) {
        confirm(kind == Kind.UNDO ? "Undo this change?" : "Revert these keys?");
        try (PlanFile plan = draft.saveAs(path)) {
          apply(plan, choices.apply(goal));
        }
      }
    }
  }

  private void show(JsonNode page, PlanFile.Goal goal) {
    if (!page.has("refusal")) {
      printLimitsOfUndo(page, goal);
    }
    for (JsonNode change : page.path("changes")) {
      if (change.has("step")) {
        preview.show(change);
      } else if (!leftOut.add(change)) {
        preview.skip(change);
      }
    }
  }

  /** Says what an undo leaves, or cannot know. Only the first page of its plan tells that. */
  private void printLimitsOfUndo(JsonNode page, PlanFile.Goal goal) {
    if (page.path("incomplete").asBoolean()) {
      isIncomplete = true;
      cli.hint(
          "Warning: the history may have dropped the first writes of this change; a backup has the keys from before them");
    }
    for (JsonNode id : page.path("steps_of")) {
      cli.hint(
          "Warning: these revisions belong to a change that may have further ones; --change "
              + id.asText()
              + " undoes all of it");
    }
    if (page.path("may_be_step").asBoolean()) {
      cli.hint(
          "Note: this write has no change id. If it was one step of a larger command, the"
              + " history does not link the other steps; see kvcli changes, and give --change a list");
    }
    if (page.path("keys_outside").asLong() > 0) {
      cli.hint(
          "Warning: the change also has %s outside of the prefix, which this undo leaves; kvcli undo --change %s undoes all of it"
              .formatted(
                  Counts.keys(page.path("keys_outside").asLong()), ChangeIds.shortened(goal.to())));
    }
  }

  /**
   * Continues a saved plan. Returns false if there is none, and for a dry run that asks for another
   * plan.
   */
  boolean resume(Predicate<PlanFile.Goal> isWanted, Function<PlanFile.Goal, String> choices)
      throws IOException {
    if (!Files.exists(path)) {
      return false;
    }
    try (PlanFile plan = PlanFile.open(path)) {
      cli.hint("An unfinished " + kind.word() + " of this prefix has its plan in " + path);
      PlanFile.Goal goal = plan.goal();
      if (!isWanted.test(goal)) {
        if (dryRun) {
          return false;
        }
        throw new CliException(CliException.REFUSED, "nothing was changed; " + choices.apply(goal));
      }
      plan.forEachPending(
          request -> {
            PlainJson.read(request).path("changes").forEach(preview::show);
            return false;
          });
      printPlan(goal);
      if (!dryRun) {
        server.refuseStandby();
        confirm("Continue with these keys?");
        isResumed = true;
        apply(plan, choices.apply(goal));
      }
      return true;
    }
  }

  void abandon() throws IOException {
    if (!Files.exists(path)) {
      throw new CliException(
          CliException.REFUSED,
          "this prefix and store have no unfinished " + kind.word() + " in " + path.getParent());
    }
    try (PlanFile _ = PlanFile.open(path)) {
      confirm("The plan may have the last copy of old values. Delete it?");
      deletePlan();
    }
    if (cli.json()) {
      cli.print(PlainJson.fields("prefix", prefix, "status", "abandoned"));
    } else {
      cli.out().println("Gave up the " + kind.word() + "; the keys that it has written stay");
    }
  }

  private void deletePlan() throws IOException {
    Files.deleteIfExists(path);
    AtomicFile.syncFolderOf(path);
  }

  private void printPlan(PlanFile.Goal goal) {
    if (kind == Kind.UNDO) {
      preview.printTotals("change", goal.to(), "change " + ChangeIds.shortened(goal.to()));
    } else {
      preview.printTotals("to", goal.moment().toString(), goal.moment().toString());
    }
  }

  private void confirm(String question) {
    cli.out().flush();
    if (!yes) {
      cli.confirm(question);
    }
  }

  private void apply(PlanFile plan, String choices) throws IOException {
    String kept = "The plan stays in " + path + "; " + choices;
    PlanFile.Goal goal = plan.goal();
    server.writing(new CommandChange(goal.change(), goal.message()));
    int damaged;
    try {
      damaged = plan.forEachPending(saved -> sendAll(saved, goal.change()));
    } catch (CliException error) {
      boolean isConflict = error instanceof StepConflict;
      if (isConflict && reverted == 0 && !isResumed) {
        deletePlan();
        throw new CliException(
            error.exitCode(), error.text() + "; nothing was changed; repeat the command");
      }
      cli.hint(
          isConflict
              ? "The plan stays in "
                  + path
                  + "; give it up with --abandon, and then repeat the command"
              : kept);
      throw new CliException(
          error.exitCode(),
          "stopped after "
              + reverted
              + " of "
              + Counts.keys(preview.planned())
              + ": "
              + error.text());
    }
    printResult(goal.change());
    if (damaged > 0) {
      throw new CliException(
          CliException.REFUSED,
          "damaged lines of %s were left out; give --abandon, and then %s anew"
              .formatted(path, kind.word()));
    } else if (pendingRequests > 0) {
      cli.hint(kept);
    } else {
      deletePlan();
    }
  }

  private void printResult(String id) {
    boolean namesChange = kind == Kind.UNDO && (id.isEmpty() ? !written.isEmpty() : reverted > 0);
    String change = id.isEmpty() ? written.toString() : id;
    if (cli.json()) {
      Map<String, Object> fields =
          PlainJson.fields("reverted", reverted, "skipped", preview.skipped());
      if (namesChange) {
        fields.put("change", change);
      }
      cli.print(fields);
    } else {
      String effect =
          isResumed && id.isEmpty()
              ? " takes back this run, but not the earlier one"
              : " takes that back";
      String back = namesChange ? "; kvcli undo --change " + change + effect : "";
      cli.out().println("Reverted " + Counts.keys(reverted) + back);
    }
    cli.out().flush();
  }

  /** Returns a step as it is to be sent: whole, or with one request for each key. */
  private List<byte[]> requestsFor(byte[] step) {
    return isOneByOne
        ? PlainJson.read(step)
            .path("changes")
            .valueStream()
            .map(change -> PlainJson.of(Map.of("changes", List.of(change))))
            .toList()
        : List.of(step);
  }

  /** Sends a saved request, which an earlier run may not have split. Returns whether it is done. */
  private boolean sendAll(byte[] saved, String change) {
    boolean isDone = true;
    for (byte[] request : requestsFor(saved)) {
      isDone &= send(request, change);
    }
    return isDone;
  }

  private boolean send(byte[] request, String change) {
    // A later run gets the same idempotency key, and so the outcome of a step that was under way.
    String name = change + new String(request, StandardCharsets.UTF_8);
    JsonNode result =
        server.write(
            request,
            change.isEmpty()
                ? UUID.randomUUID()
                : UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
    if (!result.path("skipped").isEmpty() && PlainJson.read(request).has("atomic")) {
      StepConflict.throwIfSkipped(result);
    }
    reverted += result.path("reverted").asLong();
    if (kind == Kind.UNDO && change.isEmpty()) {
      result.path("change_ids").forEach(id -> written.add(id.asText()));
    }
    result.path("skipped").forEach(preview::skip);
    boolean isDone = result.findValuesAsText("obstacle").stream().noneMatch(REMOVABLE::contains);
    pendingRequests += isDone ? 0 : 1;
    return isDone;
  }
}
