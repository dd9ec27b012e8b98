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
import java.nio.file.Path;
import java.util.List;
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
      case ConfigurationFile.Read read ->
          new ConfigurationImport(
              read.entries().stream()
                  .map(each -> key(before.concat(ByteString.copyFrom(each.key())), each.value()))
                  .toList(),
              read.losses());
    };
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

  public int keys() {
    return keys.size();
  }

  /** Returns sentences on what the source has besides the keys. */
  public List<String> losses() {
    return losses;
  }

  @Override
  public void forEach(Consumer<KeyState> each) {
    keys.forEach(each);
  }

  public void write(RaftKvStore to, TaskProgress progress) {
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
