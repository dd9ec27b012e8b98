package io.raftkv.benchmarks.micro;

import io.raftkv.benchmarks.report.Effort;
import io.raftkv.benchmarks.report.Rounds;
import io.raftkv.benchmarks.report.Table;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs the JMH benchmarks of this package and formats the results as a section of the report. */
public final class Microbenchmarks {

  private Microbenchmarks() {}

  /** Runs all benchmarks, in JVMs of their own with the flags of this JVM. Returns the section. */
  public static String section(Effort effort) throws IOException, RunnerException {
    Files.createDirectories(WorkFolder.root());
    ChainedOptionsBuilder options =
        new OptionsBuilder()
            .include(Microbenchmarks.class.getPackageName() + "\\..*")
            .forks(1)
            .mode(Mode.Throughput)
            .mode(Mode.SampleTime)
            .timeUnit(TimeUnit.SECONDS)
            .warmupIterations(1)
            .warmupTime(TimeValue.milliseconds(effort.choose(8_000, 300)))
            .measurementIterations(effort.choose(3, 1))
            .measurementTime(TimeValue.milliseconds(effort.choose(2_000, 500)))
            .shouldFailOnError(true)
            .verbosity(VerboseMode.NORMAL)
            .output(WorkFolder.root().resolve("jmh.log").toString());
    Collection<RunResult> results = new Runner(options.build()).run();
    Table rates = new Table("what", "keys/s", "P99 of a call, µs");
    addRow(rates, "batched writes", results, PutBenchmark.class, PutBenchmark.BATCH);
    addRow(rates, "cached reads", results, GetBenchmark.class, 1);
    return "### The original description's rates for one node\n\n" + rates.markdown();
  }

  private static void addRow(
      Table table, String what, Collection<RunResult> results, Class<?> benchmark, int keys) {
    List<Result<?>> rates = iterations(results, benchmark, Mode.Throughput);
    List<Result<?>> times = iterations(results, benchmark, Mode.SampleTime);
    table.row(
        what,
        Rounds.of(rates, rate -> keys * rate.getScore()).text(),
        Rounds.of(times, time -> 1e6 * time.getStatistics().getPercentile(99)).text());
  }

  private static List<Result<?>> iterations(
      Collection<RunResult> results, Class<?> benchmark, Mode mode) {
    return results.stream()
        .filter(run -> run.getParams().getMode() == mode)
        .filter(run -> run.getParams().getBenchmark().startsWith(benchmark.getName()))
        .flatMap(run -> run.getAggregatedResult().getIterationResults().stream())
        .<Result<?>>map(IterationResult::getPrimaryResult)
        .toList();
  }
}
