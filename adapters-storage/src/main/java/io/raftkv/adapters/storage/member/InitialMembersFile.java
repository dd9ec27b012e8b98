package io.raftkv.adapters.storage.member;

import io.raftkv.adapters.storage.directory.MarkerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The file that names the initial members of the group of a restored shard. The shard map cannot be
 * used for that, because it may change before the last of these nodes starts.
 */
public final class InitialMembersFile {
  private static final String NAME = "first-members";
  private static final String ADVICE = "; restore this node again, into a new folder";

  private InitialMembersFile() {}

  /** Writes the addresses of the nodes, by name, into the folder of a shard. */
  public static void write(Path shardFolder, Map<String, String> members) throws IOException {
    StringBuilder text = new StringBuilder();
    members.forEach((name, address) -> text.append(name + "=" + address + "\n"));
    // Earlier releases take the checksum for an address, which the next line replaces.
    MarkerFile.write(shardFolder, NAME, text.substring(0, text.indexOf("=") + 1), text.toString());
  }

  /** Returns the addresses of the nodes, by name; empty if the shard was not restored here. */
  public static Map<String, String> of(Path shardFolder) {
    Path file = shardFolder.resolve(NAME);
    Map<String, String> members = new TreeMap<>();
    try {
      if (!Files.notExists(file)) {
        String text = MarkerFile.read(file, ADVICE);
        if (!text.matches("(.+=.+\\R)+")) {
          throw new IOException(file + " is damaged" + ADVICE);
        }
        text.lines().map(line -> line.split("=", 2)).forEach(one -> members.put(one[0], one[1]));
      }
      return members;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
