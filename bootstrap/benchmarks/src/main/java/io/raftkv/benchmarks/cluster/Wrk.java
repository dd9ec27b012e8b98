package io.raftkv.benchmarks.cluster;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** An HTTP/1.1 load made by wrk, with one connection for each request in flight. */
final class Wrk {
  private static final String SCRIPT = "bootstrap/benchmarks/load/cluster.lua";
  private static final double MICROS = 1e6;

  private Wrk() {}

  static Generated run(URI server, String method, String path, int connections, int seconds)
      throws InterruptedException {
    return run(server, SCRIPT, List.of(method, path), connections, seconds);
  }

  static Generated run(
      URI server, String script, List<String> arguments, int connections, int seconds)
      throws InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("wrk", "-t1", "-c" + connections, "-d" + seconds + "s", "--timeout=10s"));
    command.addAll(List.of("-s", script, server.toString(), "--"));
    command.addAll(arguments);
    String printed = Program.output(command);
    String[] figures =
        printed
            .lines()
            .filter(line -> line.startsWith("figures "))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("wrk printed no figures: " + printed))
            .split(" ", -1);
    return new Generated(
        Long.parseLong(figures[1]),
        Long.parseLong(figures[2]) / MICROS,
        Long.parseLong(figures[3]),
        Long.parseLong(figures[4]),
        Long.parseLong(figures[5]),
        connections);
  }
}
