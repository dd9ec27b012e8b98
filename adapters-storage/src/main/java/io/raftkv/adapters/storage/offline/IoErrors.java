package io.raftkv.adapters.storage.offline;

import io.raftkv.errno.SystemErrors;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;

/**
 * Describes failures of the file system to people. Some exceptions of the JDK contain only a path.
 */
public final class IoErrors {
  private IoErrors() {}

  /** Returns a description in one line, with the path if it is known. */
  public static String describe(IOException error) {
    if (error.getMessage() == null) {
      return error.getClass().getSimpleName();
    }
    String message = SystemErrors.inEnglish(error.getMessage());
    if (error instanceof FileSystemException system && system.getReason() != null) {
      return message;
    }
    return switch (error) {
      case NoSuchFileException _ -> message + ": no such file";
      case AccessDeniedException _ -> message + ": permission denied";
      case NotDirectoryException _ -> message + ": not a folder";
      default -> message;
    };
  }

  /** Returns the absolute path for messages. Links may change where .. leads, so it stays. */
  public static Path absolute(Path path) {
    Path absolute = path.toAbsolutePath();
    return absolute.toString().contains("..") ? absolute : absolute.normalize();
  }
}
