package io.raftkv.adapters.storage.offline;

import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.NioFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The file of a data folder that names the security settings of the last run, one on each line. */
public final class SecurityFile {
  public static final String NAME = "security-settings";

  private SecurityFile() {}

  /** Returns the lines; none if the file is missing. */
  public static List<String> read(Path dataFolder) throws IOException {
    Path file = dataFolder.resolve(NAME);
    return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
  }

  /** Replaces the lines, durably. */
  public static void write(Path dataFolder, List<String> lines) throws IOException {
    ByteBuffer text = StandardCharsets.ISO_8859_1.encode(String.join("\n", lines));
    AtomicReplace.write(NioFolder.at(dataFolder), NAME, NAME + ".tmp", file -> file.write(text, 0));
  }
}
