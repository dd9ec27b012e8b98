package io.raftkv.client.cli.migrate.raftkv;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.formats.ConfigurationFile;
import io.raftkv.formats.Format;
import io.raftkv.terminal.TaskProgress;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The import of a configuration file or a directory, whose keys are all in memory. */
public final class ConfigurationImport implements ImportCheck.Keys {
  /** The largest file, and the most bytes in all files of a directory. */
  private static final int BYTES_MAX = 64 << 20;

  private static final long MEMORY_BYTES_MAX = 256L << 20;

  private final List<KeyState> keys;
  private final List<String> losses;

  private ConfigurationImport(List<KeyState> keys, List<String> losses) {
    this.keys = keys;
    this.losses = losses;
  }

  /** Reads a file, and puts the prefix before its keys. */
  public static ConfigurationImport ofFile(
      Path file, FileChannel input, Format format, String prefix) throws IOException {
    byte[] bytes = Channels.newInputStream(input).readNBytes(BYTES_MAX + 1);
    refuseTooLarge(file, bytes.length);
    ByteString before = ByteString.copyFromUtf8(prefix);
    return switch (ConfigurationFile.read(format, bytes, MEMORY_BYTES_MAX)) {
      case ConfigurationFile.Refused(int line, String reason) ->
          throw refusal("line %s of %s: %s".formatted(line, file, TerminalText.printable(reason)));
      case ConfigurationFile.Read read -> {
        List<KeyState> keys = keysOf(read, before);
        List<String> losses = new ArrayList<>(read.losses());
        if (format == Format.YAML
            && seemsOfSpring(file, read)
            && ConfigurationFile.read(Format.SPRING, bytes, MEMORY_BYTES_MAX)
                instanceof ConfigurationFile.Read resolved) {
          Set<KeyState> typed = new HashSet<>(keys);
          keysOf(resolved, before).stream()
              .filter(key -> !typed.contains(key))
              .findFirst()
              .ifPresent(
                  key ->
                      losses.add(
                          "Spring reads "
                              + key.name()
                              + " otherwise than it is typed; --format spring imports what Spring reads"));
        }
        yield new ConfigurationImport(keys, losses);
      }
    };
  }

  private static List<KeyState> keysOf(ConfigurationFile.Read read, ByteString prefix) {
    return read.entries().stream()
        .map(each -> key(prefix.concat(ByteString.copyFrom(each.key())), each.value()))
        .toList();
  }

  private static boolean seemsOfSpring(Path file, ConfigurationFile.Read read) {
    return String.valueOf(file.getFileName()).startsWith("application")
        || read.entries().stream()
            .anyMatch(
                each -> new String(each.key(), StandardCharsets.UTF_8).matches("spring[./].*"));
  }

  /** Reads a file of {@code kvcli export}, whose keys must all begin with the prefix. */
  public static ConfigurationImport ofExport(Path file, FileChannel input, String prefix)
      throws IOException {
    refuseTooLarge(file, input.size() - input.position());
    List<KeyState> keys = new ArrayList<>();
    new FileImport(file, input, 0).forEach(keys::add);
    for (KeyState key : keys) {
      if (!key.key().startsWith(ByteString.copyFromUtf8(prefix))) {
        throw refusal(
            "the key "
                + key.name()
                + " does not begin with '"
                + TerminalText.printable(prefix)
                + "'");
      }
    }
    return new ConfigurationImport(keys, List.of());
  }

  /** Reads each file below a directory as the value of a key that is the prefix and its path. */
  public static ConfigurationImport ofDirectory(Path directory, String prefix) throws IOException {
    DirectoryReader reader = new DirectoryReader(directory, prefix);
    List<KeyState> keys = reader.read();
    return new ConfigurationImport(
        keys, reader.hasHidden() ? List.of("names that begin with a dot are left out") : List.of());
  }

  static KeyState key(ByteString key, byte[] value) {
    return new KeyState(key, ByteString.copyFrom(value), 0, 0);
  }

  static void refuseTooLarge(Path source, long bytes) {
    if (bytes > BYTES_MAX) {
      throw refusal(
          "%s has more than %s MiB; import it in parts".formatted(source, BYTES_MAX >> 20));
    }
  }

  static CliException refusal(String why) {
    return new CliException(CliException.USAGE, why + "; nothing was written");
  }

  public List<KeyState> keys() {
    return keys;
  }

  /** Returns sentences on what the source has besides the keys. */
  public List<String> losses() {
    return losses;
  }

  @Override
  public void forEach(Consumer<KeyState> each) {
    keys.forEach(each);
  }

  /** Writes keys without conditions. */
  public static void write(List<KeyState> keys, RaftKvStore to, TaskProgress progress) {
    progress.setTotal(keys.size());
    for (int from = 0; from < keys.size(); from += to.keysAtOnce()) {
      progress.setDone(from);
      try {
        var _ = to.write(keys.subList(from, Math.min(keys.size(), from + to.keysAtOnce())));
      } catch (CliException error) {
        throw new CliException(
            error instanceof RaftKvStore.Busy ? CliException.REFUSED : error.exitCode(),
            "%s; at least %s of %s keys were written; repeat the import"
                .formatted(error.text(), from, keys.size()));
      }
    }
  }
}
