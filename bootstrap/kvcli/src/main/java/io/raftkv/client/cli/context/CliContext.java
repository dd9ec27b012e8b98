package io.raftkv.client.cli.context;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.PlainJson;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.transport.ChangeFeed;
import io.raftkv.client.cli.transport.CommandChange;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.cli.transport.KvTransport;
import io.raftkv.terminal.ShellTerminals;
import io.raftkv.terminal.TaskProgress;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Help.Ansi;

/**
 * The context of every command of kvcli: the standard streams, the environment, the common options
 * and the connections to the servers.
 */
public final class CliContext {
  private static final int ANSWER_CHARS_MAX = 100;

  private final InputStream in;
  private final PrintStream out;
  private final PrintStream err;
  private final PasswordSource.Prompt prompt;
  private final Map<String, String> environment;
  private final BooleanSupplier terminal;

  private boolean shell;

  private final ConnectionOptions connection;

  private boolean json;
  private boolean noColor;

  public CliContext(
      InputStream in,
      PrintStream out,
      PrintStream err,
      PasswordSource.Prompt prompt,
      Map<String, String> environment,
      BooleanSupplier terminal) {
    this.in = in;
    this.out = out;
    this.err = err;
    this.prompt = prompt;
    this.environment = environment;
    this.terminal = terminal;
    this.connection = new ConnectionOptions(environment, this::hint);
  }

  /** Adds the options that every command accepts, with their present values as defaults. */
  public void addOptions(CommandModel model) {
    connection.addOptions(model.common());
    model
        .flag("--json", json, given -> json = given, "print results as JSON, one object per line")
        .flag(
            "--no-color",
            noColor,
            given -> noColor = given,
            "print no colours and no progress bar");
  }

  public int usageError(String text) {
    printError(text);
    return CliException.USAGE;
  }

  public void printError(String text) {
    Ansi ansi = noColor ? Ansi.OFF : Ansi.AUTO;
    err.println(ansi.new Text("@|red Error:|@ ").toString() + text);
    err.flush();
  }

  /**
   * Turns this run into a shell. All commands of a shell share one HTTP client. Returns false if
   * this run is a shell already.
   */
  public boolean becomeShell() {
    boolean first = !shell;
    shell = true;
    connection.shareClient();
    return first;
  }

  /** Closes the HTTP client that the commands of a shell share. */
  public void endShell() {
    connection.close();
  }

  public boolean isShell() {
    return shell;
  }

  public ConnectionOptions connection() {
    return connection;
  }

  public Map<String, String> environment() {
    return environment;
  }

  /** Returns whether standard input and output are a terminal. */
  public boolean isTerminal() {
    return terminal.getAsBoolean();
  }

  /**
   * Returns whether a value needs a line break after it in any case: on a terminal, and between the
   * results of a shell's lines.
   */
  public boolean isForReading() {
    return shell || isTerminal();
  }

  /** Returns a key for the output. On a terminal, control characters could change the screen. */
  public String shown(String key) {
    return isTerminal() ? TerminalText.printable(key) : key;
  }

  /** Returns HTTP access to the servers that the options name. */
  public HttpTransport connect() {
    return connection.open();
  }

  /** Returns HTTP access whose calls take this long at most. */
  public HttpTransport connect(Duration atMost) {
    return connection.open(atMost);
  }

  /** Sends a single request without a body, and returns the reply. Fails if the server refuses. */
  public JsonNode call(String method, String target) {
    return call(method, target, Map.of());
  }

  /** Sends a single request, with the fields as its JSON body if there are any. */
  public JsonNode call(String method, String target, Map<String, ?> fields) {
    try (HttpTransport server = connect()) {
      return server
          .call(method, target, fields.isEmpty() ? new byte[0] : PlainJson.of(fields))
          .orFail()
          .json();
    }
  }

  /** Returns access to keys, with the servers and the protocol that the options name. */
  public KvTransport keys(KeyEncoding encoding) {
    return connection.keys(encoding);
  }

  /** Returns the change of a command that may write with several requests. */
  public CommandChange changeInSteps(String message) {
    return new CommandChange(null, message);
  }

  /** Returns the change of a command that writes with one request. */
  public CommandChange change(String message) {
    return message.isEmpty() ? CommandChange.NONE : changeInSteps(message);
  }

  /** Returns a feed of changes, with the servers and the protocol that the options name. */
  public ChangeFeed changes() {
    return connection.changes(this::hint);
  }

  public InputStream in() {
    return in;
  }

  public PrintStream out() {
    return out;
  }

  public PrintStream err() {
    return err;
  }

  PasswordSource.Prompt prompt() {
    return prompt;
  }

  /** Prints a message for people to standard error. */
  public void hint(String text) {
    err.println(text);
    err.flush();
  }

  /**
   * Creates the progress bar of a long task. With {@code --json} or {@code --no-color} it is
   * hidden.
   */
  public TaskProgress progress(String task, TaskProgress.Unit unit) {
    boolean shown = !json && !noColor;
    return new TaskProgress(
        task,
        unit,
        err,
        () -> shown ? new ShellTerminals().errorWidth() : OptionalInt.empty(),
        System::nanoTime);
  }

  /** Asks a question on standard error, and fails unless the next line of input says yes. */
  public void confirm(String question) {
    err.print(question + " [y/N] ");
    err.flush();
    StringBuilder answer = new StringBuilder();
    try {
      for (int next = in.read();
          next >= 0 && next != '\n' && answer.length() < ANSWER_CHARS_MAX;
          next = in.read()) {
        answer.append((char) next);
      }
    } catch (IOException _) {
      answer.setLength(0); // a closed input has not agreed
    }
    if (!answer.toString().strip().matches("(?i)y|yes")) {
      throw new CliException(CliException.REFUSED, "nothing was changed; answer y, or give --yes");
    }
  }

  public boolean json() {
    return json;
  }

  /** Prints the text, or with {@code --json} the server's reply. */
  public void print(JsonNode reply, String text) {
    out.println(json ? reply : text);
  }

  /** Prints the text, or with {@code --json} a success with the field that names its subject. */
  public void printDone(String field, String subject, String text) {
    if (json) {
      print(PlainJson.fields(field, subject, "status", "success"));
    } else {
      out.println(text);
    }
  }

  /** Prints one JSON object on a line of its own. */
  public void print(Map<String, ?> fields) {
    byte[] bytes = PlainJson.of(fields);
    out.write(bytes, 0, bytes.length);
    out.println();
  }
}
