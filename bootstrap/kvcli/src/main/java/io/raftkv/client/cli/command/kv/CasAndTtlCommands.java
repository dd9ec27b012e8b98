package io.raftkv.client.cli.command.kv;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TimeToLive;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.cli.transport.KvTransport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code cas} and {@code ttl}, on the version and the time to live of a key. */
public final class CasAndTtlCommands {
  private CasAndTtlCommands() {}

  @Command(name = "cas", description = "Writes a key if it has the expected version.")
  public static final class Cas implements Runnable {
    private final CliContext cli;

    @Parameters(index = "0", paramLabel = "KEY", description = "key to write")
    private String key = "";

    @Parameters(
        index = "1",
        paramLabel = "VERSION",
        description = "version that the key must have; 0 if it must not exist")
    private long expected;

    @Parameters(index = "2", paramLabel = "VALUE", description = "value to write")
    private String value = "";

    @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
    private boolean base64;

    @Option(
        names = {CommandChange.SHORT_OPTION, CommandChange.OPTION},
        paramLabel = "TEXT",
        description = CommandChange.HELP)
    private String message = "";

    public Cas(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      try (KvTransport server = cli.keys(KeyEncoding.of(base64))) {
        long version = server.writing(cli.change(message)).compareAndSwap(key, expected, value);
        if (cli.json()) {
          cli.print(PlainJson.fields("key", key, "version", version, "status", "success"));
        } else {
          cli.out().println("Put key '" + cli.shown(key) + "' (version " + version + ")");
        }
      }
    }
  }

  @Command(name = "ttl", description = "Shows, sets or removes a key's time to live.")
  public static final class Ttl implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "KEY", description = "key with the time to live")
    private String key = "";

    @Option(
        names = "--set",
        paramLabel = "DURATION",
        description = "new time to live, such as 30s; 0s removes it")
    private @Nullable String set;

    @Option(names = KeyEncoding.OPTION, description = KeyEncoding.HELP)
    private boolean base64;

    @Option(
        names = {CommandChange.SHORT_OPTION, CommandChange.OPTION},
        paramLabel = "TEXT",
        description = CommandChange.HELP)
    private String message = "";

    public Ttl(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      TimeToLive.check("--set", set, true);
      try (KvTransport server = cli.keys(KeyEncoding.of(base64))) {
        KvTransport.TimeLeft left =
            set == null
                ? server.timeToLive(key)
                : server.writing(cli.change(message)).setTimeToLive(key, set);
        if (cli.json()) {
          cli.print(left.fields());
        } else if (left.text() == null) {
          cli.out().println("Key '" + cli.shown(key) + "' does not expire");
        } else {
          cli.out().println("Key '" + cli.shown(key) + "' expires in " + left.text());
        }
      }
    }
  }
}
