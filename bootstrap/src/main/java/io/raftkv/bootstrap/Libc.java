package io.raftkv.bootstrap;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The calls of the C library for what Java cannot do. */
final class Libc {
  private static final int STANDARD_ERROR = 2;
  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;

  private Libc() {}

  @SuppressWarnings("restricted") // the scripts and the launcher enable native access
  static Object call(String function, FunctionDescriptor type, Object... arguments) {
    Linker linker = Linker.nativeLinker();
    try {
      return linker
          .downcallHandle(linker.defaultLookup().findOrThrow(function), type)
          .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("every libc has " + function, e);
    }
  }

  /**
   * Replaces this JVM by a program, in the same process and with one more variable. Returns only if
   * that fails.
   *
   * @param words the command line, with the program's name as the first word
   */
  static void exec(String program, List<byte[]> words, String variable, String value) {
    releaseSockets();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment line = arena.allocate(ADDRESS, words.size() + 1L); // ends with NULL
      for (int i = 0; i < words.size(); i++) {
        byte[] word = Arrays.copyOf(words.get(i), words.get(i).length + 1);
        line.setAtIndex(ADDRESS, i, arena.allocateFrom(JAVA_BYTE, word));
      }
      var _ =
          call(
              "setenv",
              FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT),
              arena.allocateFrom(variable),
              arena.allocateFrom(value),
              1);
      var _ =
          call(
              "execv",
              FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS),
              arena.allocateFrom(program),
              line);
    }
  }

  /** Lets the ports of agents, such as JMX, close with this JVM, since the next one needs them. */
  private static void releaseSockets() {
    for (File open :
        Objects.requireNonNullElse(new File("/proc/self/fd").listFiles(), new File[0])) {
      int descriptor = Integer.parseInt(open.getName());
      if (descriptor > STANDARD_ERROR && isSocket(open)) {
        var _ =
            call(
                "fcntl",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                descriptor,
                F_SETFD,
                FD_CLOEXEC);
      }
    }
  }

  private static boolean isSocket(File open) {
    try {
      return Files.readSymbolicLink(open.toPath()).toString().startsWith("socket:");
    } catch (IOException closed) {
      return false;
    }
  }
}
