package io.raftkv.benchmarks.controlplane;

import static io.raftkv.benchmarks.controlplane.HistoryStore.fields;
import static io.raftkv.benchmarks.controlplane.LoadResult.VALUE_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.controlplane.HistoryStore.Content;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Figure;
import io.raftkv.benchmarks.report.RatioTable;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures what a long history costs, and how fast it is read. docs/benchmarks.md has the method.
 */
public final class LongHistory {
  /** The most updates in one run of the load, whose time is limited. */
  private static final int RUN_UPDATES = 1_000_000;

  private static final int READ_KEYS = 50;

  private final HistoryStore store;
  private final Instant filled = Instant.now();
  private final List<String> firstValues;

  /** The rows of the first size, and then the same rows of the second. */
  private final List<Row> rows = new ArrayList<>();

  private record Row(String what, double figure) {}

  private interface Step {
    void run(int round) throws IOException, InterruptedException;
  }

  private LongHistory(HistoryStore store) throws IOException, InterruptedException {
    this.store = store;
    firstValues = store.firstValues();
  }

  /** Returns the section that compares one node after two numbers of updates. */
  public static String growth(Effort effort) throws IOException, InterruptedException {
    int first = Integer.getInteger("raftkv.bench.first", effort.choose(1_000_000, 20_000));
    int second = Integer.getInteger("raftkv.bench.second", 10 * first);
    if (first < 100 || second <= first || first % 100 != 0 || second % 100 != 0) {
      throw new IllegalArgumentException("FIRST and SECOND must be rising multiples of 100");
    }
    RatioTable table = new RatioTable("after " + Figure.of(first));
    try (HistoryStore store = node("growth", new Content(keys(effort), VALUE_BYTES, "fields"))) {
      store.startAndFill();
      LongHistory history = new LongHistory(store);
      history.growAndMeasure(first, first, effort);
      history.growAndMeasure(second - first, first, effort);
      history.addTo(table);
    }
    try (HistoryStore store = node("new", new Content(keys(effort), VALUE_BYTES, "documents"))) {
      store.startAndFill();
      int updates = Math.min(first, RUN_UPDATES);
      var _ = store.write("bulk", 0, updates);
      String what = "… with " + Figure.of(updates) + " wholly new documents";
      table.row(what, store.diskShare());
    }
    return "### The history after " + Figure.of(second) + " updates\n\n" + table.markdown();
  }

  private static int keys(Effort effort) {
    int keys = Integer.getInteger("raftkv.bench.keys", effort.choose(100_000, 3_000));
    if (keys < 3_000) {
      throw new IllegalArgumentException("KEYS must be at least 3000, for three diffs");
    }
    return keys;
  }

  private static HistoryStore node(String name, Content content) throws IOException {
    return new HistoryStore(name, content);
  }

  private void growAndMeasure(int updates, int events, Effort effort)
      throws IOException, InterruptedException {
    double seconds = 0;
    for (int left = updates; left > 0; left -= RUN_UPDATES) {
      seconds += store.write("bulk", 0, Math.min(left, RUN_UPDATES)).field("seconds");
    }
    Duration age = Duration.between(filled, Instant.now());
    double replayed = store.replay(HistoryStore.FIRST_REVISION, events);
    add("updates/s, in transactions", updates / seconds);
    add("watch from the first revision, events/s", replayed);

    add("… divided by updates/s", replayed * seconds / updates);
    measureReads(age);

    // A snapshot of an unchanged store would write nothing.
    double[] snapshots = millis(5, _ -> store.write("bulk", 0, 100), _ -> store.snapshot());
    add("snapshot, ms", Figure.median(snapshots));
    Servers servers = store.servers();

    add("live heap, MB", (double) servers.liveHeapBytes(0) / 1e6);
    double diskShare = store.diskShare();
    double[] starts = millis(effort.choose(3, 1), _ -> servers.stop(0), _ -> servers.startAgain(0));
    add("restart, ms", Figure.median(starts));
    long intact = store.firstValues().stream().filter(firstValues::contains).count();

    add("values of the first revision read back, %", 100.0 * (double) intact / firstValues.size());
    add("disk for each byte of keys and values written", diskShare);
  }

  private void measureReads(Duration age) throws IOException, InterruptedException {
    List<String> keys = new ArrayList<>();
    time("diff of 1,000 keys against the start", 3, n -> keys.addAll(diff(n)));
    add("… keys that differ", keys.size() / 3.0);
    keys.replaceAll(key -> URLEncoder.encode(key, UTF_8));
    int stride = keys.size() / READ_KEYS;
    time(
        "a key at an old time",
        READ_KEYS,
        n -> {
          Instant at = filled.plus(age.dividedBy(READ_KEYS).multipliedBy(n));
          var _ = store.get("/keys/" + keys.get(n * stride) + "?at=" + at);
        });
    List<String> changes = new ArrayList<>();
    time(
        "its last 100 changes",
        READ_KEYS,
        n -> changes.addAll(fields("kind", store.get("/history/" + keys.get(n * stride)))));
    add("… changes returned", (double) changes.size() / READ_KEYS);
  }

  /** Reads all pages of a namespace's diff, with the old values, and returns the keys. */
  private List<String> diff(int namespace) throws IOException, InterruptedException {
    String path = "/diff?values=true&prefix=/registry/pods/ns-00" + namespace + "/&since=" + filled;
    String page = store.get(path);
    List<String> keys = new ArrayList<>(fields("key", page));
    while (page.contains("\"has_more\":true")) {
      String cursor = fields("next_cursor", page).getFirst();
      page = store.get(path + "&cursor=" + URLEncoder.encode(cursor, UTF_8));
      keys.addAll(fields("key", page));
    }
    return keys;
  }

  private void time(String what, int rounds, Step step) throws IOException, InterruptedException {
    double[] millis = millis(rounds, _ -> {}, step);
    add(what + ", ms", Figure.median(millis));
    add("… slowest", Arrays.stream(millis).max().orElseThrow());
  }

  private static double[] millis(int rounds, Step preparation, Step step)
      throws IOException, InterruptedException {
    double[] millis = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      preparation.run(round);
      long began = System.nanoTime();
      step.run(round);
      millis[round] = (double) (System.nanoTime() - began) / 1e6;
    }
    return millis;
  }

  private void add(String what, double figure) {
    rows.add(new Row(what, figure));
  }

  private void addTo(RatioTable table) {
    int half = rows.size() / 2;
    for (int i = 0; i < half; i++) {
      Row late = rows.get(half + i);
      table.row(late.what(), late.figure(), rows.get(i).figure());
    }
  }

  /**
   * Returns the section on a watch of single updates, first at full load and then from the past.
   */
  public static String watches(Effort effort) throws IOException, InterruptedException {
    RatioTable table = new RatioTable("updates");
    Content small = new Content(keys(effort), VALUE_BYTES, "fields");
    for (Content content : List.of(small, new Content(small.keys() / 10, 20_000, "fields"))) {
      try (HistoryStore store = node("watch-" + content.valueBytes(), content)) {
        store.startAndFill();
        var _ = store.write("update", effort.choose(5, 1), 0); // warms up
        long next = store.revision() + 1;
        LoadResult load = store.write("update", effort.choose(10, 1), 0);
        String what = Figure.of(content.valueBytes()) + " bytes, events when the load ends";
        table.row(what, load.field("events"), load.field("n"));
        double replayed = store.replay(next, (long) load.field("n"));
        table.row("… from the past, a second", replayed, load.perSecond());
      }
    }
    return "### A watch at full load\n\n" + table.markdown();
  }
}
