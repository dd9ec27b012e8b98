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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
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
  private Path path = Path.of(""); // of the saved plan, once the store is known
  private boolean isOneByOne;
  private boolean isResumed;
  private boolean isIncomplete;
  private final Set<String> partlyUndone = new TreeSet<>();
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
   * @param diff passes each page to its argument
   * @param choices says how to go on with an unfinished plan
   */
  void begin(
      PlanFile.Goal goal,
      Consumer<Consumer<JsonNode>> diff,
      Function<PlanFile.Goal, String> choices)
      throws IOException {
    if (!dryRun) {
      server.refuseStandby();
    }
    var _ = cli.change(goal.message()); // refuses a long message before the question
    try (PlanFile draft = PlanFile.draft(dryRun ? goal : goal.asChange(server.beginChange()))) {
      diff.accept(page -> addToPlan(page, draft, goal));
      printPlan(goal);
      if (kind == Kind.UNDO) {
        printLimitsOfUndo();
      }
      if (!dryRun && preview.planned() > 0) {
        confirm(kind == Kind.UNDO ? "Undo this change?" : "Revert these keys?");
        try (PlanFile plan = draft.saveAs(path)) {
          apply(plan, choices.apply(goal));
        }
      }
    }
  }

  private void printLimitsOfUndo() {
    cli.out().flush();
    if (isIncomplete) {
      cli.hint(
          "Warning: the history may have dropped the first writes of this change; a backup has the keys from before them");
    }
    for (String id : partlyUndone) {
      cli.hint(
          "Warning: these revisions belong to a change that may have further ones; --change "
              + id
              + " undoes all of it");
    }
    if (preview.planned() + preview.skipped() == 0) {
      throw new CliException(
          CliException.REFUSED,
          "there is nothing to undo: the keys have their old state, or the history has no such change of them");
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

  private void addToPlan(JsonNode page, PlanFile plan, PlanFile.Goal goal) {
    List<JsonNode> all = new ArrayList<>();
    page.path("changes").forEach(all::add);
    isIncomplete |= page.path("incomplete").asBoolean();
    page.path("steps_of").forEach(id -> partlyUndone.add(id.asText()));
    if (kind == Kind.UNDO) { // what the undo deletes comes first
      all.sort(Comparator.comparing(change -> change.hasNonNull("old")));
    }
    List<JsonNode> changes = new ArrayList<>();
    for (JsonNode change : all) {
      if (change.has("obstacle")) {
        preview.skip(
            change, kind == Kind.UNDO ? "it has changed again since" : PlanPreview.CHANGED);
      } else if (!goal.keepCreated() || change.hasNonNull("old")) {
        preview.show(change);
        changes.add(((ObjectNode) change).without("new"));
      }
    }
    if (!dryRun) {
      requestsFor(changes).forEach(plan::add);
    }
  }

  private List<byte[]> requestsFor(List<JsonNode> changes) {
    List<byte[]> requests = new ArrayList<>();
    int step = isOneByOne ? 1 : changes.size();
    for (int i = 0; i < changes.size(); i += step) {
      requests.add(PlainJson.of(Map.of("changes", changes.subList(i, i + step))));
    }
    return requests;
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
      damaged = plan.forEachPending(isOneByOne ? this::sendOneByOne : this::send);
    } catch (CliException error) {
      cli.hint(kept);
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
    boolean namesChange = kind == Kind.UNDO && !written.isEmpty();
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

  /** Splits a request, because an earlier run may have saved it with several keys. */
  private boolean sendOneByOne(byte[] saved) {
    List<JsonNode> changes = new ArrayList<>();
    PlainJson.read(saved).path("changes").forEach(changes::add);
    boolean isDone = true;
    for (byte[] request : requestsFor(changes)) {
      isDone &= send(request);
    }
    return isDone;
  }

  /** Sends a request, and returns whether it is done. */
  private boolean send(byte[] request) {
    JsonNode result = server.revert(request);
    reverted += result.path("reverted").asLong();
    if (kind == Kind.UNDO) {
      result.path("change_ids").forEach(id -> written.add(id.asText()));
    }
    result.path("skipped").forEach(change -> preview.skip(change, PlanPreview.CHANGED));
    boolean isDone = result.findValuesAsText("obstacle").stream().noneMatch(REMOVABLE::contains);
    pendingRequests += isDone ? 0 : 1;
    return isDone;
  }
}
