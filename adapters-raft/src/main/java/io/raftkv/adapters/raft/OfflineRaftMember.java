package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.lifecycle.StartCheck;
import io.raftkv.adapters.raft.log.BatchReader;
import io.raftkv.adapters.raft.log.ConfigurationFile;
import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogRewrite;
import io.raftkv.adapters.raft.log.LogScan;
import io.raftkv.adapters.raft.log.LogSize;
import io.raftkv.adapters.raft.log.LostWrites;
import io.raftkv.adapters.raft.log.StoredLog;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.member.MemberFile;
import io.raftkv.adapters.raft.support.DurableFiles;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.Stored;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.port.log.OfflineMember;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.command.LogEntry;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log and the identity of a stopped cluster node, as the offline tools read and repair
 * them.
 */
public final class OfflineRaftMember implements OfflineMember {
  private static final String ASIDE = ".before-recovery";

  private final MemberFile file;
  private final Path raftFolder;
  private final BatchCodec codec;
  private final BatchCipher cipher;

  /**
   * Creates a view of these files, which need not exist.
   *
   * @param memberFile the file that stores the node's identity
   * @param raftFolder the folder that the node has as {@code raft.raft_dir}
   */
  public OfflineRaftMember(Path memberFile, Path raftFolder, BatchCodec codec, BatchCipher cipher) {
    this.file = new MemberFile(memberFile);
    this.raftFolder = raftFolder;
    this.codec = codec;
    this.cipher = cipher;
  }

  @Override
  public @Nullable Identity identity() throws IOException, NewerFormatException {
    Member member = file.read();
    return member == null
        ? null
        : new Identity(member.nodeId(), member.clusterId().toString(), member.removed());
  }

  @Override
  public boolean hasLostMembership() {
    try {
      if (file.read() == null) {
        String[] logs = raftFolder.toFile().list();
        return logs != null && logs.length > 0;
      }
    } catch (NewerFormatException | FileSystemException notDamaged) {
      return false;
    } catch (IOException damaged) {
      return true;
    }
    try {
      return stored(-1).isLost();
    } catch (IOException unknown) {
      return false; // the caller would delete the files
    }
  }

  private StoredLog stored(long covered) throws IOException {
    Member member = member();
    return StoredLog.read(presentLog(member), member, file.impliesFlushMark(), covered);
  }

  /** Returns why the log cannot be the whole one that a move has brought; null if it can. */
  public @Nullable String unconfirmableReason() throws IOException {
    StoredLog log = stored(-1);
    if (log.mark() instanceof Stored.Damaged(String why)) {
      return why;
    }
    if (log.isLost() || log.isDropped()) {
      return "the log in " + log.folder() + " is missing or incomplete";
    }
    return log.lostVoteReason();
  }

  /** Works as {@link FlushMark#confirmMove}. */
  public boolean confirmMove(boolean dryRun) throws IOException {
    return FlushMark.confirmMove(presentLog(member()), dryRun);
  }

  private Member member() throws IOException {
    try {
      Member member = file.read();
      if (member == null) {
        throw new IOException(file.path() + " is missing");
      }
      return member;
    } catch (UnreadableBytesException e) {
      throw new IOException(e.getMessage(), e); // written since identity() read it
    }
  }

  private Path group(Member member) {
    return raftFolder.resolve(member.clusterId().toString());
  }

  private Path aside(Member member) {
    return raftFolder.resolve(member.clusterId() + ASIDE);
  }

  private static Path log(Path group) {
    return group.resolve("current");
  }

  /** Returns the folder of the log, also if a recovery has moved it aside. */
  private Path presentLog(Member member) {
    Path moved = log(aside(member));
    return Files.exists(moved) ? moved : log(group(member));
  }

  @Override
  public List<String> rewriteLog() throws IOException, UnreadableBytesException {
    for (Path kept : new LostWrites(file.path()).list()) {
      var _ = new LogRewrite(kept, cipher).run(); // damage there keeps no former key in use
    }
    Member member = file.read();
    if (member == null) {
      return List.of();
    }
    Path folder = presentLog(member);
    if (Files.isDirectory(folder)) {
      return new LogRewrite(folder, cipher).run();
    }
    return member.pending() ? List.of() : List.of("the log of this node is missing in " + folder);
  }

  @Override
  public Log read(long after, Consumer<LogEntry> batches)
      throws IOException, UnreadableBytesException {
    Member member = member();
    Path folder = presentLog(member);
    if (!Files.isDirectory(folder)) {
      return new Log.Missing(folder.toString());
    }
    long acknowledged = stored(-1).acknowledged();
    BatchReader reader = new BatchReader(codec, cipher, after, batches);
    return switch (reader.read(folder)) {
      case LogScan.Result.Damaged(String what) -> new Log.Damaged(what);
      case LogScan.Result.Sound(long first, long last, long term, var torn) ->
          new Log.Sound(folder.toString(), first, last, term, measure(torn), acknowledged);
    };
  }

  private static @Nullable Torn measure(LogScan.@Nullable Torn torn) throws IOException {
    return torn == null
        ? null
        : new Torn(torn.file().toString(), torn.length(), Files.size(torn.file()) - torn.length());
  }

  /**
   * Passes on the batches in any folder of segments. Returns why not all were read, or null.
   *
   * @param after the last entry to skip
   */
  public static @Nullable String readSegments(
      Path folder, BatchCodec codec, BatchCipher cipher, long after, Consumer<LogEntry> batches)
      throws IOException, UnreadableBytesException {
    if (LogSize.of(folder).segments() == 0) {
      return folder + " holds no segments of a Raft log";
    }
    return switch (new BatchReader(codec, cipher, after, batches).read(folder)) {
      case LogScan.Result.Sound(_, long last, _, var torn) ->
          torn == null ? null : torn.file() + " cannot be read after entry " + last;
      case LogScan.Result.Damaged(String what) -> what;
    };
  }

  @Override
  public @Nullable String rejectionReason() throws IOException {
    return rejectionReason(stored(-1).last().index(), List.of());
  }

  @Override
  public @Nullable String rejectionReason(long covered, List<SnapshotStore.Skipped> skipped)
      throws IOException {
    Member member = member();
    if (Files.exists(log(aside(member)))) {
      return "the log was moved to "
          + aside(member)
          + " by a recovery that was interrupted; run raftkv recover --force-new-cluster again";
    }
    return StartCheck.rejectionReason(stored(covered), covered, skipped);
  }

  @Override
  public List<String> damagedFiles() throws IOException {
    StoredLog log = stored(-1);
    return log.isUnfinished()
        ? List.of()
        : Stream.of(
                log.lostVoteReason(),
                damage(log.members()),
                damage(log.mark()),
                log.replacedDamage())
            .filter(Objects::nonNull)
            .toList();
  }

  private static @Nullable String damage(Stored<?> part) {
    return part instanceof Stored.Damaged<?>(String why) ? why : null;
  }

  @Override
  public @Nullable String incompleteLogReason(long end) throws IOException {
    return stored(end).incompleteReason(end);
  }

  @Override
  public boolean hasPeers() throws IOException {
    return stored(-1).hasPeers();
  }

  @Override
  public String setLogAside() throws IOException {
    Member member = member();
    if (!Files.exists(log(aside(member)))) {
      DurableFiles.rename(group(member), aside(member));
    }
    return aside(member).toString();
  }

  @Override
  public String setIdentityAside() throws IOException {
    Path path = file.path();
    Path aside = path.resolveSibling(path.getFileName() + ASIDE + "-" + member().clusterId());
    DurableFiles.rename(path, aside);
    return aside.toString();
  }

  @Override
  public boolean isNew() throws IOException {
    Member member = member();
    return member.pending() && Files.notExists(presentLog(member));
  }

  /** Returns whether a leader has ever counted the node as a member. */
  public boolean hasJoined() throws IOException {
    return member().joined();
  }

  /** Returns whether the node would start under this name as the only member of its cluster. */
  public boolean isOnlyMember(String nodeId) throws IOException {
    Member member = member();
    return !member.removed()
        && member.peers().isEmpty()
        && new ConfigurationFile(log(group(member))).namesOnly(nodeId)
        && !(stored(-1).mark() instanceof Stored.Damaged);
  }

  /** Moves the identity of a node that {@link #isNew} aside, with the beginnings of its log. */
  public void forgetNewIdentity() throws IOException {
    if (Files.exists(group(member()))) {
      var _ = setLogAside();
    }
    var _ = setIdentityAside();
  }
}
