package io.raftkv.bootstrap.etcd;

import io.raftkv.adapters.raft.network.EtcdProbe;
import io.raftkv.adapters.raft.network.EtcdProbe.Answer;
import io.raftkv.adapters.storage.directory.ConversionMark;
import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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

  private EtcdPeerWait() {}

  /** Blocks until the node may go on. Returns false if the node is stopped first. */
  public static boolean await(
      Configuration configuration,
      ConversionMark converted,
      Supplier<EtcdProbe> probes,
      BooleanSupplier isStopping) {
    EtcdPeers peers = converted.peers();
    if (peers.all().isEmpty()) {
      return true;
    }
    var members =
        converted.members().isEmpty()
            ? configuration.value(Settings.INITIAL_CLUSTER)
            : converted.members();
    boolean isAlone = !configuration.value(Settings.RAFT_ENABLED) || members.size() <= 1;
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

  /**
   * Returns why the node must wait. A silent peer stops only a node that is alone. Any other node
   * needs a majority of converted voters, which leaves etcd without one.
   */
  static List<String> reasons(EtcdPeers peers, boolean isAlone, Function<String, Answer> ask) {
    List<String> reasons = new ArrayList<>();
    for (String address : peers.all()) {
      Answer answer = ask.apply(address);
      if (answer == Answer.YES) {
        reasons.add(EtcdProbe.stillRunsAt(address));
      } else if (answer == Answer.UNKNOWN && isAlone && peers.members().contains(address)) {
        reasons.add(
            EtcdProbe.describe(address)
                + " does not answer, and may still run etcd; check the network and the peer TLS. If it is"
                + " gone for good, start bin/etcd once with --force-new-cluster, or run raftkv"
                + " convert again with only this node in --initial-cluster");
      }
    }
    return reasons;
  }
}
