package io.raftkv.adapters.storage.value;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.key.StoredValue;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The values in the files that one snapshot lists. For one thread; the values are thread-safe. */
public final class ListedValues {
  private final ValueEnvironment environment;
  private final Map<Long, Listed> files = new HashMap<>();

  private record Listed(FileExtent extent, ValueFile file) {}

  /**
   * Finds the files.
   *
   * @param incomplete the numbers of the files that may be missing or too short
   * @throws MalformedBytesException if another file is missing or too short
   */
  ListedValues(
      Folder folder, List<FileExtent> extents, Set<Long> incomplete, ValueEnvironment environment)
      throws IOException, MalformedBytesException {
    this.environment = environment;
    for (FileExtent extent : extents) {
      files.put(
          extent.number(), new Listed(extent, new ValueFile(folder, extent.number(), environment)));
      if (incomplete.contains(extent.number())) {
        continue;
      }
      try (DiskFile file = folder.openToRead(extent.name())) {
        if (file.size() < extent.bytes()) {
          throw new MalformedBytesException(
              "its value file "
                  + extent.name()
                  + " has "
                  + file.size()
                  + " bytes instead of "
                  + extent.bytes());
        }
      } catch (NoSuchFileException e) {
        throw new MalformedBytesException("its value file " + extent.name() + " is missing");
      }
    }
  }

  /**
   * Returns a value, and does not read it.
   *
   * @throws IllegalArgumentException if the files have no such place
   */
  public StoredValue at(long number, int offset, int size) {
    Listed listed = files.get(number);
    if (listed == null || !listed.extent().covers(offset, size)) {
      throw new IllegalArgumentException("a value outside of its files");
    }
    return StoredValue.at(listed.file().at(offset, size), size, environment.historyBytes(size));
  }
}
