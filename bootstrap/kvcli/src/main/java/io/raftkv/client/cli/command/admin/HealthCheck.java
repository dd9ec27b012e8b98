package io.raftkv.client.cli.command.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.RetriedCalls;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.TerminalText;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The check of a cluster for scripts. The server judges; a server that gives no judgement fails.
 *
 * @param ignored the codes of the problems that do not count
 */
record HealthCheck(CliContext cli, Set<String> ignored) {
  private static final long PAUSE_MILLIS = 500;

  /** Returns once the cluster is healthy, and throws if it is not by the end of the time. */
  void run(Duration time) {
    long start = System.nanoTime();
    while (true) {
      boolean isLast =
          Duration.ofNanos(System.nanoTime() - start).compareTo(time) >= 0
              || Thread.currentThread().isInterrupted();
      try {
        JsonNode reply = cli.call("GET", "/cluster/nodes");
        List<JsonNode> problems = problems(reply);
        if (problems.isEmpty() || isLast) {
          report(problems);
          return;
        }
      } catch (CliException failure) {
        // A node that starts may refuse connections, and a new standby does not know its users yet.
        if (isLast || failure.exitCode() == CliException.USAGE) {
          throw failure;
        }
      }
      RetriedCalls.pause(PAUSE_MILLIS);
    }
  }

  private List<JsonNode> problems(JsonNode reply) {
    if (!reply.path("problems").isArray()) {
      throw new CliException(
          CliException.REFUSED, "the server does not judge its cluster; ask one of version 2.0");
    }
    return reply
        .path("problems")
        .valueStream()
        .filter(problem -> !ignored.contains(problem.path("code").asText()))
        .toList();
  }

  private void report(List<JsonNode> problems) {
    ObjectNode result = JsonNodeFactory.instance.objectNode().put("healthy", problems.isEmpty());
    result.putArray("problems").addAll(problems);
    cli.print(
        result,
        problems.isEmpty()
            ? "The cluster is healthy"
            : problems.stream()
                .map(one -> one.path("message").asText() + " (" + one.path("code").asText() + ")")
                .map(TerminalText::printable)
                .collect(Collectors.joining(System.lineSeparator())));
    if (!problems.isEmpty()) {
      throw new CliException(CliException.REFUSED, "the cluster is not healthy");
    }
  }
}
