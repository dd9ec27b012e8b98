package io.raftkv.adapters.storage.value;

import com.github.benmanes.caffeine.cache.Cache;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.errno.SystemErrors;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** One file from which values are read. Thread-safe. */
final class ValueFile {
  /** The end of each message about a value that cannot be read. */
  static final String ADVICE = "raftkv verify names the keys of damaged values";

  final long number;
  final String name;

  private final Folder folder;
  private final ValueEnvironment environment;

  ValueFile(Folder folder, long number, ValueEnvironment environment) {
    this.folder = folder;
    this.number = number;
    this.name = ValueFormat.name(number);
    this.environment = environment;
  }

  /** Returns the place of a value of this size. */
  ValuePlace at(int offset, int size) {
    return new ValuePlace(this, offset, size);
  }

  @Nullable Cache<Object, byte[]> cache() {
    return environment.cache;
  }

  /**
   * A record in a file. The state and each reader of a snapshot have places of their own for it.
   */
  record Address(Folder folder, long file, int offset) {}

  boolean isIn(Folder other) {
    return folder.equals(other);
  }

  Address addressOf(int offset) {
    return new Address(folder, number, offset);
  }

  /** Reports the damage of a record, and returns whether a repair will be tried. */
  boolean reportDamage(int offset) {
    return environment.repairer().report(addressOf(offset));
  }

  byte[] read(int offset, int size) {
    environment.reads.increment();
    try {
      return readUncounted(offset, size);
    } catch (UnreadableValueException e) {
      environment.readFailed(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  /** Reads a value, and neither counts nor logs that. */
  byte[] readUncounted(int offset, int size) {
    boolean wasInterrupted = false;
    try {
      while (true) {
        // Opening costs less than reading. No descriptors pile up, and a removed file frees its
        // space.
        try (DiskFile file = folder.openToRead(name)) {
          return ValueFormat.decode(
              number, offset, ValueFormat.read(file, offset, size), folder.keys());
        } catch (ClosedByInterruptException e) {
          wasInterrupted |= Thread.interrupted(); // an entry must not be applied in part
        }
      }
    } catch (IOException | MalformedBytesException e) {
      String why =
          e instanceof NoSuchFileException
              ? "the file is gone"
              : SystemErrors.inEnglish(e.getMessage());
      String message = folder.describe(name) + " cannot be read at offset " + offset + ": " + why;
      throw new UnreadableValueException(message, e, message.contains("Too many open files"));
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
