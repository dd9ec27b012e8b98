package io.raftkv.client.cli;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.context.PasswordSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The result of a run of kvcli inside the test's own process. */
public record Ended(int code, String out, String err) {
  public static Ended of(Map<String, String> environment, String... arguments) {
    return of(new ByteArrayInputStream(new byte[0]), environment, arguments);
  }

  public static Ended of(InputStream in, Map<String, String> environment, String... arguments) {
    return of(in, question -> null, environment, arguments);
  }

  public static Ended of(
      InputStream in,
      PasswordSource.Prompt prompt,
      Map<String, String> environment,
      String... arguments) {
    return of(in, prompt, false, environment, arguments);
  }

  public static Ended onTerminal(Map<String, String> environment, String... arguments) {
    return of(InputStream.nullInputStream(), _ -> null, true, environment, arguments);
  }

  private static Ended of(
      InputStream in,
      PasswordSource.Prompt prompt,
      boolean isTerminal,
      Map<String, String> environment,
      String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        new KvCli(
                new CliContext(
                    in, printing(out), printing(err), prompt, environment, () -> isTerminal))
            .run(arguments);
    return new Ended(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private static PrintStream printing(ByteArrayOutputStream bytes) {
    return new PrintStream(bytes, true, StandardCharsets.UTF_8);
  }
}
