package io.raftkv.adapters.storage.directory;

import io.raftkv.adapters.storage.disk.NioFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The places of RaftKV's files in a data folder of {@code bin/etcd}. All of them are in {@code
 * member/snap} and {@code member/wal}, which etcd's runbooks test for, move and remove.
 *
 * @param root the folder of etcd's --data-dir
 * @param walFolder the folder of etcd's --wal-dir; null without that flag
 */
public record MemberFolder(Path root, @Nullable Path walFolder) {
  /**
   * A file that etcd takes for a broken log. Without it, etcd would delete ours and start empty.
   */
  private static final String GUARD = "raftkv.wal";

  /** The folder for etcd's files after a conversion, within each folder that had some. */
  private static final String ORIGINAL = "etcd";

  private static final Pattern OF_ETCD = Pattern.compile("db|[0-9a-f-]+\\.(wal|snap|snap\\.db)");

  /** Returns the folder with a node's data: the given one, or the one that bin/etcd made in it. */
  public static Path dataIn(Path folder) {
    MemberFolder member = new MemberFolder(folder, null);
    return member.exists() ? member.data() : folder;
  }

  /** Returns the default folder of the Raft log, in the same way. */
  public static Path raftIn(Path folder) {
    MemberFolder member = new MemberFolder(folder, null);
    return member.exists() ? member.raft() : folder.resolve(DataDirectory.RAFT);
  }

  public EtcdFiles etcd() {
    return new EtcdFiles(root);
  }

  private Path snap() {
    return etcd().member().resolve("snap");
  }

  private Path wal() {
    return walFolder == null ? etcd().log() : walFolder;
  }

  /** Returns the node's storage.data_dir. */
  public Path data() {
    return snap().resolve("raftkv");
  }

  /** Returns the node's raft.raft_dir. */
  public Path raft() {
    return wal().resolve(DataDirectory.RAFT);
  }

  public boolean exists() {
    return Files.isDirectory(data());
  }

  /** Returns the files with which etcd would start, the oldest log first and the database last. */
  public List<Path> filesOfEtcd() throws IOException {
    Set<Path> files = new LinkedHashSet<>();
    for (Path folder : List.of(wal(), etcd().log(), snap())) {
      DataDirectory.namesIn(folder).stream()
          .filter(OF_ETCD.asMatchPredicate())
          .forEach(name -> files.add(folder.resolve(name).toAbsolutePath().normalize()));
    }
    return List.copyOf(files);
  }

  /**
   * Keeps etcd from starting with the folder, and moves its outdated files aside. The database goes
   * last, since it shows after an interruption that the remaining files are converted.
   */
  public void lockOutEtcd() throws IOException {
    NioFolder.mark(wal().resolve(GUARD));
    for (Path file : filesOfEtcd()) {
      NioFolder.move(file, file.resolveSibling(ORIGINAL).resolve(file.getFileName()));
    }
  }

  /** Returns whether all files of etcd were moved aside, so that any in their place are newer. */
  public boolean keepsOriginal() {
    return !Files.notExists(snap().resolve(ORIGINAL).resolve("db"));
  }
}
