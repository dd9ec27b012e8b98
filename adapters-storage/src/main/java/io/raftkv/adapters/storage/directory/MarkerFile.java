package io.raftkv.adapters.storage.directory;

import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.NioFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A small text file whose first line ends with a checksum of the rest. Releases up to 1.1.0 write
 * no such line, and ignore it.
 */
public final class MarkerFile {
  private static final String TAG = "#crc32c ";

  private MarkerFile() {}

  /** Returns the text without its checksum. Fails with the advice if the text is damaged. */
  public static String read(Path file, String advice) throws IOException {
    String all = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    String first = all.substring(0, all.indexOf('\n') + 1);
    String text = first.contains(TAG) ? all.substring(first.length()) : all;
    if (first.contains(TAG)
        ? !first.endsWith(checksumLine(text))
        : (first.isEmpty() && all.startsWith("#")) || all.matches("(?s).*[\\x00\\x{FFFD}].*")) {
      throw new IOException(file + " is damaged" + advice);
    }
    return text;
  }

  /** Replaces the file, atomically and durably. The prefix stands before the checksum. */
  public static void write(Path folder, String name, String prefix, String text)
      throws IOException {
    var bytes = StandardCharsets.UTF_8.encode(prefix + checksumLine(text) + text);
    AtomicReplace.write(NioFolder.at(folder), name, name + ".tmp", file -> file.write(bytes, 0));
  }

  private static String checksumLine(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return TAG + Long.toHexString(crc.getValue()) + "\n";
  }
}
