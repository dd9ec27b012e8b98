package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.offline.IoErrors;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.api.auth.AccessControl;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.ListenUrl;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.PeerLinks;
import io.raftkv.bootstrap.config.SecuritySettings;
import io.raftkv.bootstrap.config.Setting;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.StoreBudget;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.bootstrap.config.TransitionSettings;
import io.raftkv.domain.hash.AppliedState;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The line in the log that says that the node has started, and how. */
final class StartupLog {
  private static final Logger LOG = LogManager.getLogger(Node.class);

  private final Configuration configuration;
  private final AccessControl access;
  private final LocalOnly localOnly;
  private final Endpoints endpoints;
  private final Group group;
  private final NodeState status;
  private final StoreBudget budget;

  @Inject
  StartupLog(
      Configuration configuration,
      AccessControl access,
      LocalOnly localOnly,
      Endpoints endpoints,
      Group group,
      NodeState status,
      NodeValues values) {
    this.configuration = configuration;
    this.access = access;
    this.localOnly = localOnly;
    this.endpoints = endpoints;
    this.group = group;
    this.status = status;
    this.budget = values.budget();
  }

  /** Logs the line of a node that began to start this many milliseconds ago. */
  void log(LogStart.Ready ready, long millis) {
    AppliedState view = group.stateMachine().view();
    LOG.info(
        "RaftKV {} {} in {} ms: mode={} {} data={} keys={} revision={}"
            + " snapshot={} replayed={} values={} quota={}MiB insecure=[{}]",
        NodeVersion.withCommit(),
        group.readGate().hasCaughtUp() ? "ready" : "listening to peers",
        millis,
        mode(),
        endpoints.addresses(),
        IoErrors.absolute(configuration.value(Settings.DATA_DIR)),
        view.keys(),
        view.revision(),
        ready.snapshotIndex(),
        ready.replayed(),
        budget.isOnDisk() ? "disk" : "heap",
        budget.quotaBytes() >> 20,
        String.join(", ", insecure()));
    if (configuration.value(MemberSettings.AWAIT_ADMISSION)
        && group.replication().cluster().id() == null) {
      LOG.info(
          "this node has no data, and waits until it is added to a cluster; if it is listed as a"
              + " started member there, remove it first");
    }

    if (TransitionSettings.allowsPlain(configuration)) {
      LOG.warn(
          "tls.allow_plain is set: all ports also accept plain connections, even from nodes without"
              + " a certificate; remove it once raftkv_plain_connections stays 0 on all nodes");
    } else if (TransitionSettings.allowsPlainPeers(configuration) && !configuration.isOfEtcd()) {
      LOG.warn(
          "tls.peer_allow_plain is set: whoever reaches the peers' port can act as a node; remove it"
              + " once raftkv_plain_connections stays 0 on all nodes");
    }
    if (TransitionSettings.allowsAnonymous(configuration)) {
      LOG.warn(
          "auth.allow_anonymous is set: requests without credentials may read and change every"
              + " key; remove it once all clients send credentials");
    }
    if (!access.isEnabled()) {
      logWhoIsServed();
    }
    // Log collectors have no use for the line, but people who read text do.
    if (configuration.value(Settings.LOG_FORMAT).equals("text")
        && configuration.value(Settings.ENABLE_HTTP)
        && configuration.value(Settings.UI_ENABLED)) {
      LOG.info(
          "The web console is at {}://{}/ui",
          configuration.value(Settings.TLS_ENABLED) ? "https" : "http",
          status.address());
    }
  }

  /** Tells whom a node without access control serves. */
  private void logWhoIsServed() {
    if (!localOnly.refusesOtherMachines()) {
      for (Setting<HostPort> address : forgottenAddresses(configuration)) {
        LOG.warn(
            "{} is not set, so that port serves all keys on all interfaces, unlike the others; set it",
            address.name());
      }
    } else if (!SecuritySettings.protectedAddresses(configuration).isEmpty()) {
      LOG.info(
          "without access control, this node serves only its own machine; auth.enabled=true"
              + " switches access control on, and auth.enabled=false serves everybody");
    }
  }

  /** Returns the ports that have all interfaces by default, while another one has a single host. */
  static List<Setting<HostPort>> forgottenAddresses(Configuration configuration) {
    List<Setting<HostPort>> served = new ArrayList<>();
    if (configuration.value(Settings.ENABLE_HTTP)) {
      served.add(Settings.HTTP_ADDR);
    }
    if (configuration.value(Settings.ENABLE_GRPC)) {
      served.add(Settings.GRPC_ADDR);
    }
    boolean isNarrowed =
        Stream.concat(
                served.stream().map(configuration::value),
                EtcdSettings.clientUrls(configuration).stream().map(ListenUrl::address))
            .anyMatch(address -> !address.isEveryInterface());
    return served.stream().filter(address -> isNarrowed && !configuration.isSet(address)).toList();
  }

  private List<String> insecure() {
    List<String> insecure = new ArrayList<>();
    if (!access.isEnabled()) {
      // Clients need a certificate, but every valid one gives all rights.
      insecure.add(
          configuration.value(Settings.TLS_CLIENTS) ? "no access control" : "no authentication");
    }
    if (!configuration.value(Settings.TLS_ENABLED)) {
      insecure.add("no TLS");
    } else if (TransitionSettings.allowsPlain(configuration)) {
      insecure.add("TLS is optional");
    } else if (!EtcdSettings.clientUrls(configuration).stream().allMatch(ListenUrl::hasTls)) {
      insecure.add("TLS is optional for clients of etcd");
    }
    if (configuration.value(Settings.RAFT_ENABLED)
        && PeerLinks.of(configuration) == PeerLinks.PLAIN
        && (configuration.value(Settings.TLS_ENABLED)
            || PeerLinks.exposedAddress(configuration).isPresent())) {
      insecure.add("no TLS between nodes");
    }
    if (configuration.value(TlsSettings.PEER_ALLOW_PLAIN)) {
      insecure.add("TLS is optional between nodes");
    }
    if (configuration.value(TlsSettings.PEER_SELF_SIGNED)
        || TlsSettings.trustsSystemCas(configuration)) {
      insecure.add("nodes are not verified");
    }
    if (!configuration.value(Settings.SYNC_ON_WRITE)) {
      insecure.add("writes are not synced");
    }
    return insecure;
  }

  private String mode() {
    return configuration.value(Settings.RAFT_ENABLED)
        ? "cluster node="
            + configuration.value(Settings.NODE_ID)
            + " raft="
            + configuration.value(Settings.RAFT_ADDR)
        : "standalone";
  }
}
