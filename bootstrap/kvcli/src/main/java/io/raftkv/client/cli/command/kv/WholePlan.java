package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Counts;
import io.raftkv.client.cli.io.Interruption;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.migrate.raftkv.ImportEntry;
import io.raftkv.client.cli.migrate.raftkv.ImportLimits;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.terminal.TaskProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The plans of an import, or of the copy or rename of a folder. The server refuses such a plan if
 * it cannot write every key, so its steps lie in memory until the last page has come.
 */
public final class WholePlan implements AutoCloseable {
  private static final long MEMORY_BYTES_MAX = 512L << 20;
  private static final String NOTHING_WRITTEN = "; nothing was written";

  private final CliContext cli;
  private final UndoCalls server;
  private final List<PlanPages.Step> steps = new ArrayList<>();
  private final LeftOutKeys leftOut = new LeftOutKeys();
  private @Nullable PlanPreview preview;
  private List<JsonNode> shown = List.of();
  private @Nullable ImportLimits limits;
  private long bytes;
  private long written;

  public WholePlan(CliContext cli) {
    this.cli = cli;
    this.server = new UndoCalls(cli, KeyEncoding.TEXT);
  }

  /** Fails if no server answers, or if the caller may write no key at all. */
  public void requireWriter() {
    limits = ImportLimits.of(server.send("GET", "/import", new byte[0]).orFail().json());
  }

  /** Makes the next plan print its first keys with their values, or all of them. */
  public void show(boolean all, boolean values) {
    preview = new PlanPreview(cli, KeyEncoding.TEXT, PlanPreview.Words.IMPORT, all, values);
    shown = preview.keys();
  }

  /** Returns the keys that {@code --json} lists; none without {@link #show}. */
  public List<JsonNode> shown() {
    return shown;
  }

  /** Reads the plan for another folder's keys, and returns its last page. */
  JsonNode read(ObjectNode request) {
    PlanPages pages = pages(request, false);
    return finish(pages, pages.readAll());
  }

  /**
   * Reads the plan for the entries of a file, and returns its last page.
   *
   * @param isDry whether the plan will not be written, so that its steps are not needed
   */
  public JsonNode read(ObjectNode request, List<ImportEntry> entries, boolean isDry) {
    entries.forEach(entry -> refuseHuge(entry.key()));
    PlanPages pages = pages(request, isDry);
    int from = 0;
    long size = 0;
    for (int i = 0; i < entries.size(); size += entries.get(i++).key().bytes()) {
      if (ImportEntry.isFull(i - from, size, entries.get(i).key())) {
        var _ = pages.read(entries.subList(from, i), true);
        from = i;
        size = 0;
      }
    }
    return finish(pages, pages.read(entries.subList(from, entries.size()), false));
  }

  /** Refuses a key that may not even fit into the request for its plan. */
  private void refuseHuge(KeyState key) {
    if (limits != null) {
      limits.requireFit(key, NOTHING_WRITTEN);
    }
  }

  /** Checks keys of any number and order, and returns the number of those that are left out. */
  public long check(ObjectNode request, Consumer<Consumer<KeyState>> source) {
    PlanPages pages = pages(request, true);
    List<KeyState> rest =
        ImportEntry.inBatches(
            each -> source.accept(((Consumer<KeyState>) this::refuseHuge).andThen(each)),
            keys -> pages.read(ImportEntry.sorted(keys, Map.of()), true));
    JsonNode last = finish(pages, pages.read(ImportEntry.sorted(rest, Map.of()), false));
    return last.at("/totals/left_out").asLong();
  }

  public void printLeftOut() {
    leftOut.print(cli);
  }

  /** Plans and writes some keys of an export that has been checked. */
  public void writeBatch(ObjectNode request, List<KeyState> keys, CommandChange change) {
    server.writing(change);
    steps.clear();
    PlanPages pages =
        new PlanPages(
            server,
            request.deepCopy().put("values", true).put("ignore_quota", true),
            _ -> {},
            steps::add);
    var _ = pages.read(ImportEntry.sorted(keys, Map.of()), false);
    pages.requireWritable("");
    steps.forEach(this::send);
  }

  private PlanPages pages(ObjectNode request, boolean isDry) {
    steps.clear();
    bytes = 0;
    ObjectNode asked =
        request
            .deepCopy()
            .put("values", !isDry || (preview != null && preview.showsValues()))
            .put("new_values", preview != null);
    return new PlanPages(
        server,
        asked,
        page -> page.path("changes").forEach(this::show),
        isDry ? _ -> {} : this::keep);
  }

  private void show(JsonNode change) {
    if (!leftOut.add(change) && preview != null && change.has("step") && change.has("old")) {
      preview.show(change);
    }
  }

  private void keep(PlanPages.Step step) {
    bytes += step.body().size();
    if (bytes > MEMORY_BYTES_MAX) {
      throw new CliException(
          CliException.REFUSED,
          "the plan needs more than "
              + (MEMORY_BYTES_MAX >> 20)
              + " MiB; take a smaller prefix at a time"
              + NOTHING_WRITTEN);
    }
    steps.add(step);
  }

  private JsonNode finish(PlanPages pages, JsonNode last) {
    if (preview != null) {
      preview.printOmitted();
      preview = null;
    }
    pages.requireWritable(NOTHING_WRITTEN);
    return last;
  }

  /** Prints what the plan with this last page leaves out, and whether it is atomic. */
  public void printNotes(JsonNode last, boolean promisesAtomic) {
    leftOut.print(cli);
    if (last.path("partly_readable").asBoolean()) {
      cli.hint(
          "Warning: your rights cover only a part of the prefix; keys that you may not read stay");
    }
    if (promisesAtomic && last.path("steps").asLong() > 1) {
      cli.hint(
          "Note: this is too large for one transaction, so readers can see each of its "
              + last.path("steps").asLong()
              + " steps");
    }
  }

  /** Writes the steps of the last plan, and stops at the first that fails. */
  public void write(CommandChange change) {
    long keys = steps.stream().mapToLong(PlanPages.Step::keys).sum();
    server.writing(change);
    try (Interruption _ = Interruption.ofThisThread();
        TaskProgress progress = cli.progress("Write", TaskProgress.Unit.KEYS)) {
      progress.setTotal(keys);
      for (PlanPages.Step step : steps) {
        send(step);
        progress.setDone(written);
      }
    } catch (CliException error) {
      if (written == 0 && (error instanceof StepConflict || change.id().isEmpty())) {
        throw new CliException(error.exitCode(), error.text() + NOTHING_WRITTEN);
      }
      throw new CliException(
          error.exitCode(),
          "%s; at least %s of %s were written; repeat the command, or take them back with kvcli undo --change %s"
              .formatted(error.text(), written, Counts.keys(keys), change.id()));
    }
  }

  private void send(PlanPages.Step step) {
    StepConflict.throwIfSkipped(server.write(step.body().toByteArray(), UUID.randomUUID()));
    written += step.keys();
  }

  @Override
  public void close() {
    server.close();
  }
}
