package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.application.node.ErasureState;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file in a data folder that has the {@link ErasureState}. */
record ErasureFile(Path dataFolder, Path raftFolder) implements ErasureState.Storage {
  /** Damaged snapshots, the log before a migration, and the writes that a cluster has lost. */
  private static final Pattern SET_ASIDE =
      Pattern.compile(".*\\.rkv\\.bad.*|" + DataDirectory.LOG + "\\.migrated-.*|lost-writes");

  @Override
  public List<String> filesSetAside() throws IOException {
    Set<String> found = new TreeSet<>();
    addSetAside(dataFolder, found);
    addSetAside(raftFolder, found);
    return List.copyOf(found);
  }

  private static void addSetAside(Path folder, Set<String> found) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        if (SET_ASIDE.matcher(name).matches()) {
          found.add(file.toAbsolutePath().normalize().toString());
        } else if (Files.isDirectory(file) && !name.equals("lost+found")) {
          addSetAside(file, found);
        }
      }
    } catch (NoSuchFileException _) {
      // A standalone server has no folder for Raft, and a shard's may just have been removed.
    }
  }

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
