package org.apache.ratis.server.impl;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.util.AtomicFileOutputStream;

/**
 * Corrects what Ratis does when the members change, above all for listeners, which are our
 * learners. This class is in Ratis's package because only that package can access a replica's
 * state.
 */
public final class Configurations {
  /** The file beside the log with the last change of members that the node has applied. */
  public static final String FILE = "raft-meta.conf";

  private Configurations() {}

  /**
   * Gives a restarted listener the role of a follower. In its own role it would refuse all votes,
   * although a candidate asks only after a promotion, of which the listener may not have heard.
   */
  public static void actAsFollower(RaftServer.Division division) {
    RaftServerImpl server = (RaftServerImpl) division;
    synchronized (server) {
      if (server.getInfo().isListener()) {
        server.getRole().transitionRole(RaftPeerRole.FOLLOWER);
      }
    }
  }

  /**
   * Changes the members, if they are still those of this entry. Ratis compares only their names, so
   * it would undo a change of addresses or registrations.
   */
  public static CompletableFuture<RaftClientReply> replace(
      RaftServer.Division division, long index, SetConfigurationRequest request) {
    RaftServerImpl server = (RaftServerImpl) division;
    return server.executeSubmitServerRequestAsync(
        () -> {
          synchronized (server) {
            if (server.getInfo().isLeader() && server.getRaftConf().getLogEntryIndex() != index) {
              throw new IOException("the members or the leader have changed meanwhile; retry");
            }
            return server.setConfigurationAsync(request);
          }
        });
  }

  private static boolean isListener(RaftServerImpl server, RaftPeerId member) {
    return server.getRaftConf().containsInConf(member, RaftPeerRole.LISTENER);
  }

  /**
   * Makes the leader treat its listeners as caught up. Ratis does that only for new voters, so each
   * later change would wait for a listener.
   */
  public static void endStaging(RaftServer.Division division) {
    RaftServerImpl server = (RaftServerImpl) division;
    synchronized (server) {
      server.getRole().getLeaderState().stream()
          .flatMap(LeaderStateImpl::getLogAppenders)
          .filter(appender -> isListener(server, appender.getFollowerId()))
          .forEach(appender -> ((FollowerInfoImpl) appender.getFollower()).catchUp());
    }
  }

  /**
   * Makes the winner of an election the leader, also in the middle of a change. Ratis would create
   * two appenders for a promoted listener, and keep that of a removed member for good. The caller
   * holds the replica's lock.
   */
  static void changeToLeader(RaftServerImpl server) {
    RaftConfigurationImpl joint = server.getRaftConf();
    if (!joint.getPreviousPeers(RaftPeerRole.LISTENER).isEmpty()) {
      server.getState().truncate(joint.getLogEntryIndex()); // only the configuration in memory
      server
          .getState()
          .setRaftConf(
              RaftConfigurationImpl.newBuilder()
                  .setConf(joint.getConf())
                  .setOldConf(joint.getPreviousPeers(), List.of())
                  .setLogEntryIndex(joint.getLogEntryIndex())
                  .build());
    }
    server.changeToLeader(); // its first entry names only the new members
    server.getRole().getLeaderStateNonNull().updateSenders(server.getRaftConf());
  }

  /**
   * Takes the members from the entries that are new. For a resent entry, Ratis would forget all
   * later lists, although the log keeps them.
   */
  static void updateConfiguration(
      ServerState state, List<LogEntryProto> entries, RaftServerImpl server) throws IOException {
    int known = 0;
    while (known < entries.size()
        && state.getLog().contains(TermIndex.valueOf(entries.get(known)))) {
      known++;
    }
    state.updateConfiguration(entries.subList(known, entries.size()));
  }

  /**
   * Stores an applied change of members, and reports an error as a failure of the log, so that the
   * replica is opened again. A notice of a snapshot stores members too, on another thread and
   * through the same temporary file.
   */
  static void writeRaftConfiguration(
      RaftStorageImpl storage, LogEntryProto entry, ServerState state) {
    File log = ((RaftStorage) storage).getStorageDir().getCurrentDir();
    try {
      synchronized (storage) {
        try (var file = new AtomicFileOutputStream(new File(log, FILE))) {
          file.write(entry.toByteArray());
        }
      }
    } catch (IOException e) {
      state.server.getStateMachine().event().notifyLogFailed(e, entry);
    }
  }

  /**
   * Stores nothing, since each start gets the first members from the node's identity. With a file
   * that outlasts them, a replica that has lost its list would take them for the present members.
   */
  static void writeBootstrapConfiguration(
      RaftStorageImpl storage, RaftConfiguration first, ServerState state) {}

  /**
   * Does nothing, since the lists of the replaced entries are gone already. Ratis would drop those
   * of the new entries.
   */
  static void truncate(ServerState state, long index) {}
}
