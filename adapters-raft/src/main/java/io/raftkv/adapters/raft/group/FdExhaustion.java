package io.raftkv.adapters.raft.group;

import io.raftkv.errno.SystemErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a process that has run out of file descriptors from a broken disk. A shortage of
 * files passes, and damages nothing on the disk.
 */
public final class FdExhaustion {
  private static final Logger LOG = LogManager.getLogger(FdExhaustion.class);
  private static final Path ALWAYS_THERE = Path.of("/dev/null");
  private static final String EMFILE = "Too many open files";

  /** The approximate number of files and sockets that a replica opens when it starts. */
  private static final int FILES_FOR_REPLICA = 32;

  private FdExhaustion() {}

  /** Returns whether the error came from a shortage of files. */
  public static boolean explains(@Nullable Throwable error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (SystemErrors.inEnglish(cause.getMessage()).contains(EMFILE)) {
        return true;
      }
    }
    return isNow(); // the error may be worded otherwise
  }

  /** Returns whether too few files are left for a replica. Opens that many for a moment. */
  public static boolean isNow() {
    List<InputStream> opened = new ArrayList<>();
    try {
      if (Files.exists(ALWAYS_THERE)) {
        for (int i = 0; i < FILES_FOR_REPLICA; i++) {
          opened.add(Files.newInputStream(ALWAYS_THERE));
        }
      }
      return false;
    } catch (IOException none) {
      return true;
    } finally {
      opened.forEach(FdExhaustion::close);
    }
  }

  private static void close(InputStream file) {
    try {
      file.close();
    } catch (IOException e) {
      LOG.debug("{} could not be closed", ALWAYS_THERE, e);
    }
  }
}
