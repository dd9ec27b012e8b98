package io.raftkv.benchmarks.controlplane;

import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.RatioTable;
import io.raftkv.benchmarks.report.Rounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures the rates that the original description claims for a cluster, beside etcd's. */
public final class ClaimedRates {
  private static final String SIZE = "-size=100";

  private static final List<Claim> CLAIMS =
      List.of(
          new Claim("writes", "puts"),
          new Claim("linearizable reads", "gets"),
          new Claim("follower reads", "stale-gets"));

  private record Claim(String what, String load) {}

  private ClaimedRates() {}

  /** Runs the benchmark and returns its section of the report. */
  public static String section(Effort effort) throws IOException, InterruptedException {
    int keys = effort.choose(100_000, 5_000);
    RatioTable table = Side.newTable();
    try (Side theirs = Side.baseline("claims", null);
        Side ours = Side.ours("claims", null)) {
      for (Side side : List.of(theirs, ours)) {
        side.start();
        var _ = side.measure("fill", keys, 0, SIZE);
      }
      for (Claim claim : CLAIMS) {
        for (int batch : List.of(1, 100)) {
          var _ = run(ours, claim, batch, keys, effort.choose(batch == 1 ? 30 : 15, 1));
          List<LoadResult> own = new ArrayList<>();
          List<LoadResult> baseline = new ArrayList<>();
          for (int round = 0; round < effort.choose(3, 1); round++) {
            own.add(run(ours, claim, batch, keys, effort.choose(3, 1)));
            baseline.add(run(theirs, claim, batch, keys, effort.choose(3, 1)));
          }
          table.row(
              claim.what + (batch == 1 ? ", one in a request" : ", 100 in a request") + ", keys/s",
              Rounds.of(own, result -> batch * result.perSecond()),
              Rounds.of(baseline, result -> batch * result.perSecond()),
              own.stream().mapToLong(LoadResult::failed).sum());
          table.row(
              "… P99 of a request, ms",
              Rounds.of(own, result -> result.field("p99")),
              Rounds.of(baseline, result -> result.field("p99")));
        }
      }
    }
    return "### The original description's rates for a cluster\n\n" + table.markdown();
  }

  private static LoadResult run(Side side, Claim claim, int batch, int keys, int seconds)
      throws IOException, InterruptedException {
    var nodes =
        claim.load.equals("stale-gets") ? side.servers().followerUris() : side.servers().etcdUris();
    String workers = "-workers=" + (batch == 1 ? 256 : 16);
    String at = "-at=" + LoadResult.endpoints(nodes);
    return side.measure(claim.load, keys, seconds, SIZE, "-batch=" + batch, workers, at);
  }
}
