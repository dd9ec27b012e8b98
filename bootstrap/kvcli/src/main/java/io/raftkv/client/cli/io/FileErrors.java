package io.raftkv.client.cli.io;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/**
 * Reasons why a file could not be read or written. The JDK's own messages often hold only the path.
 */
public final class FileErrors {
  private FileErrors() {}

  /** Returns the reason, without the name of the file. */
  public static String reason(IOException error) {
    return switch (error) {
      case NoSuchFileException _ -> "there is no such file or folder";
      case AccessDeniedException _ -> "permission denied";
      case FileAlreadyExistsException _ -> "there is a file already";
      case FileSystemException named when named.getReason() != null -> named.getReason();
      default -> error.getMessage() == null ? error.getClass().getSimpleName() : error.getMessage();
    };
  }
}
