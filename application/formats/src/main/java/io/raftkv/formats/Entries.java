package io.raftkv.formats;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The entries of a file while it is read, within a bound for their memory. */
final class Entries {
  /** The deepest nesting of objects and lists. */
  static final int DEPTH_MAX = 50;

  /** The memory of an entry besides its key and value. */
  static final int ENTRY_BYTES = 200;

  private final Map<ByteBuffer, Entry> byKey = new LinkedHashMap<>();
  private final Set<String> losses = new LinkedHashSet<>();
  private final Map<String, Character> lists = new LinkedHashMap<>();
  private final long bytesMax;
  private long bytesLeft;

  Entries(long bytesMax) {
    this.bytesMax = bytesMax;
    this.bytesLeft = bytesMax;
  }

  /** Returns the key of a member of an object or a list. The path of the whole file is empty. */
  String below(int line, String path, String name) throws BadLine {
    if (name.isEmpty()) {
      throw new BadLine(line, "a name is empty");
    }
    count(line, path.length() + name.length()); // this also bounds the work for nested aliases
    return path.isEmpty() ? name : path + "/" + name;
  }

  void add(int line, String key, String value) throws BadLine {
    add(line, utf8(line, key), utf8(line, value));
  }

  void add(int line, byte[] key, byte[] value) throws BadLine {
    if (key.length == 0) {
      throw new BadLine(line, "the key is empty");
    }
    count(line, (long) ENTRY_BYTES + key.length + value.length);
    Entry earlier = byKey.putIfAbsent(ByteBuffer.wrap(key), new Entry(line, key, value));
    if (earlier != null) {
      throw new BadLine(line, "line " + earlier.line() + " has the same key");
    }
  }

  /** Notes that a key names a list, whose indexes follow the separator. */
  void addList(int line, String key, char separator) throws BadLine {
    if (lists.putIfAbsent(key, separator) == null) {
      count(line, ENTRY_BYTES / 2 + utf8(line, key).length);
    }
  }

  /** Counts memory against the bound. */
  void count(int line, long bytes) throws BadLine {
    requireRoom(line, bytes);
    bytesLeft -= bytes;
  }

  void requireRoom(int line, long bytes) throws BadLine {
    if (bytes > bytesLeft) {
      throw new BadLine(
          line,
          "the file has too much for one import, which may take "
              + (bytesMax >> 20)
              + " MiB of memory; split it before this line");
    }
  }

  /** Notes something of the file that no key can keep. */
  void lose(String what) {
    losses.add(what);
  }

  ConfigurationFile.Read finish() {
    return new ConfigurationFile.Read(List.copyOf(byKey.values()), lists, List.copyOf(losses));
  }

  static byte[] utf8(int line, String text) throws BadLine {
    try {
      ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      byte[] all = new byte[bytes.remaining()];
      bytes.get(all);
      return all;
    } catch (CharacterCodingException e) {
      throw new BadLine(line, "an escape is half of a surrogate pair");
    }
  }

  static byte[] base64(int line, String text) throws BadLine {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new BadLine(line, "a text that must be Base64 is not");
    }
  }
}
