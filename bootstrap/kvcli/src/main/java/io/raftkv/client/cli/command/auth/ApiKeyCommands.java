package io.raftkv.client.cli.command.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.io.TimeToLive;
import io.raftkv.client.cli.transport.HttpTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli apikey} commands. Programs authenticate with API keys. */
public final class ApiKeyCommands {
  private static final String KEYS = "/auth/api-keys";
  private static final byte[] NOTHING = {};

  private ApiKeyCommands() {}

  @Command(name = "apikey", description = "Lists, creates and revokes API keys.")
  private static final class Group {}

  public static CommandLine group(CliContext cli) {
    return new CommandLine(new Group())
        .addSubcommand(new ListKeys(cli))
        .addSubcommand(new Create(cli))
        .addSubcommand(new Revoke(cli));
  }

  @Command(name = "list", description = "Lists your API keys, or everybody's if you are an admin.")
  static final class ListKeys implements Runnable {
    private final CliContext cli;

    ListKeys(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      try (HttpTransport server = cli.connect()) {
        JsonNode keys = server.call("GET", KEYS, NOTHING).orFail().json();
        if (cli.json()) {
          cli.print(PlainJson.fields("api_keys", keys, "count", keys.size()));
          return;
        }
        TextTable table = new TextTable();
        for (JsonNode key : keys) {
          table.add(
              key.path("id").asText(),
              key.path("role").asText(),
              key.path("disabled").asBoolean() ? "no good" : "good",
              "expires " + time(key.path("expires_at")),
              "used " + time(key.path("last_used")),
              UserCommands.scopes(key.path("scopes")),
              key.path("name").asText());
        }
        if (table.size() == 0) {
          cli.out().println("No API keys found");
        } else {
          cli.out().println("Found " + table.size() + " API keys:");
          table.print(cli.out());
        }
      }
    }

    private static String time(JsonNode time) {
      return time.isTextual() ? time.asText() : "never";
    }
  }

  @Command(
      name = "create",
      description = "Creates an API key and prints it. It is not shown again.")
  static final class Create implements Runnable {
    private final CliContext cli;

    @Option(
        names = "--role",
        required = true,
        completionCandidates = RoleCandidates.class,
        description = "read, write or admin; not above your own role")
    private String role = "";

    @Option(names = "--name", description = "a note on what the API key is for")
    private String name = "";

    @Option(
        names = "--expires-in",
        paramLabel = "DURATION",
        description = "how long the API key is valid, such as 720h; default: until it is revoked")
    private @Nullable String expiresIn;

    @Option(
        names = "--scope",
        paramLabel = "PREFIX",
        description =
            "allow access to stored keys that begin with PREFIX; repeatable; default all keys")
    private List<String> scopes = new ArrayList<>();

    Create(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      TimeToLive.check("--expires-in", expiresIn, false);
      Map<String, Object> fields = PlainJson.fields("name", name, "role", role);
      if (!scopes.isEmpty()) {
        fields.put("scopes", scopes);
      }
      if (expiresIn != null) {
        fields.put("expires_in", expiresIn);
      }
      try (HttpTransport server = cli.connect()) {
        JsonNode made = server.call("POST", KEYS, JsonText.of(fields)).orFail().json();
        if (cli.json()) {
          cli.out().println(made);
          return;
        }
        cli.out().println(made.path("key").asText());
        cli.hint(
            "Created the API key "
                + made.path("id").asText()
                + ", which is not shown again; kvcli reads it from RAFTKV_API_KEY");
      }
    }
  }

  @Command(name = "revoke", description = "Revokes an API key, at once and on all nodes.")
  static final class Revoke implements Runnable {
    private final CliContext cli;

    @Parameters(
        paramLabel = "ID",
        description = "ID of the API key, as in kvcli apikey list; not the key itself")
    private String id = "";

    Revoke(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      if (id.startsWith("rftkv_")) {
        throw new CliException(
            CliException.USAGE, "that is the key itself; give its ID, see kvcli apikey list");
      }
      try (HttpTransport server = cli.connect()) {
        var _ = server.call("DELETE", KEYS + "/" + HttpTransport.escaped(id), NOTHING).orFail();
      }
      if (cli.json()) {
        cli.print(PlainJson.fields("id", id, "status", "success"));
      } else {
        cli.out().println("Revoked API key " + id);
      }
    }
  }
}
