package io.raftkv.client.cli.migrate.raftkv;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.formats.ConfigurationFile;
import io.raftkv.formats.Format;
import io.raftkv.formats.SpringFolder;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The import of a configuration file or a directory, whose keys are all in memory. */
public final class ConfigurationImport {
  /** The largest file, and the most bytes in all files of a directory. */
  private static final int BYTES_MAX = 64 << 20;

  private static final long MEMORY_BYTES_MAX = 256L << 20;

  private final List<KeyState> keys;
  private final Map<ByteString, Character> lists;
  private final List<String> losses;
  private final boolean isOfDirectory;

  private ConfigurationImport(
      List<KeyState> keys,
      Map<ByteString, Character> lists,
      List<String> losses,
      boolean isOfDirectory) {
    this.keys = keys;
    this.lists = lists;
    this.isOfDirectory = isOfDirectory;
    this.losses = losses;
  }

  /** Reads a file, and puts the prefix before its keys. */
  public static ConfigurationImport ofFile(
      Path file, FileChannel input, Format format, String prefix) throws IOException {
    refuseTooLarge(file, input.size() - input.position());
    byte[] bytes = Channels.newInputStream(input).readNBytes(BYTES_MAX);
    ConfigurationFile.Read read = read(file, format, bytes);
    ConfigurationImport all = of(read, prefix);
    if (format == Format.YAML
        && seemsOfSpring(file, read)
        && ConfigurationFile.read(Format.SPRING, bytes, MEMORY_BYTES_MAX)
            instanceof ConfigurationFile.Read resolved) {
      Set<KeyState> typed = new HashSet<>(all.keys);
      of(resolved, prefix).keys.stream()
          .filter(key -> !typed.contains(key))
          .findFirst()
          .ifPresent(
              key ->
                  all.losses.add(
                      "Spring reads "
                          + key.name()
                          + " otherwise than it is typed; --format spring imports what Spring reads"));
    }
    return all;
  }

  /** Reads the files of a folder that Spring Boot would read, with those of the profiles. */
  public static ConfigurationImport ofSpringFolder(Path folder, String prefix) throws IOException {
    List<String> found = new ArrayList<>();
    for (String place : List.of("", "config/")) {
      try (Stream<Path> files =
          Files.isDirectory(folder.resolve(place))
              ? Files.list(folder.resolve(place))
              : Stream.of()) {
        files.forEach(file -> found.add(place + file.getFileName()));
      }
    }
    for (String name : found) {
      if (name.matches("(config/)?application(-.+)?\\.xml")) {
        throw refusal(
            "Spring reads "
                + folder.resolve(name)
                + ", but an import takes no XML; convert it to .properties");
      }
    }
    List<String> names = SpringFolder.filesAmong(found);
    if (names.isEmpty()) {
      throw refusal(folder + " has no file such as application.yml or application-prod.properties");
    }
    SpringFolder all = new SpringFolder();
    long bytes = 0;
    for (String name : names) {
      Path file = folder.resolve(name);
      bytes += Files.size(file);
      refuseTooLarge(folder, bytes);
      all.add(name, read(file, SpringFolder.formatOf(name), Files.readAllBytes(file)));
    }
    return of(all.finish(), prefix);
  }

  private static ConfigurationFile.Read read(Path file, Format format, byte[] bytes) {
    return switch (ConfigurationFile.read(format, bytes, MEMORY_BYTES_MAX)) {
      case ConfigurationFile.Read read -> read;
      case ConfigurationFile.Refused(int line, String reason) ->
          throw refusal("line %s of %s: %s".formatted(line, file, TerminalText.printable(reason)));
    };
  }

  private static ConfigurationImport of(ConfigurationFile.Read read, String prefix) {
    ByteString before = ByteString.copyFromUtf8(prefix);
    List<KeyState> keys =
        read.entries().stream()
            .map(each -> key(before.concat(ByteString.copyFrom(each.key())), each.value()))
            .toList();
    Map<ByteString, Character> lists = new HashMap<>();
    read.lists()
        .forEach((name, separator) -> lists.put(ByteString.copyFromUtf8(prefix + name), separator));
    return new ConfigurationImport(keys, lists, new ArrayList<>(read.losses()), false);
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
    return new ConfigurationImport(keys, Map.of(), List.of(), false);
  }

  /** Reads each file below a directory as the value of a key that is the prefix and its path. */
  public static ConfigurationImport ofDirectory(Path directory, String prefix) throws IOException {
    DirectoryReader reader = new DirectoryReader(directory, prefix);
    List<KeyState> keys = reader.read();
    return new ConfigurationImport(
        keys,
        Map.of(),
        reader.hasHidden() ? List.of("names that begin with a dot are left out") : List.of(),
        true);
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

  /** Returns the keys and the lists, as the server's planner takes them. */
  public List<ImportEntry> entries() {
    return ImportEntry.sorted(keys, lists);
  }

  /** Returns whether each file was a key, so that the source cannot have hidden names. */
  public boolean isOfDirectory() {
    return isOfDirectory;
  }

  /** Returns sentences on what the source has besides the keys. */
  public List<String> losses() {
    return losses;
  }
}
