package io.raftkv.system.harness;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** The ways in which a test damages a file of a stopped node. */
public enum FileDamage {
  EMPTY,
  CUT,
  FLIP,
  REMOVE,
  ROLL_BACK;

  /** Returns the contents of all files below a folder, except for locks and unfinished files. */
  public static Map<Path, ByteBuffer> contents(Path folder) throws IOException {
    Map<Path, ByteBuffer> contents = new TreeMap<>();
    for (Path file : RaftFiles.named(folder, "(?!LOCK|.*\\.(lock|tmp)).*")) {
      contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
    }
    return contents;
  }

  /** Replaces the content of a file, which keeps its creation time. */
  public static void write(Path file, ByteBuffer content) throws IOException {
    byte[] bytes = new byte[content.remaining()];
    content.get(0, bytes);
    Files.write(file, bytes);
  }

  /**
   * Damages the file.
   *
   * @param earlier the node's files at earlier times, the newest first
   */
  public void apply(Path file, List<Map<Path, ByteBuffer>> earlier, Random random)
      throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (used > 1 && bytes[used - 1] == 0) {
      used--;
    }
    switch (this) {
      case EMPTY -> Files.write(file, new byte[0]);
      case CUT -> Files.write(file, Arrays.copyOf(bytes, used == 0 ? 0 : random.nextInt(used)));
      case FLIP -> {
        if (used == 0) {
          Files.write(file, new byte[] {1});
        } else {
          RaftFiles.flipBit(file, random.nextInt(used));
        }
      }
      case REMOVE -> Files.delete(file);
      case ROLL_BACK -> {
        for (Map<Path, ByteBuffer> files : earlier) {
          ByteBuffer former = files.get(file);
          if (former != null && !former.equals(ByteBuffer.wrap(bytes))) {
            write(file, former);
            return;
          }
        }
        Files.delete(file); // it has had no other content
      }
    }
  }
}
