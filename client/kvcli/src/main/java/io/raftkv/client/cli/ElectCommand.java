package io.raftkv.client.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code elect}. */
@Command(
    name = "elect",
    description = {
      "Takes part in an election, until it is interrupted. After a lost leadership it stands again.",
      "With a COMMAND, runs it while leading, and ends with it."
    })
final class ElectCommand implements Callable<Integer> {
  private static final byte[] NOTHING = {};

  private final KvCli cli;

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

  ElectCommand(KvCli cli) {
    this.cli = cli;
  }

  @Override
  public Integer call() {
    TimeToLive.check("--ttl", ttl, false);
    if (observe && !command.isEmpty()) {
      throw new CliFault(CliFault.USAGE, "--observe takes no COMMAND");
    }
    GuardedProcess process =
        new GuardedProcess(cli, LockCommand.duration("--grace", grace), leavesRunning);
    try (StopSignals signals = StopSignals.catching()) {
      if (observe) {
        return signals.interrupting(() -> observe(signals));
      }
      while (true) {
        Integer exitCode = stand(process, signals);
        if (exitCode != null) {
          return exitCode;
        }
      }
    }
  }

  /** Stands once. Returns null if the leadership was lost, so that it is worth another try. */
  private @Nullable Integer stand(GuardedProcess process, StopSignals signals) {
    try (Contention contention = Contention.begin(cli, name, ttl)) {
      Contention.Holding holding = contention.acquire(value, null, signals);
      StopSignals.Signal early = signals.arrived();
      if (early != null) {
        return early.exitCode();
      }
      if (holding == null) {
        return null;
      }
      print("leading", holding.token());
      if (!command.isEmpty()) {
        GuardedProcess.Ended ended = process.run(command, name, contention, holding, signals);
        print("stopped", holding.token());
        return ended.isLockLost() ? null : ended.exitCode();
      }
      contention.guard(holding);
      var _ = contention.lost().thenAccept(signals::add);
      Object event;
      do {
        event = signals.take();
      } while (event instanceof Contention.Lost lost && !lost.contention().equals(contention));
      print("stopped", holding.token());
      return event instanceof StopSignals.Signal signal ? signal.exitCode() : null;
    }
  }

  private void print(String state, long token) {
    if (cli.json()) {
      cli.print(KeyCommands.fields("name", name, "state", state, "token", token));
    } else {
      cli.out().println(state + " " + name + " with token " + token);
    }
    cli.out().flush();
  }

  private int observe(StopSignals signals) {
    long seen = -1;
    try (ServerCalls server = cli.connect()) {
      Duration wait = server.timeout().dividedBy(2);
      while (true) {
        String target = Contention.path(name);
        String query = seen < 0 ? "" : "?seen=" + seen + "&wait=" + wait.toMillis() + "ms";
        Answer answer;
        try {
          answer = server.call("GET", target + query, NOTHING);
        } catch (CliFault fault) {
          StopSignals.Signal signal = signals.arrived();
          if (signal == null) {
            throw fault;
          }
          return signal.exitCode();
        }
        JsonNode holder = answer.orFail().json().path("holder");
        long revision = holder.path("revision").asLong();
        if (revision != seen) {
          seen = revision;
          printLeader(holder);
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
              ? KeyCommands.fields("name", name, "leader", null)
              : KeyCommands.fields(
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
