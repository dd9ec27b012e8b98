package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.log.VoteLimit;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.domain.command.CommandBatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.InjectedRpcType;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Configurations;
import org.apache.ratis.server.impl.Elections;
import org.apache.ratis.server.impl.Followers;
import org.apache.ratis.server.impl.GroupThreads;
import org.apache.ratis.server.impl.ServerPools;
import org.apache.ratis.server.impl.TermState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.Segments;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of one Raft group, run by a Ratis server of its own. Requests go directly to
 * the replica, not over the network. Thread-safe.
 */
public final class Replica implements Closeable {
  private static final Logger LOG = LogManager.getLogger(Replica.class);

  private final RaftServer server;
  private final ReplicaNetwork network;
  private final BatchCipher cipher;
  private final ReplicaEvents events;
  private final VoteLimit limit;
  private final PendingProposals proposals;
  private final ReplicaStateMachine stateMachine;
  private final ClientId clientId = ClientId.randomId();
  private final Proposer proposer = new Proposer(clientId);
  private final AtomicLong callIds = new AtomicLong();
  private final Administration administration;
  private volatile RaftServer.@Nullable Division division;
  private volatile @Nullable CachedMembers cachedMembers;
  private volatile @Nullable TermIndex lastEntry;
  private volatile boolean electionsPaused;

  private record CachedMembers(RaftConfiguration configuration, Members members) {}

  private Replica(
      RaftServer server,
      ReplicaNetwork network,
      ReplicaPorts ports,
      PendingProposals proposals,
      ReplicaStateMachine stateMachine) {
    this.stateMachine = stateMachine;
    cipher = ports.cipher();
    events = ports.events();
    limit = ports.limit();
    this.server = server;
    this.network = network;
    this.proposals = proposals;
    administration = new Administration(server, clientId, callIds);
  }

  /**
   * Opens the group that is in the folder, or none yet.
   *
   * @param recovered the group to open; null for none
   * @param members the initial members of that group if its log does not name them yet
   * @throws IOException if the folder cannot be used
   */
  public static Replica open(
      ReplicaOptions options,
      ReplicaPorts ports,
      ReplicaNetwork network,
      @Nullable UUID recovered,
      Map<String, String> members)
      throws IOException {
    PendingProposals proposals = new PendingProposals();
    ReplicaStateMachine stateMachine = new ReplicaStateMachine(ports, proposals, options.end());
    keepExitHandling();
    boolean mayLead = !ports.limit().isSet();
    RaftProperties properties = RatisSettings.of(options, mayLead);
    if (!network.group().isEmpty()) {
      GroupThreads.markShard(properties);
    }
    Elections.abstainBefore(properties, options.admitted());
    Parameters parameters = new Parameters();
    InjectedRpcType.use(
        new RaftTransport(
            network, new StoredEntries(ports.cipher()), properties, stateMachine::isTruncating),
        properties,
        parameters);
    RaftServer.Builder builder =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(options.nodeId()))
            .setProperties(properties)
            .setParameters(parameters)
            .setStateMachineRegistry(groupId -> stateMachine)
            .setOption(RaftStorage.StartupOption.RECOVER); // never format over data
    if (recovered != null) {
      builder.setGroup(RaftGroup.valueOf(RaftGroupId.valueOf(recovered), Members.peers(members)));
    }
    RaftServer server = builder.build();
    boolean started = false;
    try {
      server.start();
      Replica replica = new Replica(server, network, ports, proposals, stateMachine);
      if (recovered != null) {
        replica.serve(RaftGroupId.valueOf(recovered));
      }
      if (!mayLead) {
        replica.pauseElections();
      }
      started = true;
      return replica;
    } catch (CompletionException e) { // Ratis opens the log on another thread
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    } finally {
      if (!started) {
        server.close();
      }
    }
  }

  private void serve(RaftGroupId group) throws IOException {
    RaftServer.Division open = server.getDivision(group);
    division = open;
    ServerPools.trim(open);
    Configurations.actAsFollower(open);
    RaftLog log = open.getRaftLog();
    LongSupplier flushIndex =
        () -> stateMachine.isTruncating() ? RaftLog.INVALID_LOG_INDEX : log.getFlushIndex();
    stateMachine.limitCache(new CacheTrimmer(log, flushIndex, network.groups()::cacheBytes));
    network
        .groups()
        .open(
            network.group(),
            group,
            server,
            open,
            new StoredEntries(cipher),
            flushIndex,
            stateMachine::fetchedFor,
            stateMachine.commits(),
            events::ruleBroken);
  }

  /**
   * Keeps this replica from standing for election as long as it is open. Until this has succeeded
   * once, the replica's long first election timeout has the same effect.
   */
  public void pauseElections() {
    electionsPaused = true;
    RaftServer.Division open = division;
    if (open != null) {
      administration.pauseElections(open.getMemberId().getGroupId());
    }
  }

  /**
   * Keeps Ratis from ending the process if it cannot listen. Ratis also takes over the handler of
   * uncaught exceptions as soon as that class is loaded, so the old handler is restored. A second
   * thread must not take Ratis's handler for the old one.
   */
  private static synchronized void keepExitHandling() {
    Thread.UncaughtExceptionHandler ours = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    Thread.setDefaultUncaughtExceptionHandler(ours);
  }

  /**
   * Creates a group in the empty folder.
   *
   * @param members the addresses of all members, by name; empty for a node that waits to be
   *     admitted
   */
  public void createGroup(UUID groupId, Map<String, String> members) throws IOException {
    RaftGroupId id = RaftGroupId.valueOf(groupId);
    RaftGroup group = RaftGroup.valueOf(id, Members.peers(members));
    RaftClientReply reply =
        server.groupManagement(
            GroupManagementRequest.newAdd(
                clientId, server.getId(), callIds.incrementAndGet(), group, true));
    if (!reply.isSuccess()) {
      throw new IOException("the log of the cluster could not be created", reply.getException());
    }
    serve(id);
  }

  /** Sets {@link ReplicaOptions#admitted} for a replica that was opened before its admission. */
  public void abstainBefore(long admitted) {
    Elections.abstainBefore(server.getProperties(), admitted);
  }

  /** Returns whether the replica takes part in a group. */
  public boolean isOpen() {
    RaftServer.Division open = division;
    return open != null && open.getInfo().isAlive();
  }

  /** Returns whether {@link #info} would return something. Does not read the log. */
  public boolean hasOpenLog() {
    RaftServer.Division open = division;
    return open != null && open.getInfo().isAlive() && open.getRaftLog().isOpened();
  }

  /** Returns whether this node leads, as far as it knows. */
  public boolean leads() {
    RaftServer.Division open = division;
    return open != null && open.getInfo().isLeader();
  }

  /** Appends the batch if this node leads. The log stores the encoded form. */
  public CompletableFuture<Submitted> submit(CommandBatch batch, ByteBuffer encoded) {
    RaftServer.Division open = division;
    return open == null || !open.getInfo().isLeader()
        ? CompletableFuture.completedFuture(new Submitted.NotLeader())
        : proposer.submit(
            open, new Proposal(batch, cipher.encrypt(encoded)), callIds.incrementAndGet());
  }

  /**
   * Returns what the replica knows now; null if it takes part in no group.
   *
   * @param logIsBusy whether the log waits for its disk. The last entry is then the one that was
   *     known before, since the log may be locked for as long as the disk takes
   */
  public @Nullable ReplicaInfo info(boolean logIsBusy) {
    RaftServer.Division open = division;
    if (open == null || !open.getInfo().isAlive()) {
      return null;
    }
    while (true) {
      TermState state = TermState.of(open);
      ReplicaInfo info = info(open, state, logIsBusy);
      if (state.term() == open.getInfo().getCurrentTerm()) {
        return info; // else the log and the members may be those of a later leader
      }
    }
  }

  private @Nullable ReplicaInfo info(RaftServer.Division open, TermState state, boolean logIsBusy) {
    RaftLog log = open.getRaftLog();
    long commitIndex = log.getLastCommittedIndex(); // first, so that it covers no replaced entry
    TermIndex last;
    try {
      last = logIsBusy ? lastEntry : log.getLastEntryTermIndex();
    } catch (IllegalStateException closed) {
      return null; // a leader closes its log when a write fails
    }
    if (!logIsBusy) {
      lastEntry = last;
    }
    if (last == null) {
      SnapshotInfo snapshot = open.getStateMachine().getLatestSnapshot();
      last = snapshot == null ? TermIndex.INITIAL_VALUE : snapshot.getTermIndex();
    }
    return new ReplicaInfo(
        state.leads(),
        state.isReady(),
        role(state),
        Objects.toString(state.leaderId(), null),
        state.term(),
        commitIndex,
        last.getIndex(),
        last.getTerm(),
        log.getStartIndex(),
        members(open.getRaftConf()));
  }

  private static String role(TermState state) {
    return switch (state.role()) {
      case LEADER -> Leadership.LEADER;
      case CANDIDATE -> Leadership.CANDIDATE;
      default -> Leadership.FOLLOWER;
    };
  }

  /** Returns the converted members, which are cached: each read and write asks for them. */
  @SuppressWarnings("ReferenceEquality") // Ratis creates an object for each change
  private Members members(RaftConfiguration configuration) {
    CachedMembers known = cachedMembers;
    if (known == null || known.configuration() != configuration) {
      known = new CachedMembers(configuration, Members.of(configuration));
      cachedMembers = known;
    }
    return known.members();
  }

  /** Returns how long ago this follower heard from its leader, in milliseconds; 0 on a leader. */
  public long contactMillis() {
    RaftServer.Division open = division;
    return open == null ? 0 : Elections.contactMillis(open);
  }

  /** Returns the last entry that each follower is known to have; empty if not the leader. */
  public Map<String, Long> followerIndexes() {
    RaftServer.Division open = division;
    return open == null ? Map.of() : Followers.matchIndexes(open);
  }

  /** Returns the followers that wait for this leader's disk; empty if not the leader. */
  public List<String> followersAhead() {
    RaftServer.Division open = division;
    return open == null ? List.of() : Followers.aheadOfLeader(open);
  }

  /**
   * Makes this leader find out again how much of its log a follower has, after the follower has
   * lost the end of its own log.
   *
   * @param last the last entry that the follower's log has now
   */
  public void forgetMatch(String follower, long last) {
    RaftServer.Division open = division;
    if (open != null) {
      LOG.warn(
          "{} has lost the end of its log, which now ends with entry {}; sending it the"
              + " rest again",
          follower,
          last);
      Followers.forgetMatch(open, follower, last);
    }
  }

  /** Sets the addresses to which Raft's messages go in place of those in the log. */
  public void redirect(Map<String, String> moved) {
    ((RaftTransport) server.getServerRpc()).redirect(moved);
  }

  /** Returns the leader that this replica knows, or null. Does not wait for the disk. */
  public @Nullable String leaderId() {
    RaftServer.Division open = division;
    return open == null ? null : Objects.toString(open.getInfo().getLeaderId(), null);
  }

  /** Returns the members that this replica knows. Does not wait for the disk. */
  public Members members() {
    RaftServer.Division open = division;
    return open == null ? Members.NONE : members(open.getRaftConf());
  }

  /**
   * Stops following the leader of the term until it is heard again. Returns whether this node
   * followed it. May wait for the disk.
   */
  public boolean forgetLeader(String leader, long term) {
    RaftServer.Division open = division;
    return open != null && Elections.forgetLeader(open, leader, term);
  }

  /**
   * Stands for election, unless a leader is known or there was a vote within the quiet time. May
   * wait for the disk.
   */
  public void campaign(Duration quiet) {
    RaftServer.Division open = division;
    if (open != null && !electionsPaused) {
      Elections.campaign(open, quiet.toMillis());
    }
  }

  /** Works as {@link Elections#resign}. */
  public void resign() {
    RaftServer.Division open = division;
    if (open != null) {
      Elections.resign(open);
    }
  }

  /** Returns the term of this replica, which votes in no earlier one; -1 without a group. */
  public long term() {
    RaftServer.Division open = division;
    return open == null || !open.getInfo().isAlive() ? -1 : open.getInfo().getCurrentTerm();
  }

  /**
   * Returns the term with which this node confirms a leader for reads, or -1. A node that was put
   * back to an earlier state may have voted in a later term, so its term proves nothing.
   */
  public long confirmingTerm() {
    long least = limit.required().term(); // no term reaches that of an unknown end
    long term = term();
    return term < least ? -1 : term;
  }

  /**
   * Tells a follower the commit index at once, if this node leads. Since {@code log.metadata} is
   * off, the follower would else learn it with the next entry, or with the next heartbeat: within a
   * second. The message may get lost, so a follower that waits asks again.
   */
  public void announceCommit(String follower) {
    RaftServer.Division open = division;
    if (open != null && open.getInfo().isLeader()) {
      Followers.sendHeartbeat(open, follower);
    }
  }

  /** Sends now the heartbeats that are due within this time, to followers that lack no entry. */
  public void sendHeartbeats(Duration dueWithin) {
    RaftServer.Division open = division;
    if (open != null && open.getInfo().isLeader()) {
      Followers.sendHeartbeats(open, dueWithin.toMillis());
    }
  }

  /**
   * Lets Ratis apply the entries that this node knew to be committed before its start, and returns
   * the last of them. May wait for the disk.
   */
  public long restoreCommitIndex() {
    RaftServer.Division open = division;
    return open == null
        ? RaftLog.INVALID_LOG_INDEX
        : stateMachine.commits().restoreCommitIndex(open);
  }

  /** Frees the cached entries of a shard that has used none since the last call. */
  public void emptyIdleCache() {
    stateMachine.emptyIdleCache();
  }

  /** Ends the log's open segment, which no purge can remove. May wait for the disk. */
  public void closeSegment() {
    RaftServer.Division open = division;
    if (open != null) {
      Segments.closeOpen(open);
    }
  }

  /**
   * Drops entries that no snapshot of this node needs. Returns how many were dropped.
   *
   * @param kept the number of the newest entries that stay, so that a follower needs no snapshot
   */
  public CompletableFuture<Long> purge(long upTo, int kept) {
    RaftServer.Division open = division;
    if (open == null || upTo < 0) {
      return CompletableFuture.completedFuture(0L);
    }
    var log = open.getRaftLog();
    long first = log.getStartIndex();
    return log.purge(Math.min(upTo, log.getNextIndex() - 1 - kept))
        .handle(
            (purged, error) -> {
              if (error != null) {
                LOG.warn("old segments of the log could not be removed", error);
              }
              return log.getStartIndex() - first;
            });
  }

  /** Changes the members, if this node leads and the members are still {@code from}. */
  public CompletableFuture<AdminResult> change(Members from, Members to) {
    RaftServer.Division open = division;
    return open == null
        ? CompletableFuture.completedFuture(new AdminResult.NotLeader())
        : administration
            .change(open, from, to)
            .whenComplete((_, _) -> Configurations.endStaging(open));
  }

  /** Works as {@link Administration#transfer}. */
  public CompletableFuture<AdminResult> transfer(String nodeId, Duration timeout) {
    RaftServer.Division open = division;
    return open == null
        ? CompletableFuture.completedFuture(new AdminResult.NotLeader())
        : administration.transfer(open, nodeId, timeout);
  }

  /**
   * Waits until the outcome of the batches proposed here is known, or until the timeout. A node
   * that has transferred the leadership learns it from the next leader. Blocks.
   */
  public void awaitOutcomes(Duration timeout) {
    try {
      var _ = proposals.allCompleted().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("the outcomes of some writes under way are unknown", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Closes the replica. Blocks until the log is closed. */
  @Override
  public void close() throws IOException {
    network.groups().close(server);
    RaftServer.Division open = division;
    try {
      if (open != null) {
        ServerShutdown.closeReplica(open);
      }
    } finally {
      proposals.abandon("the node stopped while the write was under way");
      ServerShutdown.await(server, open);
    }
  }
}
