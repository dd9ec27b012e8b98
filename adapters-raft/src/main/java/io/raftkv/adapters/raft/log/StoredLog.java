package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.member.Member;
import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log of one group and the files beside it, as one reading has found them. The server and
 * the tools judge a log only by this record. Only {@link #read} uses the disk.
 *
 * @param vote the stored term
 * @param members the addresses of the members that the node has last applied, by name
 * @param mark absent only if the node has never had to write one
 * @param isDropped whether the node is getting its whole log again; see {@link DroppedLog}
 * @param entries the log, without damaged segments that a snapshot has replaced
 * @param replacedDamage the damage in those segments; null if there is none
 * @param last the last entry that the log shows, even behind damage. Its term is 0 if only the name
 *     of a segment shows the entry
 */
public record StoredLog(
    Path folder,
    Member member,
    Stored<Long> vote,
    Stored<Map<String, String>> members,
    Stored<FlushMark.Content> mark,
    boolean isDropped,
    LogScan.Result entries,
    @Nullable String replacedDamage,
    LogPosition last) {

  /**
   * Reads the files, and changes none.
   *
   * @param expectsMark whether the node has run with a version that writes a {@link FlushMark}
   * @param covered the last entry in a snapshot; -1 if there is none
   * @throws IOException if a file exists or may exist, but cannot be read
   */
  public static StoredLog read(Path folder, Member member, boolean expectsMark, long covered)
      throws IOException {
    ConfigurationFile members = new ConfigurationFile(folder);
    LogScan scan = new LogScan(folder);
    LogScan.Result entries = scan.runAfter(-1, (LogScan.Inspector) members::compare);
    String replacedDamage = null;
    if (entries instanceof LogScan.Result.Damaged(String what)) {
      replacedDamage = what;
      members = new ConfigurationFile(folder); // the replaced segments will name no members
      entries = scan.runAfter(covered, (LogScan.Inspector) members::compare);
    }
    LogPosition last =
        entries instanceof LogScan.Result.Sound sound
            ? new LogPosition(sound.lastTerm(), sound.last())
            : scan.lastEntry();
    Stored<FlushMark.Content> mark = FlushMark.read(FlushMark.group(folder));
    if (mark instanceof Stored.Absent && expectsMark && (!member.pending() || last.index() >= 0)) {
      mark = new Stored.Damaged<>(folder.resolveSibling(FlushMark.NAME) + " is missing");
    }
    return new StoredLog(
        folder,
        member,
        new VoteFile(folder).read(),
        members.members(member.peers().keySet()),
        mark,
        new DroppedLog(folder).isMarked(),
        entries,
        replacedDamage,
        last);
  }

  /** Returns the addresses of the members by name; none if they are not known. */
  public Map<String, String> addresses() {
    return members instanceof Stored.Valid(var addresses) ? addresses : Map.of();
  }

  /** Returns whether the node knows where to ask for a copy. */
  public boolean hasPeers() {
    return addresses().size() > 1;
  }

  /** Returns whether the creation of the log has not finished, so that no node relies on it. */
  public boolean isUnfinished() {
    return member.pending()
        && vote instanceof Stored.Absent
        && members instanceof Stored.Absent
        && entries instanceof LogScan.Result.Sound sound
        && sound.torn() == null
        && last.index() < 0
        && acknowledged() < 0;
  }

  /** Returns whether so much is gone that no repair is possible. */
  public boolean isLost() {
    return vote instanceof Stored.Absent && !hasPeers() && !isUnfinished();
  }

  /**
   * Returns why the stored vote cannot be trusted, or null if it can. A term below that of the last
   * entry means that an earlier file has come back, so the node could vote twice in one term.
   */
  public @Nullable String lostVoteReason() {
    Path file = folder.resolve(VoteFile.NAME);
    return switch (vote) {
      case Stored.Absent() -> file + " is missing: this node's vote is lost";
      case Stored.Damaged(String why) -> why;
      case Stored.Valid(Long term) ->
          term < last.term()
              ? file
                  + " is of term "
                  + term
                  + ", and the log has an entry of term "
                  + last.term()
                  + ": this node's votes since then are lost"
              : null;
    };
  }

  /**
   * Returns the last entry that this node has acknowledged, if it has less now. Returns {@link
   * LogPosition#NONE} if nothing is missing, and {@link LogPosition#UNKNOWN} if anything may be.
   *
   * @param end the last entry that the node has, in its log or in a snapshot
   */
  public LogPosition missing(LogPosition end) {
    return switch (mark) {
      case Stored.Absent() -> LogPosition.NONE;
      case Stored.Damaged(_) -> LogPosition.UNKNOWN;
      case Stored.Valid(var content) -> content.missing(end);
    };
  }

  /** Returns the last acknowledged entry: -1 for none, {@link Long#MAX_VALUE} if it is unknown. */
  public long acknowledged() {
    return missing(LogPosition.NONE).index();
  }

  /**
   * Returns why the only member of a group must not go on with this log; null if it may. Only the
   * last entry may be lost, to damage: more entries, or those of a copy, may exist elsewhere.
   *
   * @param end the last entry that the node has, in its log or in a snapshot
   */
  public @Nullable String incompleteReason(long end) {
    if (!member.peers().isEmpty()
        || hasPeers()
        || (addresses().isEmpty() && member.incarnation().wasAdmitted())) {
      return null;
    }
    String advice =
        "; nothing was changed: bring the files back, or give up those writes with raftkv recover"
            + " (--force-new-cluster, or --to-backup with shards)";
    return switch (mark) {
      case Stored.Absent() -> null;
      case Stored.Damaged(String why) ->
          why
              + ", so this node may have acknowledged writes after entry "
              + end
              + ", which no other member has"
              + advice;
      case Stored.Valid(var content) ->
          content.flushed().index() <= end + (content.copied() ? 0 : 1)
              ? null
              : folder
                  + " ends with entry "
                  + end
                  + ", but this node had acknowledged entry "
                  + content.flushed().index()
                  + ", and no other member has it"
                  + advice;
    };
  }
}
