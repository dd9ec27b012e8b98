package io.raftkv.bootstrap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The entry point of {@code java -jar}. Without a locale, Java on Linux loses all characters beyond
 * ASCII in arguments, variables and file names, such as those of a password. The JVM then starts
 * again in the locale that the scripts set.
 */
public final class JarMain {
  private static final String VARIABLE = "LC_ALL";
  private static final String LOCALE = "C.UTF-8";
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

  private JarMain() {}

  /** Runs {@link Main}. */
  public static void main(String[] arguments) throws IOException {
    if (Charset.forName(System.getProperty("native.encoding"), US_ASCII).equals(US_ASCII)
        && !LOCALE.equals(System.getenv(VARIABLE)) // otherwise the system lacks that locale
        && Files.isReadable(COMMAND_LINE)) {
      Libc.exec(System.getProperty("java.home") + "/bin/java", words(), VARIABLE, LOCALE);
    }
    Main.main(arguments);
  }

  /** Returns the command line of this process as it was given. A zero byte ends each word. */
  private static List<byte[]> words() throws IOException {
    String line = Files.readString(COMMAND_LINE, ISO_8859_1);
    return Stream.of(line.substring(0, line.length() - 1).split("\0", -1))
        .map(word -> word.getBytes(ISO_8859_1))
        .toList();
  }
}
