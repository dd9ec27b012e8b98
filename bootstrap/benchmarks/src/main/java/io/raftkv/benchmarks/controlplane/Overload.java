package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.cluster.EtcdServers;
import io.raftkv.benchmarks.cluster.Program;
import io.raftkv.benchmarks.cluster.RaftServers;
import io.raftkv.benchmarks.cluster.Servers;
import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.report.Rounds;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures how much one greedy client harms a quiet one, in RaftKV and in etcd. */
public final class Overload {
  private static final Pattern ADDRESS = Pattern.compile("\"address\":\"([^\"]*)\"");

  /** The greedy clients. Those that may end nodes or remove the keys come last. */
  private enum Case {
    NONE("no greedy client", ""),
    SMALL_PUTS("5,000 small puts at once", "puts"),
    LOGINS("wrong logins", "checked guesses"),
    BURST_SMALL_PUTS("a burst of 10,000 small puts", ""),
    BURST_LARGE_PUTS("a burst of 300 puts of 400 kB", ""),
    BURST_JSON_PUTS("a burst of 200 puts of 500 kB as JSON", ""),
    BURST_LISTS("a burst of 200 lists of namespaces", ""),
    BURST_WATCHES("a burst of 1,000 watches of namespaces from the past", ""),
    BURST_LOGINS("a burst of 100 logins", ""),
    NARROW_WATCHES("10,000 watches of namespaces from the past", "events"),
    TENFOLD("ten times the capacity", "transactions"),
    LARGE_PUTS("puts of 1 MB", "puts"),
    WATCHES("10,000 watches of all keys from the past", "events"),
    LISTS("200 full lists at once", "lists"),
    DELETION("one deletion of all keys", "deleted keys");

    private final String title;
    private final String work;

    Case(String title, String work) {
      this.title = title;
      this.work = work;
    }

    boolean isBurst() {
      return name().startsWith("BURST_");
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final Effort effort;
  private final RatioTable table = new RatioTable();
  private final Map<Case, List<LoadResult>> ours = new EnumMap<>(Case.class);
  private final Map<Case, List<LoadResult>> theirs = new EnumMap<>(Case.class);

  private Overload(Effort effort) {
    this.effort = effort;
  }

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws InterruptedException {
    Overload run = new Overload(effort);
    List<Case> cases = chosen("cases", List.of(Case.values()));
    List<String> sides = chosen("sides", List.of("raftkv", "etcd"));
    for (int turn = 0; turn < effort.rounds() * sides.size(); turn++) {
      String side = sides.get(turn % sides.size());
      Queue<Case> left = new ArrayDeque<>(cases);
      while (!left.isEmpty()) {
        Case first = left.remove();
        var _ =
            run.table.attempt(
                side + ", from " + first + " on", first, () -> run.useCluster(side, first, left));
      }
    }
    cases.forEach(run::addRows);
    return "### A quiet client beside a greedy one\n\n" + run.table.markdown();
  }

  private static <T> List<T> chosen(String property, List<T> all) {
    List<String> names =
        Pattern.compile("[ ,]")
            .splitAsStream(System.getProperty("raftkv.bench." + property, ""))
            .filter(name -> !name.isEmpty())
            .toList();
    if (!all.stream().map(Object::toString).toList().containsAll(names)) {
      throw new IllegalArgumentException("the " + property + " are " + all + ", not " + names);
    }
    return all.stream().filter(one -> names.isEmpty() || names.contains(one.toString())).toList();
  }

  /** Runs cases on a new cluster for as long as it recovers from them. Returns the last one. */
  private Case useCluster(String side, Case first, Queue<Case> left)
      throws IOException, InterruptedException {
    try (WorkFolder work = WorkFolder.create("overload");
        Servers servers =
            side.equals("etcd")
                ? new EtcdServers(work.path(), Servers.NODES)
                : RaftServers.withEtcdApi(work.path(), Servers.NODES)) {
      try {
        prepare(servers);
        Case current = first;
        while (survives(servers, current) && !left.isEmpty()) {
          current = left.remove();
        }
        return current;
      } finally {
        servers.kill();
        WorkFolder.keepLogs(work.path(), "overload-" + side + "-" + first);
      }
    }
  }

  private void prepare(Servers servers) throws IOException, InterruptedException {
    servers.startCold();
    LoadResult fill = load(servers, "fill", 0);
    if (fill.field("n") * 100 < keys()) {
      throw new IllegalStateException("the store lacks keys: " + fill.json());
    }
    if (servers instanceof RaftServers) {
      // This is also the warm-up. During a measurement, kvcli's JVM would take CPU time.
      LoadResult flood =
          load(servers, "overload", effort.choose(15, 2), "-case=small-puts", "-recovery=0");
      String kvcli = RaftServers.distribution().resolve("bin/kvcli").toString();
      List<String> top =
          List.of(kvcli, "--server", servers.clientUri(0).getAuthority(), "--json", "top");
      String shown = table.attempt("kvcli top", "", () -> Program.output(top));
      table.check(
          "`kvcli top` names the greedy client",
          firstAddress(shown).equals(firstAddress(flood.json())));
    }
  }

  private static String firstAddress(String json) {
    Matcher address = ADDRESS.matcher(json);
    return address.find() ? address.group(1) : "";
  }

  private boolean survives(Servers servers, Case greedy) throws IOException, InterruptedException {
    boolean isOurs = servers instanceof RaftServers;
    if (isOurs) {
      Thread.sleep(
          effort.choose(2_000, 0)); // the last greedy client fades from the report of the load
    }
    LoadResult result =
        load(
            servers,
            "overload",
            greedy.isBurst() ? 1 : effort.choose(greedy == Case.TENFOLD ? 24 : 8, 2),
            "-case=" + greedy,
            "-top=" + (isOurs ? servers.clientUri(0) : ""),
            "-pids="
                + servers.pids().stream().map(Object::toString).collect(Collectors.joining(" ")));
    (isOurs ? ours : theirs).computeIfAbsent(greedy, _ -> new ArrayList<>()).add(result);
    Files.writeString(servers.folder().resolve(greedy + ".log"), result.json());
    // A cluster that is only slow goes on, since a new one would be slower still.
    return result.field("dead_nodes") == 0
        && (result.failed() == 0 || !Double.isNaN(result.optional("recovery")));
  }

  private int keys() {
    return effort.choose(200_000, 5_000);
  }

  private LoadResult load(Servers servers, String name, int seconds, String... flags)
      throws InterruptedException {
    return new LoadResult(
        LoadResult.run(LoadResult.endpoints(servers), name, keys(), seconds, flags), Usage.MISSING);
  }

  private void addRows(Case of) {
    row(of, "**" + of.title + "**: P99, ms", "p99");
    row(of, "… slowest, ms", "max");
    row(of, "… failed requests", "failed");
    row(of, "… lost leases", "lost_leases");
    row(of, "… elections", "elections");
    if (Stream.of(ours, theirs)
        .flatMap(side -> results(side, of).stream())
        .anyMatch(one -> one.field("dead_nodes") > 0)) {
      row(of, "… dead nodes", "dead_nodes");
    }
    if (of == Case.NONE) {
      return;
    }
    row(of, "… normal again after, s", "recovery");
    if (of.isBurst()) {
      row(of, "… the burst's errors", "greedy_failed");
      row(of, "… the burst's time, s", "greedy_seconds");
      return;
    }
    row(of, "… first in `top` after, s", "top");
    row(of, "… the greedy client's " + of.work + "/s", "rate");
    switch (of) {
      case TENFOLD -> {
        row(of, "… … % of the peak", one -> 100 * one.perSecond() / one.field("peak"));
        row(of, "… … offered, times the peak", one -> one.field("offered") / one.field("peak"));
      }
      case WATCHES, NARROW_WATCHES -> {
        row(of, "… slowest new watch with an event, ms", "watch_max");
        row(of, "… slowest 1,000 old events, ms", "catch_up_max");
      }
      case LOGINS -> row(of, "… slowest right login, ms", "login_max");
      default -> {}
    }
  }

  private void row(Case of, String what, String field) {
    row(of, what, result -> result.optional(field));
  }

  private void row(Case of, String what, ToDoubleFunction<LoadResult> figure) {
    table.row(what, Rounds.of(results(ours, of), figure), Rounds.of(results(theirs, of), figure));
  }

  private static List<LoadResult> results(Map<Case, List<LoadResult>> side, Case of) {
    return side.getOrDefault(of, List.of());
  }
}
