package io.raftkv.client.cli.context;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.Tls;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The file of {@code --config}: lines of {@code NAME = VALUE}, and then the certificates to trust.
 * Readers of PEM skip those lines, so the file also serves as {@code --ca-cert}.
 *
 * @param caCert the file itself, or null if it has no certificates
 */
record ConnectionFile(Map<String, String> values, @Nullable Path caCert) {
  static final ConnectionFile NONE = new ConnectionFile(Map.of(), null);

  private static final List<String> NAMES = List.of("server", "grpc-server", "api-key");

  /** Reads the file that this flag or variable names. No message shows a line of the file. */
  static ConnectionFile read(String flag, Path file) {
    List<String> lines =
        new String(Tls.read(flag, file), StandardCharsets.UTF_8)
            .replace("\ufeff", "")
            .lines()
            .toList();
    Map<String, String> values = new HashMap<>();
    Path caCert = null;
    boolean inBlock = false;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (line.startsWith("-----")) {
        inBlock = line.startsWith("-----BEGIN");
        caCert = file;
      } else if (!inBlock && !line.isEmpty() && !line.startsWith("#")) {
        String name = line.substring(0, Math.max(0, line.indexOf('='))).strip();
        if (!NAMES.contains(name) || values.containsKey(name)) {
          throw new CliException(
              CliException.USAGE,
              "%s %s: line %s must be NAME = VALUE, and each of %s may occur once"
                  .formatted(flag, file, i + 1, String.join(", ", NAMES)));
        }
        values.put(name, line.substring(line.indexOf('=') + 1).strip());
      }
    }
    return new ConnectionFile(values, caCert);
  }

  /** Leaves out the values, because one is a secret. */
  @Override
  public String toString() {
    return "ConnectionFile" + values.keySet();
  }
}
