package io.raftkv.client.cli.io;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The environment with which the user called kvcli, for the commands that kvcli runs. The JVM's own
 * differs: the script {@code bin/kvcli} sets a locale, and its shell adds, changes and drops
 * variables. So the script first saves the environment, as {@code env -0 | base64} prints it.
 */
public final class CallerEnvironment {
  /** The property that names the saved environment, which may be a pipe that gives it only once. */
  private static final String SAVED = "kvcli.environment";

  private static final @Nullable Map<String, String> VARIABLES = read(System.getProperty(SAVED));

  private CallerEnvironment() {}

  /** Returns the builder of a process that gets the caller's environment. */
  public static ProcessBuilder builder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    if (VARIABLES != null) {
      Map<String, String> own = builder.environment();
      own.keySet().retainAll(VARIABLES.keySet());
      // A value that is not text in this locale keeps its bytes only if it is not set again.
      VARIABLES.forEach(
          (name, value) -> {
            if (!value.equals(own.get(name))) {
              own.put(name, value);
            }
          });
    }
    return builder;
  }

  /** Returns the saved variables, or null if no script has saved any. */
  private static @Nullable Map<String, String> read(@Nullable String file) {
    if (file == null) {
      return null;
    }
    byte[] saved;
    try {
      saved = Base64.getMimeDecoder().decode(Files.readAllBytes(Path.of(file)));
    } catch (IOException e) {
      return null; // a system without /dev/fd; the JVM's environment is nearly the same
    }
    if (saved.length > 0 && saved[saved.length - 1] != 0) {
      return null; // a system whose env lacks -0
    }
    Charset charset = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    Map<String, String> variables = new HashMap<>();
    for (String variable : new String(saved, charset).split("\0", -1)) {
      int equals = variable.indexOf('=');
      if (equals > 0) {
        variables.putIfAbsent(variable.substring(0, equals), variable.substring(equals + 1));
      }
    }
    return variables;
  }
}
