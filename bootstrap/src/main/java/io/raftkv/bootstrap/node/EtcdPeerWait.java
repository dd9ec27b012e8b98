package io.raftkv.bootstrap.node;

import io.raftkv.adapters.raft.network.EtcdProbe;
import io.raftkv.adapters.raft.network.EtcdProbe.Answer;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.application.syntax.PeerSocket;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The wait of a converted node for the end of its etcd cluster, at each start until it has served.
 */
public final class EtcdPeerWait {
  private static final Logger LOG = LogManager.getLogger(EtcdPeerWait.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int ROUNDS_PER_WARNING = 20;

  private final Configuration configuration;
  private final Conversion conversion;

  public EtcdPeerWait(Configuration configuration) {
    this.configuration = configuration;
    this.conversion = new Conversion(configuration.value(Settings.DATA_DIR));
  }

  /** Blocks until the node may go on. Returns false if the node is stopped first. */
  boolean await(Supplier<EtcdProbe> probes, BooleanSupplier isStopping) throws IOException {
    EtcdPeers peers = conversion.etcdPeers();
    if (peers.all().isEmpty()) {
      return true;
    }
    boolean isAlone = isAlone();
    EtcdProbe probe = probes.get();
    List<String> last = List.of();
    for (long round = 0; !isStopping.getAsBoolean(); round++) {
      List<String> reasons =
          reasons(peers, isAlone, address -> probe.ask(address, peers.clusterId()));
      if (reasons.isEmpty()) {
        return !isStopping.getAsBoolean();
      }
      if (!reasons.equals(last) || round % ROUNDS_PER_WARNING == 0) {
        reasons.forEach(
            reason -> LOG.warn("this member was converted from etcd, and waits: {}", reason));
      }
      last = reasons;
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    return false;
  }

  /** Returns whether the node may serve without the vote of another converted member. */
  private boolean isAlone() throws IOException {
    int converted = conversion.initialMembers().size();
    return !configuration.value(Settings.RAFT_ENABLED)
        || (converted > 0 ? converted : configuration.value(Settings.INITIAL_CLUSTER).size()) <= 1;
  }

  /**
   * Returns why the node must wait. A silent peer stops only a node that is alone. Any other node
   * needs a majority of converted voters, which leaves etcd without one.
   */
  static List<String> reasons(EtcdPeers peers, boolean isAlone, Function<String, Answer> ask) {
    List<String> reasons = new ArrayList<>();
    for (String address : peers.all()) {
      String peer =
          "the peer at " + Objects.requireNonNullElse(PeerSocket.pathOf(address), address);
      Answer answer = ask.apply(address);
      if (answer == Answer.YES) {
        reasons.add(peer + " still runs etcd; stop it, or swap its program");
      } else if (answer == Answer.UNKNOWN && isAlone && peers.members().contains(address)) {
        reasons.add(
            peer
                + " does not answer, and may still run etcd; check the network and the peer TLS. If it is"
                + " gone for good, start bin/etcd once with --force-new-cluster, or run raftkv"
                + " convert again with only this node in --initial-cluster");
      }
    }
    return reasons;
  }

  /**
   * Frees later starts from the wait, so that a stray etcd cannot stop a cluster that has served.
   *
   * @param awaitReady blocks until the node serves, and returns false if it never will
   */
  public void endOnceReady(BooleanSupplier awaitReady) {
    try {
      if (!conversion.etcdPeers().all().isEmpty() && awaitReady.getAsBoolean()) {
        conversion.forgetEtcdPeers();
      }
    } catch (IOException e) { // a node with a full disk must still serve
      LOG.warn("the next start will ask again whether the peers run etcd", e);
    }
  }
}
