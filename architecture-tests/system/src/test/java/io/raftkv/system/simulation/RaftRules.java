package io.raftkv.system.simulation;

import io.raftkv.system.simulation.SimulatedDisk.Vote;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Checks Raft's rules on the messages between nodes. A message may be seen long after it was sent.
 * So each rule asks only for facts that stay true, such as that an entry has once been synced, and
 * a slow thread causes no false alarm. Thread-safe.
 */
final class RaftRules {
  private final List<SimulatedNode> nodes;
  private final Trace trace;
  private final Map<SimulatedNode, NavigableMap<Long, String>> votes = new HashMap<>(); // by term
  private final Map<Long, Leader> leaders = new HashMap<>(); // by term
  private final Map<Long, Commit> commits = new HashMap<>(); // by index
  private final Map<SimulatedNode, Set<TermIndex>> sent = new HashMap<>();
  private final Set<SimulatedNode> paused = new HashSet<>();

  /** The last entry that each set of voters may commit. */
  private final Map<Set<String>, Long> voterSets = new HashMap<>();

  private LogEntryProto newestMembers = LogEntryProto.getDefaultInstance();

  /** A leader, with the entries of its log that it has named so far, by index. */
  private record Leader(SimulatedNode node, Map<Long, TermIndex> log) {}

  /** An entry that the leader of the term has called committed. */
  private record Commit(TermIndex entry, long term) {}

  RaftRules(List<SimulatedNode> nodes, Trace trace) {
    this.nodes = nodes;
    this.trace = trace;
  }

  /** Lets a majority of these voters commit entries up to the index. */
  synchronized void allowCommits(Set<String> voters, long lastIndex) {
    voterSets.put(voters, lastIndex);
  }

  /** Checks a request for a vote, and returns the check of its responses. */
  synchronized Consumer<RequestVoteReplyProto> voteRequested(
      SimulatedNode candidate, SimulatedNode voter, RequestVoteRequestProto request) {
    if (request.getPreVote()) {
      return _ -> {};
    }
    if (paused.contains(voter)) {
      trace.count(Event.VOTE_REQUESTED_DURING_APPEND);
    }
    Vote vote = new Vote(request.getCandidateTerm(), candidate.name());
    voted(candidate, vote);
    return response -> {
      if (response.getServerReply().getSuccess()) {
        voted(voter, vote);
      }
    };
  }

  private synchronized void voted(SimulatedNode voter, Vote vote) {
    String step = voter + " votes for " + vote.candidate() + " in term " + vote.term();
    String earlier = votesOf(voter).put(vote.term(), vote.candidate());
    if (!voter.disk().hasSynced(vote)) {
      trace.fail("a vote is not on disk: " + step);
    } else if (earlier == null) {
      trace.add(step);
    } else if (!earlier.equals(vote.candidate())) {
      trace.fail("two votes in one term: " + step + ", and has voted for " + earlier);
    }
  }

  private NavigableMap<Long, String> votesOf(SimulatedNode voter) {
    return votes.computeIfAbsent(voter, _ -> new TreeMap<>(Map.of(0L, "")));
  }

  /** Checks an append that the follower has not got yet, and returns the check of its responses. */
  synchronized Consumer<AppendEntriesReplyProto> appendSent(
      SimulatedNode leader, SimulatedNode follower, AppendEntriesRequestProto request) {
    List<TermIndex> entries = request.getEntriesList().stream().map(TermIndex::valueOf).toList();
    List<TermIndex> named = new ArrayList<>(entries);
    if (request.hasPreviousLog()) {
      named.add(TermIndex.valueOf(request.getPreviousLog()));
    }
    checkLeader(leader, request.getLeaderTerm(), named, request.getLeaderCommit());
    request.getEntriesList().forEach(this::noteMembers);
    if (!entries.isEmpty()
        && !sent.computeIfAbsent(follower, _ -> new HashSet<>()).add(entries.getLast())
        && follower.disk().syncs().isOn()
        && !follower.disk().hasSynced(entries.getLast())) {
      trace.count(Event.UNSYNCED_ENTRY_SENT_AGAIN);
    }
    long votedTerm = votesOf(follower).lastKey();
    return response -> {
      if (response.getResult() == AppendResult.SUCCESS) {
        checkAccepted(follower, request, votedTerm);
        if (response.getMatchIndex() >= 0) {
          checkConfirmed(follower, entries.getLast());
        }
      }
    };
  }

  private void noteMembers(LogEntryProto entry) {
    if (entry.hasConfigurationEntry()
        && TermIndex.valueOf(entry).compareTo(TermIndex.valueOf(newestMembers)) > 0) {
      if (entry.getTerm() > newestMembers.getTerm()
          && newestMembers.getConfigurationEntry().getOldPeersCount() > 0) {
        trace.count(Event.LEADER_ELECTED_IN_JOINT_CONFIGURATION);
      }
      newestMembers = entry;
    }
  }

  private static boolean isMajority(List<SimulatedNode> some, Set<String> voters) {
    return 2 * some.stream().filter(node -> voters.contains(node.name())).count() > voters.size();
  }

  private void checkLeader(SimulatedNode node, long term, List<TermIndex> named, long commitIndex) {
    if (!leaders.containsKey(term)) {
      trace.count(Event.LEADER_ELECTED);
      trace.add(node + " leads in term " + term);
    }
    Leader leader = leaders.computeIfAbsent(term, _ -> new Leader(node, new HashMap<>()));
    if (!leader.node().equals(node)) {
      trace.fail("two leaders in term " + term + ": " + leader.node() + " and " + node);
    }
    for (TermIndex entry : named) {
      leader.log().put(entry.getIndex(), entry);
      Commit commit = commits.get(entry.getIndex());
      if (commit != null && commit.term() <= term && !commit.entry().equals(entry)) {
        trace.fail("a committed entry has changed: " + node + " sends " + entry + " for " + commit);
      }
    }
    TermIndex committed = leader.log().get(commitIndex);
    if (committed != null) {
      commits.putIfAbsent(commitIndex, new Commit(committed, term));
      var holders = nodes.stream().filter(each -> each.disk().hasSynced(committed)).toList();
      if (voterSets.entrySet().stream()
          .noneMatch(set -> commitIndex <= set.getValue() && isMajority(holders, set.getKey()))) {
        trace.fail(
            "a commit without a majority: "
                + (node + " commits " + committed + ", which only " + holders + " have synced"));
      }
    }
  }

  private void checkAccepted(
      SimulatedNode follower, AppendEntriesRequestProto request, long voted) {
    if (request.getLeaderTerm() < voted) {
      trace.fail(
          "an append after a vote for a later term: "
              + (follower + " accepts term " + request.getLeaderTerm())
              + (" after its vote in term " + voted));
    }
  }

  private void checkConfirmed(SimulatedNode follower, TermIndex entry) {
    if (!follower.disk().hasSynced(entry) && follower.snapshotIndex() < entry.getIndex()) {
      trace.fail("a confirmation before the sync: " + follower + " confirms " + entry);
    }
  }

  /** Notes that the follower has accepted an append, and waits before it adds the entries. */
  synchronized void appendPaused(SimulatedNode follower) {
    trace.count(Event.APPEND_HELD);
    paused.add(follower);
  }

  /** Checks an append whose entries the follower adds now. */
  synchronized void appendResumed(SimulatedNode follower, AppendEntriesRequestProto request) {
    paused.remove(follower);
    checkAccepted(follower, request, votesOf(follower).lastKey());
  }
}
