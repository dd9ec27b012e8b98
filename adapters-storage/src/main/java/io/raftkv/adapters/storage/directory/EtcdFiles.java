package io.raftkv.adapters.storage.directory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The places of etcd's files in a data folder. */
public record EtcdFiles(Path dataFolder) {
  /** Covers the first two pages of the database, even with pages of 64 KiB. */
  private static final int HEAD_BYTES = 128 << 10;

  /** Returns the folder that has all files of etcd. */
  public Path member() {
    return dataFolder.resolve("member");
  }

  public Path database() {
    return member().resolve("snap/db");
  }

  public Path log() {
    return member().resolve("wal");
  }

  /** Returns whether there are files of etcd, or may be in a folder that is closed to this user. */
  public boolean exist() {
    return Files.isDirectory(member()) && !(Files.notExists(database()) && Files.notExists(log()));
  }

  /**
   * Returns a text that changes whenever etcd runs, and stays the same in a copy of the folder.
   * etcd commits to its database before it serves, and each commit changes one of the first two
   * pages.
   */
  public String fingerprint() throws IOException {
    if (!exist()) {
      return "no files";
    }
    if (Files.notExists(database())) {
      return "no database";
    }
    try (InputStream in = Files.newInputStream(database())) {
      return UUID.nameUUIDFromBytes(in.readNBytes(HEAD_BYTES)).toString();
    }
  }

  /** Returns an empty file beside the database. The same database without it was restored later. */
  public Path superseded() {
    return database().resolveSibling("superseded-by-raftkv");
  }

  /** Returns what {@link #member} holds; null if it has no data. */
  DataDirectory.@Nullable Etcd comparedWith(ConversionMark mark) throws IOException {
    if (new MemberFolder(dataFolder, null).exists()) {
      return DataDirectory.Etcd.NESTED_FOLDER;
    }
    if (!exist()) {
      return null;
    }
    if (!mark.isComplete() || !mark.fingerprint().equals(fingerprint())) {
      return DataDirectory.Etcd.UNCONVERTED;
    }
    return mark.hasServed() && !Files.exists(superseded())
        ? DataDirectory.Etcd.RESTORED
        : DataDirectory.Etcd.CONVERTED;
  }
}
