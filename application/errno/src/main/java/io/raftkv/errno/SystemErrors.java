package io.raftkv.errno;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates the system's error texts back into English. Java tells a full disk from a broken one
 * only by such a text, which Linux words in the language of the process. This class asks the C
 * library for both wordings of each error, and changes nothing in the process. Thread-safe.
 */
public final class SystemErrors {
  /** The highest number of an error on Linux. */
  private static final int ERRNO_MAX = 133;

  private static final Map<String, String> ENGLISH =
      "Linux".equals(System.getProperty("os.name")) && mayBeTranslated(System.getenv())
          ? askLibrary()
          : Map.of();

  private SystemErrors() {}

  /** Reads the texts now. A process that has run out of open files could not do that any more. */
  public static void load() {}

  /** Returns the message with the system's text in English; "null" for null. */
  public static String inEnglish(@Nullable String message) {
    return inEnglish(String.valueOf(message), ENGLISH);
  }

  static String inEnglish(String message, Map<String, String> english) {
    // One text may contain another, and a path comes before the text.
    return english.keySet().stream()
        .filter(message::contains)
        .max(
            Comparator.<String>comparingInt(text -> message.lastIndexOf(text) + text.length())
                .thenComparingInt(String::length))
        .map(
            text -> {
              int at = message.lastIndexOf(text);
              return message.substring(0, at)
                  + english.get(text)
                  + message.substring(at + text.length());
            })
        .orElse(message);
  }

  /** Returns whether the variables choose a language. Otherwise no native call is needed. */
  static boolean mayBeTranslated(Map<String, String> variables) {
    String locale =
        Stream.of("LC_ALL", "LC_MESSAGES", "LANG")
            .map(name -> variables.getOrDefault(name, ""))
            .filter(value -> !value.isEmpty())
            .findFirst()
            .orElse("C");
    return !locale.matches("(C|POSIX|en_US)(\\..*)?")
        || !variables.getOrDefault("LANGUAGE", "").matches("(en_US(:.*)?)?");
  }

  private static Map<String, String> askLibrary() {
    Map<String, String> english = new HashMap<>();
    try (Arena arena = Arena.ofConfined()) {
      MethodHandle translated = function("strerror", JAVA_INT);
      MethodHandle inLocale = function("strerror_l", JAVA_INT, ADDRESS);
      Object untranslated =
          function("newlocale", JAVA_INT, ADDRESS, ADDRESS)
              .invoke(0, arena.allocateFrom("C"), MemorySegment.NULL);
      for (int errno = 1; errno <= ERRNO_MAX; errno++) {
        english.putIfAbsent(
            text((MemorySegment) translated.invoke(errno)),
            text((MemorySegment) inLocale.invoke(errno, untranslated)));
      }
    } catch (Throwable e) { // such as a JVM that forbids native access
      System.getLogger(SystemErrors.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "the system's error texts cannot be translated, so a full disk may pass for a broken"
                  + " one; allow native access, or set LC_ALL=C.UTF-8: "
                  + e);
    }
    return Map.copyOf(english);
  }

  @SuppressWarnings("restricted") // the scripts and the launcher enable native access
  private static MethodHandle function(String name, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(ADDRESS, arguments));
  }

  /** Decodes a string of C as the JDK decodes the system's texts. */
  @SuppressWarnings("restricted") // a string of C has no stated length
  private static String text(MemorySegment address) {
    MemorySegment bytes = address.reinterpret(Long.MAX_VALUE);
    long length = 0;
    while (bytes.get(ValueLayout.JAVA_BYTE, length) != 0) {
      length++;
    }
    return new String(
        bytes.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE),
        Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset()));
  }
}
