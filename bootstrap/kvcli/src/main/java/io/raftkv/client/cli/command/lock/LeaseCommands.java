package io.raftkv.client.cli.command.lock;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.StopSignals;
import io.raftkv.client.cli.io.TimeToLive;
import io.raftkv.client.cli.transport.HttpTransport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli lease} commands, which grant, renew, revoke and show leases. */
public final class LeaseCommands {
  private static final byte[] NOTHING = {};

  private LeaseCommands() {}

  @Command(name = "lease", description = "Manages leases: times to live that several keys share.")
  private static final class Group {}

  public static CommandLine group(CliContext cli) {
    return new CommandLine(new Group())
        .addSubcommand(new Grant(cli))
        .addSubcommand(new Renew(cli))
        .addSubcommand(new KeepAlive(cli))
        .addSubcommand(new Revoke(cli))
        .addSubcommand(new Show(cli))
        .addSubcommand(new ListLeases(cli));
  }

  private static JsonNode call(CliContext cli, String method, String target, byte[] body) {
    try (HttpTransport server = cli.connect()) {
      return server.call(method, target, body).orFail().json();
    }
  }

  private static void print(CliContext cli, JsonNode lease) {
    if (cli.json()) {
      cli.out().println(lease);
    } else {
      cli.out()
          .println(
              lease.path("id").asText()
                  + "  ttl "
                  + lease.path("ttl").asText()
                  + ", "
                  + lease.path("remaining").asText()
                  + " left");
    }
  }

  @Command(name = "grant", description = "Creates a lease and prints its id.")
  static final class Grant implements Runnable {
    private final CliContext cli;

    @Parameters(
        paramLabel = "TTL",
        description = "time after the last renewal for which the keys stay, such as 30s")
    private String ttl = "";

    Grant(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      TimeToLive.check("TTL", ttl, false);
      JsonNode lease = call(cli, "POST", "/leases", JsonText.of(PlainJson.fields("ttl", ttl)));
      cli.out().println(cli.json() ? lease : lease.path("id").asText());
    }
  }

  @Command(name = "renew", description = "Gives a lease its full time to live again.")
  static final class Renew implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "LEASE", description = "id of the lease")
    private String id = "";

    Renew(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      print(cli, call(cli, "POST", LeaseKeepAlive.path(id) + "/renew", NOTHING));
    }
  }

  @Command(
      name = "keep-alive",
      description = "Renews a lease until the command is interrupted. The lease then lives on.")
  static final class KeepAlive implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "LEASE", description = "id of the lease")
    private String id = "";

    KeepAlive(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      try (StopSignals signals = StopSignals.catching()) {
        LeaseKeepAlive lease = LeaseKeepAlive.keep(cli, id);
        cli.hint("Renewing " + lease.id() + " until you press Ctrl-C");
        try {
          var _ = lease.lost().thenAccept(signals::add);
          if (signals.take() instanceof String why) {
            throw new CliException(CliException.REFUSED, why);
          }
        } finally {
          lease.stop();
        }
      }
    }
  }

  @Command(name = "revoke", description = "Ends a lease and deletes its keys.")
  static final class Revoke implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "LEASE", description = "id of the lease")
    private String id = "";

    Revoke(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      JsonNode ended = call(cli, "DELETE", LeaseKeepAlive.path(id), NOTHING);
      long keys = ended.path("deleted").asLong();
      cli.out().println(cli.json() ? ended : "Deleted " + keys + (keys == 1 ? " key" : " keys"));
    }
  }

  @Command(name = "show", description = "Shows a lease and its first 100 keys.")
  static final class Show implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "LEASE", description = "id of the lease")
    private String id = "";

    Show(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      JsonNode lease = call(cli, "GET", LeaseKeepAlive.path(id), NOTHING);
      print(cli, lease);
      if (!cli.json()) {
        lease.path("keys").forEach(key -> cli.out().println(cli.shown(key.asText())));
      }
    }
  }

  @Command(name = "list", description = "Lists leases.")
  static final class ListLeases implements Runnable {
    private final CliContext cli;

    @Option(names = "--cursor", description = "the id after which the list begins")
    private @Nullable String cursor;

    @Option(names = "--limit", description = "largest number of leases; default ${DEFAULT-VALUE}")
    private int limit = 1000;

    ListLeases(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      String from = cursor == null ? "" : "&cursor=" + HttpTransport.escaped(cursor);
      JsonNode page = call(cli, "GET", "/leases?limit=" + limit + from, NOTHING);
      page.path("leases").forEach(lease -> print(cli, lease));
      if (page.path("has_more").asBoolean()) {
        cli.hint("More leases follow: add --cursor " + page.path("next_cursor").asText());
      }
    }
  }
}
