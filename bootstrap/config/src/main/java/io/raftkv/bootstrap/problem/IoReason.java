package io.raftkv.bootstrap.problem;

import io.raftkv.errno.SystemErrors;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;
import java.util.Map;

/**
 * The reason why a file or folder could not be used, in words. The JDK's own messages often contain
 * only the path.
 */
public final class IoReason {
  private static final String DENIED = "permission denied";
  private static final String NOT_A_FOLDER = "not a directory";

  /** Advice, by the beginning of the reason as the C library words it. */
  private static final Map<String, String> ADVICE =
      Map.ofEntries(
          Map.entry(DENIED, "let the user that runs the server read and write there"),
          Map.entry("operation not permitted", "let the user that runs the server write there"),
          Map.entry(NOT_A_FOLDER, "move the file in its way"),
          Map.entry(
              "read-only file system",
              "mount it for writing, or name it in ReadWritePaths of the unit where systemd runs"
                  + " the server"),
          Map.entry("no space left on device", "make room there"),
          Map.entry("disk quota exceeded", "make room there"),
          Map.entry("too many open files", "raise the limit of open files (ulimit -n)"),
          Map.entry("input/output error", "check the disk (dmesg)"),
          Map.entry("no such device", "check that the disk is there and mounted"));

  private IoReason() {}

  /** Returns the reason and, if known, the file: {@code permission denied: /data/wal}. */
  public static String of(IOException error) {
    return error instanceof FileSystemException named && named.getFile() != null
        ? alone(error) + ": " + named.getFile()
        : alone(error);
  }

  /** Returns the reason without the file. */
  public static String alone(IOException error) {
    return switch (error) {
      case FileSystemException named -> reason(named);
      case CharacterCodingException _ -> "it is not UTF-8 text";
      default ->
          error.getMessage() == null
              ? error.toString()
              : SystemErrors.inEnglish(error.getMessage());
    };
  }

  private static String reason(FileSystemException error) {
    if (error.getReason() != null) {
      String given = SystemErrors.inEnglish(error.getReason());
      // Our lines continue in lower case. An acronym stays as it is.
      return given.length() > 1 && Character.isLowerCase(given.charAt(1))
          ? Character.toLowerCase(given.charAt(0)) + given.substring(1)
          : given;
    }
    return switch (error) {
      case AccessDeniedException _ -> DENIED;
      case NoSuchFileException _ -> "no such file or directory";
      case NotDirectoryException _, FileAlreadyExistsException _ -> NOT_A_FOLDER;
      default -> error.getClass().getSimpleName();
    };
  }

  /** Returns advice for the operator, with the alternative that always works. */
  public static String advice(IOException error, String otherwise) {
    String reason = alone(error).toLowerCase(Locale.ROOT);
    return ADVICE.entrySet().stream()
        .filter(advice -> reason.startsWith(advice.getKey()))
        .findFirst()
        .map(advice -> advice.getValue() + ", or " + otherwise)
        .orElse(otherwise);
  }
}
