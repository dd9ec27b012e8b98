package io.raftkv.client.cli.migrate;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.StopSignals;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One run of a copy between stores: the copy, the changes after it, and a comparison. */
public final class Mirror {
  private final CliContext cli;
  private final CopySource from;
  private final CopyTarget to;
  private final String prefix;
  private final Preparation preparation;
  private final StepProgress progress;
  private final CopiedLeases leases;

  private Mirror(
      CliContext cli,
      CopySource from,
      CopyTarget to,
      String prefix,
      Preparation preparation,
      StepProgress progress,
      CopiedLeases leases) {
    this.cli = cli;
    this.from = from;
    this.to = to;
    this.prefix = prefix;
    this.preparation = preparation;
    this.progress = progress;
    this.leases = leases;
  }

  /** The steps before the first key is copied. */
  public interface Preparation {
    /** The preparation of a copy that begins at once. */
    Preparation NONE = new Preparation() {};

    /** Checks the keys, and returns the revision that was checked; 0 for none. */
    default long check(StepProgress progress) {
      return 0;
    }

    /** Returns whether the copy deletes the keys that only the target has. */
    default boolean deletes() {
      return false;
    }

    /** Passes on the deletions of these keys after the check, and returns their number. */
    default long forEachDeletion(Consumer<KeyState> each) {
      return 0;
    }
  }

  /**
   * The state of a copy.
   *
   * @param keys the number of keys of the first copy
   * @param revision the last revision of the source that the target has
   * @param changes the number of changes after the first copy
   * @param deleted the number of deleted keys, which only the target had
   */
  public record Copied(long keys, long revision, long changes, long deleted) {}

  /** Copies the keys of a source that does not change, and returns the result. */
  public static Copied once(
      CliContext cli, CopySource from, CopyTarget to, String prefix, Preparation preparation) {
    try (StepProgress progress = new StepProgress(cli);
        CopiedLeases leases = CopiedLeases.renewing(from, to);
        StopSignals signals = StopSignals.catching()) {
      Mirror run = new Mirror(cli, from, to, prefix, preparation, progress, leases);
      CopyWriter writer = new CopyWriter(to, leases, signals, progress);
      Copied copied = run.copy(writer, signals);
      writer.restoreLost(from, prefix, copied.revision());
      leases.release();
      progress.makeRoom();
      return copied;
    }
  }

  /**
   * Copies the keys of a running store, and prints the result.
   *
   * @param follow whether to apply the changes of the source until the user ends it
   * @throws CliException if a key is missing or different at the end, or if a store fails
   */
  public static void live(
      CliContext cli,
      LiveSource from,
      CopyTarget to,
      String prefix,
      Preparation preparation,
      boolean follow) {
    try (StepProgress progress = new StepProgress(cli);
        CopiedLeases leases = CopiedLeases.renewing(from, to)) {
      Mirror run = new Mirror(cli, from, to, prefix, preparation, progress, leases);
      Copied copied = run.copyAndFollow(from, follow);
      StoreComparison.Result result = run.compare(from, copied.revision());
      progress.makeRoom();
      run.report(copied, result);
    }
  }

  private Copied copyAndFollow(LiveSource live, boolean follow) {
    try (StopSignals signals = StopSignals.catching()) {
      CopyWriter writer = new CopyWriter(to, leases, signals, progress);
      Copied copied = copy(writer, signals);
      if (!follow) {
        return copied;
      }
      MirrorTail tail = new MirrorTail(live, prefix, writer, signals, progress, copied.revision());
      progress.begin("Follow");
      progress.say(
          "Following the changes in " + from.name() + "; press Ctrl-C to end and to compare");
      long last = tail.run();
      print("Applied %s changes, up to revision %s".formatted(tail.changes(), last));
      var _ = leases.copyLeasesWithoutKeys(progress::say); // no watch reports new leases
      return new Copied(copied.keys(), last, tail.changes(), copied.deleted());
    }
  }

  private StoreComparison.Result compare(LiveSource live, long revision) {
    try (StopSignals signals = StopSignals.catching()) {
      return interruptible(
          signals,
          () -> {
            new CopyWriter(to, leases, signals, progress).restoreLost(from, prefix, revision);
            StoreComparison.Result result =
                new StoreComparison(live, to, prefix, progress).run(revision);
            leases.release();
            return result;
          },
          "the comparison is not complete");
    }
  }

  /** Does work that a signal ends. */
  private static <T> T interruptible(StopSignals signals, Supplier<T> work, String consequence) {
    try {
      return signals.interrupting(work);
    } catch (CliException error) {
      throw signals.arrived() == null
          ? error
          : new CliException(CliException.REFUSED, "interrupted; " + consequence);
    }
  }

  private Copied copy(CopyWriter writer, StopSignals signals) {
    return interruptible(signals, () -> copy(writer), "the copy is not complete, so start again");
  }

  private Copied copy(CopyWriter writer) {
    KeyScan keys = from.scan(prefix, preparation.check(progress));
    String low = to.prepare(prefix, keys.revision());
    if (low != null) {
      progress.say(low);
    }
    long deleted = 0;
    if (preparation.deletes()) { // first, because the copy may need their memory
      progress.begin("Delete");
      deleted = preparation.forEachDeletion(writer::add);
      writer.send();
      print("Deleted %s keys that %s does not have".formatted(deleted, from.name()));
    }
    progress.begin("Copy", keys.total());
    long copied = 0;
    while (keys.hasNext()) {
      writer.add(keys.next());
      progress.setDone(++copied);
    }
    writer.send();
    print("Copied %s keys of %s as of revision %s".formatted(copied, from.name(), keys.revision()));
    if (leases.count() > 0) {
      print("Leases copied with them: " + leases.count());
    }
    int withoutKeys = leases.copyLeasesWithoutKeys(progress::say);
    if (withoutKeys > 0) {
      print("Leases without keys: " + withoutKeys);
    }
    return new Copied(copied, keys.revision(), 0, deleted);
  }

  private void print(String text) {
    if (!cli.json()) {
      progress.makeRoom();
      cli.out().println(text);
      cli.out().flush();
    }
  }

  private void report(Copied copied, StoreComparison.Result result) {
    boolean same = result.missing() + result.different() == 0;
    if (cli.json()) {
      Map<String, Object> fields =
          PlainJson.fields(
              "revision",
              copied.revision(),
              "changes",
              copied.changes(),
              "equal",
              result.equal(),
              "missing",
              result.missing(),
              "different",
              result.different(),
              "only_in_" + to.name().toLowerCase(Locale.ROOT),
              result.more(),
              "status",
              same ? "success" : "different");
      if (preparation.deletes()) {
        fields.put("deleted", copied.deleted());
      }
      cli.print(fields);
    } else {
      result.differences().forEach(cli.out()::println);
      cli.out()
          .println(
              "Compared with revision %s of %s: %s keys are equal, %s missing, %s different"
                  .formatted(
                      copied.revision(),
                      from.name(),
                      result.equal(),
                      result.missing(),
                      result.different()));
      if (result.more() > 0) {
        cli.out()
            .printf(
                "%s has %s more keys, which %s does not have%n",
                to.name(), result.more(), from.name());
      }
    }
    if (!same) {
      throw new CliException(
          CliException.REFUSED,
          to.name() + " does not have all keys of " + from.name() + " as they are");
    }
  }
}
