package io.raftkv.client.cli.command.bench;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.Interruption;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.terminal.TaskProgress;
import io.raftkv.time.GoDuration;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code kvcli bench} command, which measures the throughput and the latency of a server. */
@Command(
    name = "bench",
    description = {
      "Measures the throughput and the latency of the server.",
      "It writes keys that begin with --prefix, and removes them at the end. The"
          + " exit code is 1 if a request failed.",
      "Each caller sends its next request when the last one is answered (a closed"
          + " loop). Latencies are not corrected for coordinated omission: while the"
          + " server stalls, no requests are sent. A stall counts once for each caller,"
          + " and not for every request that it held back."
    })
public final class BenchCommand implements Runnable {
  private static final int CONCURRENCY_MAX = 1024;
  private static final int VALUE_BYTES_MAX = 16 << 20;

  private final CliContext cli;

  @Option(names = "--duration", description = "how long to send requests, such as 1m; default 10s")
  private @Nullable String duration;

  @Option(
      names = "--ops",
      paramLabel = "N",
      description = "stop after N requests, instead of --duration")
  private @Nullable Long ops;

  @Option(
      names = "--concurrency",
      paramLabel = "C",
      description = "number of concurrent callers; default 16")
  private int concurrency = 16;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "size of each value in bytes; default 256")
  private int valueSize = 256;

  @Option(
      names = "--reads",
      paramLabel = "PERCENT",
      description = "share of reads in percent; default 50")
  private int reads = 50;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "number of different keys; default 1000")
  private int keys = 1000;

  @Option(
      names = "--prefix",
      description = "prefix of the keys; default kvcli-bench/ and a random ID")
  private @Nullable String prefix;

  @Option(names = "--keep", description = "do not remove the keys at the end")
  private boolean keep;

  public BenchCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    BenchLoad.Plan plan = plan();
    BenchLoad.Result result;
    try (HttpTransport server = cli.connect();
        Interruption _ = Interruption.ofThisThread();
        TaskProgress progress =
            cli.progress(
                "Bench", ops == null ? TaskProgress.Unit.SECONDS : TaskProgress.Unit.OPERATIONS)) {
      BenchLoad load = new BenchLoad(server, plan, progress);
      try {
        load.fill();
        result = load.run();
      } finally {
        if (!keep) {
          load.remove();
        }
      }
    }
    BenchReport report = new BenchReport(result);
    if (cli.json()) {
      cli.print(report.fields());
    } else {
      report.print(cli.out());
    }
    Map<String, Long> errors = result.errors();
    if (!errors.isEmpty()) {
      throw new CliException(
          CliException.REFUSED,
          errors.values().stream().mapToLong(Long::longValue).sum() + " requests failed");
    }
  }

  private BenchLoad.Plan plan() {
    if (duration != null && ops != null) {
      throw usage("give one of --duration and --ops");
    }
    if (ops != null && ops <= 0) {
      throw usage("--ops is a positive number");
    }
    String text = duration == null ? "10s" : duration;
    Duration length =
        GoDuration.parse(text)
            .filter(Duration::isPositive)
            .orElseThrow(() -> usage("--duration is positive, such as 10s, not \"" + text + "\""));
    checkRange("--concurrency", concurrency, 1, CONCURRENCY_MAX);
    checkRange("--value-size", valueSize, 0, VALUE_BYTES_MAX);
    checkRange("--reads", reads, 0, 100);
    checkRange("--keys", keys, 1, 1_000_000);
    String keyPrefix = prefix != null ? prefix : "kvcli-bench/" + UUID.randomUUID() + "/";
    return new BenchLoad.Plan(
        length, ops == null ? 0 : ops, concurrency, valueSize, reads, keys, keyPrefix);
  }

  private static void checkRange(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw usage(option + " is a number from " + least + " to " + most);
    }
  }

  private static CliException usage(String text) {
    return new CliException(CliException.USAGE, text);
  }
}
