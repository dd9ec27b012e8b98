package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.CommittedTerms;
import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.replica.ReplicaPorts.Losses;
import io.raftkv.adapters.raft.rpc.LeaderCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Commits;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Stores which entries are committed, and notices a leader that lacks some of them. Raft elects
 * such a leader only if a voter has lost entries unknowingly, as after the rollback of its volume.
 * Thread-safe.
 */
final class CommitTracker implements LeaderCheck {
  private static final Logger LOG = LogManager.getLogger(CommitTracker.class);

  /** The field of Ratis's requests that holds the leader's terms. */
  private static final int TERMS_FIELD = 1_000;

  private final FlushMark mark;
  private final LongSupplier term;
  private final LongSupplier finalIndex;
  private final Losses losses;
  private final ReplicaEvents events;

  /**
   * Creates the tracker of one replica.
   *
   * @param term returns the replica's present term
   * @param finalIndex returns the last entry that the state has or is about to get
   */
  CommitTracker(
      FlushMark mark,
      LongSupplier term,
      LongSupplier finalIndex,
      Losses losses,
      ReplicaEvents events) {
    this.mark = mark;
    this.term = term;
    this.finalIndex = finalIndex;
    this.losses = losses;
    this.events = events;
  }

  /**
   * Notes a committed entry, before any client learns of it.
   *
   * @param isOwn whether this node has appended the entry as the leader
   */
  synchronized void committed(LogPosition entry, boolean isOwn) {
    CommittedTerms known = mark.committed();
    long lost = known.firstLost(entry.term(), entry.index());
    if (lost != Long.MAX_VALUE) { // this node leads without entries that no member has any more
      try {
        losses.keep(lost, known.last());
      } catch (IOException e) {
        events.logFailed(e);
        return;
      }
      known = known.before(lost);
    }
    if (entry.index() > known.last().index()) {
      try {
        mark.storeCommitted(known.with(entry, isOwn));
      } catch (IOException e) { // the next flush writes the same file, and reports the disk
        LOG.debug("the committed entries cannot be noted", e);
      }
    }
  }

  /**
   * Raises the commit index of Ratis to the last stored committed entry that the log has, and
   * returns the commit index. The replica is then where it was before its restart.
   */
  long restoreCommitIndex(RaftServer.Division division) {
    RaftLog log = division.getRaftLog();
    for (CommittedTerms.Range range : mark.committed().ranges().reversed()) {
      long last = Math.min(range.last(), log.getFlushIndex()); // the log may have lost its end
      if (last >= range.first()
          && Commits.commit(division, TermIndex.valueOf(range.term(), last))) {
        break;
      }
    }
    return log.getLastCommittedIndex();
  }

  /** Returns this node's terms as fields for a request. A snapshot would not show them. */
  UnknownFieldSet asFields() {
    ByteBuffer bytes = ByteBuffer.allocate(CommittedTerms.BYTES);
    mark.committed().writeTo(bytes);
    var field =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(bytes.flip()));
    return UnknownFieldSet.newBuilder().addField(TERMS_FIELD, field.build()).build();
  }

  private static CommittedTerms termsIn(UnknownFieldSet fields) {
    for (ByteString bytes : fields.getField(TERMS_FIELD).getLengthDelimitedList()) {
      if (bytes.size() >= CommittedTerms.BYTES) {
        return CommittedTerms.read(bytes.asReadOnlyByteBuffer());
      }
    }
    return CommittedTerms.NONE;
  }

  @Override
  public void check(AppendEntriesRequestProto request) throws IOException {
    CommittedTerms known = mark.committed();
    long lost = known.firstLost(termsIn(request.getUnknownFields()));
    long byPrevious =
        request.hasPreviousLog()
            ? known.firstLost(
                request.getPreviousLog().getTerm(), request.getPreviousLog().getIndex())
            : Long.MAX_VALUE;
    if (byPrevious == Long.MAX_VALUE) {
      for (LogEntryProto entry : request.getEntriesList()) {
        lost = Math.min(lost, known.firstLost(entry.getTerm(), entry.getIndex()));
      }
    } else if (byPrevious <= finalIndex.getAsLong()) { // else the leader will go further back
      lost = Math.min(lost, byPrevious);
    }
    decide(known, request.getLeaderTerm(), lost);
  }

  @Override
  public void check(InstallSnapshotRequestProto notice) throws IOException {
    CommittedTerms known = mark.committed();
    decide(known, notice.getLeaderTerm(), known.firstLost(termsIn(notice.getUnknownFields())));
  }

  private void decide(CommittedTerms known, long leaderTerm, long lost) throws IOException {
    // Ratis would take the entries of a second leader in this node's own term for its own.
    boolean isSecondLeader =
        leaderTerm > 0 && leaderTerm == known.ledTerm() && leaderTerm == known.last().term();
    long first = isSecondLeader ? Math.min(lost, known.ranges().getLast().first()) : lost;
    // The term is read after the entries, so they were committed in that term or before.
    if (first == Long.MAX_VALUE || leaderTerm < term.getAsLong()) {
      return;
    }
    losses.keep(first, known.last());
    if (isSecondLeader || first <= finalIndex.getAsLong()) {
      events.diverged();
      throw new IOException("the leader lacks entry " + first + ", which this node has applied");
    }
    synchronized (this) {
      mark.storeCommitted(mark.committed().before(first));
    }
  }
}
