package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.application.node.ErasureState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** The file in a data folder that has the {@link ErasureState}. */
record ErasureFile(Path dataFolder) implements ErasureState.Storage {

  @Override
  public @Nullable String read() throws IOException {
    Path file = dataFolder.resolve(DataDirectory.ERASURE);
    return Files.notExists(file) ? null : Files.readString(file);
  }

  @Override
  public void write(String text) throws IOException {
    Files.writeString(
        dataFolder.resolve(DataDirectory.ERASURE),
        text,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.SYNC);
  }
}
