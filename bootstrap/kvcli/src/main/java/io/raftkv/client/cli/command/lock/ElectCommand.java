package io.raftkv.client.cli.command.lock;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.DurationOption;
import io.raftkv.client.cli.context.RetriedCalls;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.StopSignals;
import io.raftkv.client.cli.io.TimeToLive;
import io.raftkv.client.cli.transport.HttpReply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli elect} command, which campaigns in a leader election or observes one. */
@Command(
    name = "elect",
    description = {
      "Takes part in an election, until it is interrupted. After the loss of its lease or of"
          + " its servers it stands again.",
      "With a COMMAND, runs it while leading, and ends with it."
    })
public final class ElectCommand implements Callable<Integer> {
  private static final byte[] NOTHING = {};

  private final CliContext cli;

  @Parameters(index = "0", paramLabel = "NAME", description = "name of the election")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "command to run while leading; write -- before it")
  private List<String> command = List.of();

  @Option(
      names = "--value",
      description = "text that others see while this candidate leads, such as its address")
  private String value = "";

  @Option(
      names = "--ttl",
      description = "time after which another leads if kvcli dies; default ${DEFAULT-VALUE}")
  private String ttl = "15s";

  @Option(
      names = "--grace",
      description =
          "time that the command has to end itself if it leads no more; default ${DEFAULT-VALUE}")
  private String grace = "10s";

  @Option(
      names = "--leave-running",
      description = "do not wait for processes that the command leaves behind, such as a daemon")
  private boolean leavesRunning;

  @Option(names = "--observe", description = "only print the leaders, from now on")
  private boolean observe;

  public ElectCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public Integer call() {
    TimeToLive.check("--ttl", ttl, false);
    if (observe && !command.isEmpty()) {
      throw new CliException(CliException.USAGE, "--observe takes no COMMAND");
    }
    LockedProcess process =
        new LockedProcess(cli, DurationOption.parse("--grace", grace), leavesRunning, true);
    try (StopSignals signals = StopSignals.catching()) {
      if (observe) {
        return signals.interrupting(() -> observe(signals));
      }
      try (LockSession session = LockSession.begin(cli, name, ttl)) {
        while (true) {
          Integer exitCode = campaign(session, process, signals);
          if (exitCode != null) {
            return exitCode;
          }
        }
      }
    }
  }

  /** Campaigns once. Returns the exit code, or null to campaign again. No command runs then. */
  private @Nullable Integer campaign(
      LockSession session, LockedProcess process, StopSignals signals) {
    LockSession.Holding holding = session.acquire(value, null, signals);
    StopSignals.Signal early = signals.arrived();
    if (early != null) {
      return early.exitCode();
    }
    Duration notice = command.isEmpty() ? Duration.ZERO : process.notice(session.lease());
    if (holding == null || session.giveUpWithin(notice)) {
      return null;
    }
    print("leading", holding.token());
    if (!command.isEmpty()) {
      LockedProcess.Ended ended = process.run(command, name, session, holding, signals);
      print("stopped", holding.token());
      return ended.isLockLost() ? null : ended.exitCode();
    }
    session.guard(holding);
    var _ = session.lost().thenAccept(signals::add);
    while (signals.arrived() == null && !session.giveUpWithin(notice)) {
      var _ = signals.poll(session.lease().left().plusMillis(1));
    }
    print("stopped", holding.token());
    StopSignals.Signal signal = signals.arrived();
    return signal == null ? null : signal.exitCode();
  }

  private void print(String state, long token) {
    if (cli.json()) {
      cli.print(PlainJson.fields("name", name, "state", state, "token", token));
    } else {
      cli.out().println(state + " " + name + " with token " + token);
    }
    cli.out().flush();
  }

  private int observe(StopSignals signals) {
    long seen = -1;
    try (RetriedCalls server = new RetriedCalls(cli)) {
      Duration wait = server.timeout().dividedBy(2);
      while (true) {
        String query = seen < 0 ? "" : "?seen=" + seen + "&wait=" + wait.toMillis() + "ms";
        HttpReply reply = server.attempt("GET", LockSession.path(name) + query, NOTHING);
        StopSignals.Signal signal = signals.arrived();
        if (signal != null) {
          return signal.exitCode();
        }
        if (reply != null) {
          JsonNode holder = reply.orFail().json().path("holder");
          long revision = holder.path("revision").asLong();
          if (revision != seen) {
            seen = revision;
            printLeader(holder);
          }
        } else if (seen < 0) {
          server.failIfUnserved(); // the address may be wrong
        }
      }
    }
  }

  private void printLeader(JsonNode leader) {
    String shown =
        new String(
            Base64.getDecoder().decode(leader.path("value_base64").asText()),
            StandardCharsets.UTF_8);
    if (cli.json()) {
      cli.print(
          leader.isMissingNode()
              ? PlainJson.fields("name", name, "leader", null)
              : PlainJson.fields(
                  "name", name, "leader", shown, "token", leader.path("token").asLong()));
    } else {
      cli.out()
          .println(
              leader.isMissingNode()
                  ? "nobody leads"
                  : "leader " + cli.shown(shown) + " with token " + leader.path("token").asLong());
    }
    cli.out().flush();
  }
}
