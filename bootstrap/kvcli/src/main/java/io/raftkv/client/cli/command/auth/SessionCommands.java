package io.raftkv.client.cli.command.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.PasswordSource;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.transport.HttpTransport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands {@code login} and {@code logout}, which get a token and end it. */
public final class SessionCommands {
  private SessionCommands() {}

  @Command(
      name = "login",
      description = {
        "Prints a token for a user, after asking for the password.",
        "To use the token in other commands: export RAFTKV_TOKEN=$(kvcli login NAME)"
      })
  public static final class Login implements Runnable {
    private final CliContext cli;

    @Parameters(paramLabel = "NAME", description = "name of the user")
    private String name = "";

    @Mixin private final PasswordSource passwords = new PasswordSource();

    public Login(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      cli.connection().useInShell("");
      try (HttpTransport server = cli.connection().openForLogin()) {
        String password = passwords.currentPassword(cli, name);
        byte[] body = PlainJson.of(PlainJson.fields("username", name, "password", password));
        JsonNode reply = server.call("POST", "/auth/login", body).orFail().json();
        cli.connection().useInShell(reply.path("token").asText());
        if (cli.json()) {
          cli.out().println(reply);
          return;
        }
        cli.out().println(reply.path("token").asText());
        cli.hint(
            "Logged in as "
                + name
                + " until "
                + reply.path("expires_at").asText()
                + (cli.isShell()
                    ? "; the next lines use this token"
                    : "; to use the token in other commands: export RAFTKV_TOKEN=$(kvcli login "
                        + name
                        + ")"));
      }
    }
  }

  @Command(
      name = "logout",
      description = "Ends the token of --token or RAFTKV_TOKEN, on all nodes.")
  public static final class Logout implements Runnable {
    private final CliContext cli;

    public Logout(CliContext cli) {
      this.cli = cli;
    }

    @Override
    public void run() {
      try {
        cli.call("POST", "/auth/logout");
      } finally {
        cli.connection().useInShell("");
      }
      if (cli.json()) {
        cli.print(PlainJson.fields("status", "success"));
      } else {
        cli.out().println("Logged out");
      }
    }
  }
}
