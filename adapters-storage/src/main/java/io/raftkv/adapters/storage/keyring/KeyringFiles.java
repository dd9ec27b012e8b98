package io.raftkv.adapters.storage.keyring;

import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.DiskInputStream;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.NewerFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The two files of a keyring. The second is a copy, because no data can be read without the
 * keyring. The package description specifies the format. For one thread.
 */
final class KeyringFiles {
  static final List<String> NAMES = List.of("data-keys", "data-keys.copy");

  private static final String TEMPORARY = "data-keys.tmp";
  private static final String MAGIC = "RKVKEYS";
  private static final int FORMAT = 1;
  private static final String COMPLETE = "complete";
  private static final String MIXED = "mixed";
  private static final int CRC_LINE = 9;
  private static final int BYTES_MAX = 16 << 20;

  private final Folder folder;

  KeyringFiles(Folder folder) {
    this.folder = folder;
  }

  /**
   * The content of a keyring.
   *
   * @param keys the wrapped data keys, the current one last
   * @param complete whether all files of the node have the current key
   */
  record Content(List<MasterKeys.Wrapped> keys, boolean complete) {
    String masterKey() {
      return keys.getLast().masterKey();
    }
  }

  /**
   * A keyring as it was found.
   *
   * @param defects a line for each file that is missing, damaged or outdated
   */
  record Found(Content content, List<String> defects) {}

  /**
   * Reads the first intact file. Returns null if there is no keyring.
   *
   * @throws IOException if a file cannot be read and no other is intact, or if all are damaged
   */
  @Nullable Found read() throws IOException, NewerFormatException {
    Content found = null;
    List<String> defects = new ArrayList<>();
    int missing = 0;
    for (String name : NAMES) {
      try {
        Content content = read(name);
        if (content == null) {
          defects.add(folder.describe(name) + " is corrupt: its checksum does not match");
        } else if (found == null) {
          found = content;
        } else if (!content.equals(found)) {
          defects.add(folder.describe(name) + " is outdated");
        }
      } catch (NoSuchFileException e) {
        missing++;
        defects.add(folder.describe(name) + " is missing");
      } catch (IOException e) {
        defects.add(folder.describe(name) + " cannot be read: " + e);
      }
    }
    if (found == null && missing < NAMES.size()) {
      throw new IOException(String.join(", and ", defects) + "; no data can be read without them");
    }
    return found == null ? null : new Found(found, defects);
  }

  private @Nullable Content read(String name) throws IOException, NewerFormatException {
    String text;
    try (InputStream in = new DiskInputStream(folder.openToRead(name))) {
      text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.ISO_8859_1);
    }
    String body = text.substring(0, Math.max(0, text.length() - CRC_LINE));
    List<String> lines = body.lines().toList();
    if (!text.equals(withChecksum(body))
        || lines.isEmpty()
        || !lines.getFirst().matches(MAGIC + "[0-9]{1,4}")) {
      return null;
    }
    int format = Integer.parseInt(lines.getFirst().substring(MAGIC.length()));
    if (format > FORMAT) {
      throw new NewerFormatException(folder.describe(name), format, FORMAT);
    }
    List<MasterKeys.Wrapped> keys = new ArrayList<>();
    for (String line : lines.subList(Math.min(2, lines.size()), lines.size())) {
      String[] words = line.split(" ", 2);
      if (words.length < 2) {
        return null;
      }
      keys.add(new MasterKeys.Wrapped(words[0], words[1]));
    }
    return keys.isEmpty() ? null : new Content(keys, lines.get(1).equals(COMPLETE));
  }

  private static String withChecksum(String body) {
    CRC32C crc = new CRC32C();
    crc.update(body.getBytes(StandardCharsets.ISO_8859_1));
    return body + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
  }

  /** Replaces both files, durably, one after the other. */
  void write(Content content) throws IOException {
    StringBuilder body = new StringBuilder(MAGIC + FORMAT + "\n");
    body.append(content.complete() ? COMPLETE : MIXED).append('\n');
    for (MasterKeys.Wrapped key : content.keys()) {
      body.append(key.masterKey()).append(' ').append(key.ciphertext()).append('\n');
    }
    byte[] bytes = withChecksum(body.toString()).getBytes(StandardCharsets.ISO_8859_1);
    for (String name : NAMES) {
      AtomicReplace.write(folder, name, TEMPORARY, file -> file.write(ByteBuffer.wrap(bytes), 0));
    }
  }

  /** Removes the keyring, durably. */
  void delete() throws IOException {
    folder.delete(TEMPORARY);
    for (String name : NAMES.reversed()) {
      folder.delete(name);
    }
    folder.sync();
  }
}
