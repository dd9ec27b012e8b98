package io.raftkv.adapters.storage.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.TreeMap;

/**
 * The file that names the initial members of the group of a restored shard. The shard map cannot be
 * used for that, because it may change before the last of these nodes starts.
 */
public final class InitialMembersFile {
  private static final String NAME = "first-members";

  private InitialMembersFile() {}

  /** Writes the addresses of the nodes, by name, into the folder of a shard. */
  public static void write(Path shardFolder, Map<String, String> members) throws IOException {
    Files.write(
        shardFolder.resolve(NAME),
        members.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList(),
        StandardOpenOption.CREATE_NEW,
        StandardOpenOption.SYNC);
  }

  /** Returns the addresses of the nodes, by name; empty if the shard was not restored here. */
  public static Map<String, String> of(Path shardFolder) {
    Path file = shardFolder.resolve(NAME);
    Map<String, String> members = new TreeMap<>();
    if (Files.exists(file)) {
      try {
        for (String line : Files.readAllLines(file)) {
          String[] parts = line.split("=", 2);
          if (parts.length != 2) {
            throw new IOException(file + " is damaged; restore this node again, into a new folder");
          }
          members.put(parts[0], parts[1]);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return members;
  }
}
