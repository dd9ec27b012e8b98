package io.raftkv.client.cli.command.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.io.TextTable;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.HttpTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code kvcli txn} command, which runs a transaction. */
@Command(
    name = "txn",
    description = {
      "Compares keys, then applies one of two lists of operations.",
      "All of this is one atomic step. If all comparisons hold, the list \"then\" is applied."
          + " If not, the list \"otherwise\" is applied. The input is the JSON of POST /txn:",
      "",
      "  {\"compare\":[{\"key\":\"a\",\"version\":0}],",
      "   \"then\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\"}],",
      "   \"otherwise\":[{\"op\":\"get\",\"key\":\"a\"}]}",
      "",
      "The first line of the output says which list was applied. The exit code is 0"
          + " in both cases."
    })
public final class TxnCommand implements Runnable {
  private final CliContext cli;

  @Parameters(
      arity = "0..1",
      paramLabel = "INPUT",
      description = "- to read the JSON from standard input")
  private @Nullable String input;

  @Option(names = "--file", paramLabel = "PATH", description = "file to read the JSON from")
  private @Nullable Path file;

  @Option(
      names = {CommandChange.SHORT_OPTION, CommandChange.OPTION},
      paramLabel = "TEXT",
      description = CommandChange.HELP)
  private String message = "";

  public TxnCommand(CliContext cli) {
    this.cli = cli;
  }

  @Override
  public void run() {
    byte[] body = body();
    if (!PlainJson.read(body).isObject()) {
      throw new CliException(
          CliException.USAGE, inputName() + " holds no JSON object; kvcli txn --help shows one");
    }
    JsonNode reply;
    try (HttpTransport server = cli.connect()) {
      reply = server.writing(cli.change(message)).call("POST", "/txn", body).orFail().json();
    }
    if (cli.json()) {
      cli.out().println(reply);
      return;
    }
    boolean succeeded = reply.path("succeeded").asBoolean();
    cli.out()
        .println(
            (succeeded
                    ? "The comparisons held: did what stands in then"
                    : "The comparisons did not hold: did what stands in otherwise")
                + " (revision "
                + reply.path("revision").asText()
                + ")");
    TextTable table = new TextTable();
    for (JsonNode result : reply.path("results")) {
      table.add(result.path("key").asText(), resultText(result));
    }
    table.print(cli.out());
  }

  /** Returns the result of one operation as text. */
  private static String resultText(JsonNode result) {
    if (result.has("existed")) {
      return result.path("existed").asBoolean() ? "deleted" : "was not there";
    }
    if (!result.has("found")) {
      return "put, version " + result.path("version").asText();
    }
    if (!result.path("found").asBoolean()) {
      return "not found";
    }
    byte[] value = Base64.getDecoder().decode(result.path("value_base64").asText());
    String shown = TerminalText.of(value);
    return "version "
        + result.path("version").asText()
        + ", "
        + value.length
        + " bytes"
        + (shown == null ? "" : ": " + shown);
  }

  private String inputName() {
    return file == null ? "standard input" : file.toString();
  }

  private byte[] body() {
    if ((input == null) == (file == null) || (input != null && !input.equals("-"))) {
      throw new CliException(
          CliException.USAGE, "give one of --file PATH and -, which reads stdin");
    }
    try {
      return file == null ? cli.in().readAllBytes() : Files.readAllBytes(file);
    } catch (IOException e) {
      throw new CliException(
          CliException.USAGE, inputName() + " could not be read: " + FileErrors.reason(e));
    }
  }
}
