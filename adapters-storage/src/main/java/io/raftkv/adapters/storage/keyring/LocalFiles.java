package io.raftkv.adapters.storage.keyring;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.member.TemporarySnapshots;
import io.raftkv.adapters.storage.recovery.DataFolderNames;
import io.raftkv.application.port.UnreadableBytesException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link NodeFiles} on the machine's file system. */
record LocalFiles(Path dataFolder, FolderEncryption.RaftLogs raftLogs) implements NodeFiles {
  @Override
  public String describe() {
    return dataFolder.toString();
  }

  @Override
  public boolean hasKeyring() {
    return Files.isDirectory(dataFolder.resolve(DataFolderNames.KEYRING));
  }

  @Override
  public Folder keyring() throws IOException {
    return NioFolder.at(dataFolder.resolve(DataFolderNames.KEYRING));
  }

  @Override
  public @Nullable Closeable lock() throws IOException {
    return NioFolder.at(dataFolder.resolve(DataFolderNames.LOG)).tryLock(DataFolderNames.LOCK);
  }

  @Override
  public List<String> rewrite(DataKeys keys) throws IOException, UnreadableBytesException {
    TemporarySnapshots.removeLeftovers(dataFolder);
    List<String> left = new ArrayList<>();
    for (Path group : groups()) {
      left.addAll(
          GroupRewrite.run(
              NioFolder.at(group.resolve(DataFolderNames.LOG), keys),
              NioFolder.at(group.resolve(DataFolderNames.SNAPSHOTS), keys)));
      left.addAll(raftLogs.of(dataFolder.relativize(group), keys).rewriteLog());
    }
    return left;
  }

  /** Returns the folder of the first group, and those of the shards. */
  private List<Path> groups() throws IOException {
    List<Path> groups = new ArrayList<>(List.of(dataFolder));
    Path shards = dataFolder.resolve(DataFolderNames.SHARDS);
    if (Files.isDirectory(shards)) {
      try (DirectoryStream<Path> folders = Files.newDirectoryStream(shards, "[1-9]*")) {
        for (Path folder : folders) {
          if (String.valueOf(folder.getFileName()).matches("[0-9]+")) {
            groups.add(folder);
          }
        }
      }
    }
    return groups;
  }
}
