package io.raftkv.bootstrap.node;

import io.raftkv.adapters.raft.network.EtcdProbe;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.options.PeerTls;
import io.raftkv.adapters.raft.options.RaftMemory;
import io.raftkv.adapters.raft.swap.EtcdSwap;
import io.raftkv.adapters.raft.swap.SwapFolder;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.HeapBudget.Buffer;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.PeerLinks;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.bootstrap.config.TransitionSettings;
import io.raftkv.bootstrap.tls.CallerAddresses;
import io.raftkv.bootstrap.tls.MemberCertificates;
import io.raftkv.bootstrap.tls.NodeCertificates;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.bootstrap.tls.TokenTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings of a node's peer port, for the node and for the swap from etcd before its start. */
public record PeerOptions(Configuration configuration, NodeCertificates tls, HeapBudget heap) {

  /** Takes part in a swap, as {@link EtcdSwap#run} does. */
  public static void swap(Configuration configuration, SwapFolder folder) throws IOException {
    HeapBudget heap = HeapBudget.ofThisProcess(configuration);
    PeerOptions peers =
        new PeerOptions(
            configuration, NodeCertificates.of(configuration, InstantSource.system()), heap);
    List<String> hosts =
        folder.voters().stream().map(one -> MemberSecurity.hostOf(one.address())).toList();
    CallerAddresses callers =
        new CallerAddresses(
            () -> MemberSecurity.checksAddressesAtFirst(configuration), () -> hosts);
    StaleSocket.removeOfPeers(configuration);
    EtcdSwap.run(
        peers.network(callers, MemberCertificates.ANY, List::of, () -> heap.limit(Buffer.ENTRIES)),
        peers.probe(),
        folder);
  }

  /**
   * Returns the settings of the network.
   *
   * @param security supplies the names of the security settings in force
   * @param entryBytes supplies the limit for unapplied entries
   */
  NetworkOptions network(
      CallerAddresses callers,
      MemberCertificates members,
      Supplier<List<String>> security,
      LongSupplier entryBytes) {
    return new NetworkOptions(
        configuration.value(Settings.NODE_ID),
        NodeVersion.current(),
        configuration.value(Settings.RAFT_ADDR).toString(),
        MemberSettings.listenAddresses(configuration).stream()
            .map(at -> InetSocketAddress.createUnresolved(at.host(), at.port()))
            .toList(),
        peerTls(callers, members),
        security,
        new RaftMemory(
            entryBytes,
            heap.limit(Buffer.CACHED_ENTRIES),
            heap.limit(Buffer.LOG_INDEXES),
            heap.limit(Buffer.UNSENT),
            (int) heap.limit(Buffer.TRANSFERS)));
  }

  /** Returns the TLS of the links; null if they are plain. */
  private @Nullable PeerTls peerTls(CallerAddresses callers, MemberCertificates members) {
    List<String> tokens = configuration.value(Settings.CLUSTER_TOKEN);
    boolean allowsPlain = TransitionSettings.allowsPlainPeers(configuration);
    if (PeerLinks.of(configuration) == PeerLinks.TOKEN) {
      return new TokenTls(tokens).alone(allowsPlain, source());
    }
    NodeTls own = tls.peers().orElse(null);
    if (own == null) {
      return null;
    }
    PeerTls certificates =
        new PeerTls(own.peerKeys(), own.peerTrust(callers, members), false, allowsPlain, source());
    // Once certificates are required, the token must not get a node past a list of revocations.
    return allowsPlain && !tokens.isEmpty()
        ? new TokenTls(tokens).beside(certificates)
        : certificates;
  }

  /**
   * Returns the probe that finds running etcds. It trusts all certificates, because an etcd with a
   * wrong one runs, too.
   */
  EtcdProbe probe() {
    return new EtcdProbe(
        tls.peers().map(NodeTls::trustAllContext).orElse(null),
        tls.peers().isPresent() ? source() : null,
        Duration.ofSeconds(2));
  }

  private @Nullable InetAddress source() {
    HostPort address = configuration.value(Settings.RAFT_ADDR);
    return configuration.value(TlsSettings.PEER_BIND_SOURCE) && address.isLiteral()
        ? new InetSocketAddress(address.host(), 0).getAddress()
        : null;
  }
}
