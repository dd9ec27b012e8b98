package io.raftkv.member.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Classes and resources in a folder of a jar, as {@code PackServer} writes them. They are read in
 * place, so a killed process leaves no files behind. Thread-safe.
 *
 * <p>A jar compresses each file alone, which saves little for a class. So the classes lie in
 * blocks, sorted by name. Each has its name as {@code writeUTF} writes it, its length i32, and its
 * bytes. The index has the first name of each block.
 */
final class PackedClasses {
  private final ClassLoader jars;
  private final String folder;
  private final List<String> firstNames;

  /** The blocks since the last collection. Classes of a block are often needed together. */
  private final Map<Integer, WeakReference<byte[]>> recent = new ConcurrentHashMap<>();

  private PackedClasses(ClassLoader jars, String folder, List<String> firstNames) {
    this.jars = jars;
    this.folder = folder;
    this.firstNames = firstNames;
  }

  /** Returns the part with this name; null if no jar has it. */
  static @Nullable PackedClasses find(ClassLoader jars, String part) throws IOException {
    String folder = "META-INF/raftkv/" + part + "/";
    try (InputStream index = jars.getResourceAsStream(folder + "classes/index")) {
      return index == null
          ? null
          : new PackedClasses(
              jars, folder, new String(index.readAllBytes(), UTF_8).lines().toList());
    }
  }

  /** Returns the bytes of a class; null if this part lacks it. */
  byte @Nullable [] read(String className) throws IOException {
    int found = Collections.binarySearch(firstNames, className);
    int number = found >= 0 ? found : -found - 2;
    if (number < 0) {
      return null;
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(block(number)));
    while (in.available() > 0) {
      String name = in.readUTF();
      int length = in.readInt();
      if (name.equals(className)) {
        return in.readNBytes(length);
      }
      in.skipNBytes(length);
    }
    return null;
  }

  private byte[] block(int number) throws IOException {
    WeakReference<byte[]> known = recent.get(number);
    byte[] block = known == null ? null : known.get();
    if (block == null) {
      String name = folder + "classes/" + number;
      try (InputStream in = jars.getResourceAsStream(name)) {
        if (in == null) {
          throw new FileNotFoundException(name);
        }
        block = in.readAllBytes();
      }
      recent.put(number, new WeakReference<>(block));
    }
    return block;
  }

  /** Returns the copies of a resource, one for each of the server's jars that has it. */
  List<URL> resources(String name) {
    List<URL> copies = new ArrayList<>();
    for (URL copy;
        (copy = jars.getResource(folder + "resources-" + copies.size() + "/" + name)) != null; ) {
      copies.add(copy);
    }
    return copies;
  }
}
