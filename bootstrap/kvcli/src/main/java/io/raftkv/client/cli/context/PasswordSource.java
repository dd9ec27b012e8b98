package io.raftkv.client.cli.context;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The source of a command's passwords: a terminal, which does not show them, or standard input. No
 * password is an argument, since other users of the machine can see the arguments of a process.
 */
public final class PasswordSource {
  /**
   * The longest line that is taken for a password, in bytes. A longer line is from a wrong file.
   */
  private static final int BYTES_MAX = 4096;

  @Option(
      names = "--password-stdin",
      description = "read passwords from standard input, one per line, instead of asking for them")
  private boolean fromInput;

  @FunctionalInterface
  public interface Prompt {
    /**
     * Returns the typed text, which the terminal does not show. Returns null if there is no
     * terminal, or if the user ends the input.
     */
    @Nullable String ask(String question);
  }

  /** Returns whether standard input and output are a terminal. */
  public static boolean isTerminal() {
    return terminal() != null;
  }

  @SuppressWarnings("SystemConsoleNull") // Java 25 returns null without a terminal
  private static @Nullable Console terminal() {
    Console console = System.console();
    return console == null || !console.isTerminal() ? null : console;
  }

  /** Asks for a password at the terminal, as {@link Prompt#ask} describes. */
  public static @Nullable String atTerminal(String question) {
    Console console = terminal();
    if (console == null) {
      return null;
    }
    char[] typed = console.readPassword("%s: ", question);
    return typed == null ? null : new String(typed);
  }

  /** Returns the current password of a user. */
  public String currentPassword(CliContext cli, String user) {
    return fromInput ? readLine(cli.in()) : ask(cli, "Password for " + user);
  }

  /** Returns a new password for a user. At a terminal, the user types it twice. */
  public String newPassword(CliContext cli, String user) {
    if (fromInput) {
      return readLine(cli.in());
    }
    String first = ask(cli, "New password for " + user);
    if (first.equals(ask(cli, "Repeat the new password"))) {
      return first;
    }
    throw new CliException(CliException.USAGE, "the two passwords differ; nothing was changed");
  }

  private static String ask(CliContext cli, String question) {
    String typed = cli.prompt().ask(question);
    if (typed == null) {
      throw new CliException(
          CliException.USAGE,
          "there is no terminal to ask for the password; pass it with --password-stdin");
    }
    return checked(typed);
  }

  private static String checked(String password) {
    if (password.isEmpty()) {
      throw new CliException(CliException.USAGE, "the password is empty; nothing was sent");
    }
    return password;
  }

  /**
   * Reads the next line and no byte after it, since the rest of a script may hold more commands.
   */
  private static String readLine(InputStream in) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try {
      for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
        if (line.size() == BYTES_MAX) {
          throw new CliException(
              CliException.USAGE, "the line on standard input is too long to be a password");
        }
        line.write(next);
      }
      String text =
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(line.toByteArray()))
              .toString();
      return checked(text.endsWith("\r") ? text.substring(0, text.length() - 1) : text);
    } catch (CharacterCodingException e) {
      throw new CliException(
          CliException.USAGE, "the password on standard input is not UTF-8 text");
    } catch (IOException e) {
      throw new CliException(
          CliException.USAGE,
          "the password could not be read from standard input: " + FileErrors.reason(e));
    }
  }
}
