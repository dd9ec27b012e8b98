package io.raftkv.bootstrap.wiring;

import dagger.Module;
import dagger.Provides;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions.Protocols;
import io.raftkv.adapters.grpc.server.GrpcOptions;
import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.adapters.raft.network.PeerDebugTransport;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.cipher.EncryptedDownloads;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.ClusterLoad;
import io.raftkv.application.admission.ClusterTokens;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.admission.SlowRequests;
import io.raftkv.application.admission.StandbyFeed;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.DebugArchives;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.budget.ResponseBudget;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.port.Environment;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.ConnectionBudget;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.ListenUrl;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.SecuritySettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.StandbySettings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.bootstrap.config.TransitionSettings;
import io.raftkv.bootstrap.core.NodeOptions;
import io.raftkv.bootstrap.debug.ClusterArchives;
import io.raftkv.bootstrap.debug.NodeReport;
import io.raftkv.bootstrap.debug.StatusFile;
import io.raftkv.bootstrap.limits.ConnectionMonitor;
import io.raftkv.bootstrap.metrics.ResponseMeters;
import io.raftkv.bootstrap.node.AdvertisedHosts;
import io.raftkv.bootstrap.node.NodeState;
import io.raftkv.bootstrap.node.NodeValues;
import io.raftkv.bootstrap.node.Peers;
import io.raftkv.bootstrap.node.SecurityGuard;
import io.raftkv.bootstrap.tls.NodeTls;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The wiring of the APIs: HTTP, gRPC and etcd's. */
@Module
interface EndpointModule {
  /** The time after which a request is logged as slow. Only transfers of all data take longer. */
  Duration SLOW = Duration.ofSeconds(1);

  @Provides
  @Singleton
  static UseCases useCases(
      AdmissionControl admission,
      SlowRequests slow,
      ClusterLoad load,
      Sessions sessions,
      Accounts accounts,
      Roles roles,
      Snapshots snapshots,
      DataKeys keys,
      NodeValues values,
      Backups backups,
      DebugArchives debugArchives,
      NodeState node,
      Cluster cluster,
      Shards shards,
      Standby standby,
      StandbyFeed standbyFeed,
      ResponseBudget responseBudget,
      HeapBudget heap,
      InstantSource clock,
      Environment environment) {
    responseBudget.borrowFrom(() -> node.statistics().heap().unusedBytes());
    return new UseCases(
        admission,
        sessions,
        accounts,
        roles,
        snapshots,
        new EncryptedDownloads(keys),
        values,
        backups,
        debugArchives,
        node,
        cluster,
        shards,
        new Deadlines(clock),
        slow,
        load,
        responseBudget,
        new ByteBudget(heap.requestBytes(), heap.proxyBytes(), environment.scheduler()),
        standby,
        standbyFeed);
  }

  @Provides
  @Singleton
  static ResponseBudget responseBudget(
      HeapBudget heap, MeterRegistry registry, Environment environment) {
    ResponseBudget budget = new ResponseBudget(heap.responses(), environment.scheduler());
    ResponseMeters.bind(registry, budget);
    return budget;
  }

  @Provides
  @Singleton
  static SlowRequests slowRequests() {
    return new SlowRequests(SLOW, System::nanoTime);
  }

  @Provides
  static ClusterLoad clusterLoad(
      LoadAccount account,
      SlowRequests slow,
      NodeOptions options,
      ClusterState cluster,
      ShardTransport peers) {
    return new ClusterLoad(options.host().nodeId(), account, slow, cluster::members, peers);
  }

  @Provides
  @Singleton
  static DebugArchives debugArchives(
      Configuration configuration,
      NodeState node,
      Cluster cluster,
      Shards shards,
      PrometheusMeterRegistry prometheus,
      Peers network) {
    NodeReport own =
        new NodeReport(configuration, new StatusFile(node, cluster, shards), prometheus);
    PeerDebugTransport peers = network.debugTransport();
    if (peers != null) {
      peers.serve(own::collect);
    }
    return new ClusterArchives(configuration.value(Settings.NODE_ID), cluster, own, peers);
  }

  @Provides
  @Singleton
  static ConnectionBudget connectionBudget(Configuration configuration) {
    return ConnectionBudget.here(configuration);
  }

  @Provides
  @Singleton
  static ConnectionMonitor connectionMonitor(MeterRegistry registry, Configuration configuration) {
    return new ConnectionMonitor(
        registry,
        port ->
            port.equals("peer")
                ? TransitionSettings.allowsPlainPeers(configuration)
                : TransitionSettings.allowsPlain(configuration),
        System::nanoTime);
  }

  /** Provides what turns a configured address for clients into the one to listen on. */
  @Provides
  static UnaryOperator<HostPort> narrow(SecurityGuard security) {
    return security::narrow;
  }

  @Provides
  static EdgeOptions edge(Configuration configuration) {
    return new EdgeOptions(
        configuration.value(Settings.TRUSTED_PROXIES),
        configuration.value(Settings.CORS_ORIGINS),
        configuration.value(Settings.STRICT_TRANSPORT),
        configuration.value(Settings.UI_ENABLED));
  }

  /** Provides the options of HTTP; empty if HTTP is disabled. */
  @Provides
  static Optional<HttpOptions> httpOptions(
      Configuration configuration,
      ConnectionBudget connections,
      EdgeOptions edge,
      UnaryOperator<HostPort> narrow,
      Optional<NodeTls> tls) {
    if (!configuration.value(Settings.ENABLE_HTTP)) {
      return Optional.empty();
    }
    HostPort address = narrow.apply(configuration.value(Settings.HTTP_ADDR));
    int maxRequestBytes = Math.toIntExact(configuration.value(Settings.MAX_REQUEST_SIZE));
    return Optional.of(
        new HttpOptions(
            address.host(),
            address.port(),
            maxRequestBytes,
            Math.toIntExact(configuration.value(Settings.MAX_KEY_SIZE)),
            connections.http(),
            configuration.value(Settings.READ_TIMEOUT),
            configuration.value(Settings.WRITE_TIMEOUT),
            NodeVersion.current(),
            configuration.value(Settings.METRICS_ENABLED),
            metricsAuth(configuration),
            new ClusterTokens(configuration.value(Settings.CLUSTER_TOKEN)),
            new ClusterTokens(configuration.value(StandbySettings.TOKEN)),
            edge,
            serverTls(configuration, tls),
            EtcdSettings.isEnabled(configuration)
                ? Math.toIntExact(configuration.value(EtcdSettings.MAX_REQUEST_BYTES))
                : 0));
  }

  /** Provides the options of gRPC; empty if gRPC is disabled. */
  @Provides
  static Optional<GrpcOptions> grpcOptions(
      Configuration configuration,
      ConnectionBudget connections,
      UnaryOperator<HostPort> narrow,
      Optional<NodeTls> tls) {
    if (!configuration.value(Settings.ENABLE_GRPC)) {
      return Optional.empty();
    }
    HostPort address = narrow.apply(configuration.value(Settings.GRPC_ADDR));
    return Optional.of(
        new GrpcOptions(
            address.host(),
            address.port(),
            Math.toIntExact(configuration.value(Settings.MAX_REQUEST_SIZE)),
            Math.toIntExact(configuration.value(Settings.MAX_KEY_SIZE)),
            connections.grpc(),
            serverTls(configuration, tls)));
  }

  /** Provides the options of the API for clients of etcd; empty if it is disabled. */
  @Provides
  static Optional<EtcdOptions> etcdOptions(
      Configuration configuration,
      ConnectionBudget connections,
      UnaryOperator<HostPort> narrow,
      Optional<NodeTls> tls) {
    if (!EtcdSettings.isEnabled(configuration)) {
      return Optional.empty();
    }
    ServerTls serverTls = serverTls(configuration, tls);
    List<ListenUrl> http = configuration.value(EtcdSettings.HTTP_URLS);
    List<EtcdOptions.Port> ports =
        new ArrayList<>(
            http.isEmpty()
                ? etcdPorts(
                    EtcdSettings.clientUrls(configuration), narrow, serverTls, Protocols.ALL)
                : etcdPorts(
                    configuration.value(EtcdSettings.LISTEN_URLS),
                    narrow,
                    serverTls,
                    Protocols.GRPC));
    ports.addAll(etcdPorts(http, narrow, serverTls, Protocols.HTTP));
    return Optional.of(
        new EtcdOptions(
            ports,
            etcdPorts(
                configuration.value(EtcdSettings.METRICS_URLS), narrow, serverTls, Protocols.HTTP),
            connections.grpc(),
            Math.toIntExact(configuration.value(EtcdSettings.MAX_REQUEST_BYTES)),
            configuration.value(Settings.METRICS_ENABLED)
                ? metricsAuth(configuration)
                : MetricsAuth.ALWAYS,
            new EtcdOptions.Behavior(
                Math.toIntExact(configuration.value(EtcdSettings.MAX_TXN_OPS)),
                Math.toIntExact(configuration.value(EtcdSettings.MAX_LEARNERS)),
                configuration.value(EtcdSettings.STRICT_RECONFIG),
                configuration.value(EtcdSettings.PROGRESS_INTERVAL),
                configuration.value(EtcdSettings.CERTIFICATE_LOGINS),
                configuration.value(EtcdSettings.RENEW_TOKENS),
                configuration.isOfEtcd()),
            new EtcdOptions.Grpc(
                Math.toIntExact(configuration.value(EtcdSettings.MAX_STREAMS)),
                configuration.value(EtcdSettings.KEEPALIVE_MIN_TIME),
                configuration.value(EtcdSettings.KEEPALIVE_INTERVAL),
                configuration.value(EtcdSettings.KEEPALIVE_TIMEOUT)),
            new EtcdOptions.Http(
                configuration.value(EtcdSettings.GATEWAY),
                configuration.value(EtcdSettings.CORS_ORIGINS),
                configuration.value(EtcdSettings.ALLOWED_HOSTS))));
  }

  /** Returns a port for each address. An address that is given with both schemes serves both. */
  private static List<EtcdOptions.Port> etcdPorts(
      List<ListenUrl> given,
      UnaryOperator<HostPort> narrow,
      @Nullable ServerTls tls,
      Protocols protocols) {
    List<ListenUrl> urls =
        given.stream()
            .map(url -> new ListenUrl(url.hasTls(), narrow.apply(url.address()), url.socket()))
            .toList();
    return urls.stream()
        .map(url -> url.withTls(false))
        .distinct()
        .map(
            plain ->
                new EtcdOptions.Port(
                    plain.address().host(),
                    plain.address().port(),
                    plain.socket(),
                    urls.contains(plain.withTls(true)) ? tls : null,
                    urls.contains(plain),
                    protocols))
        .toList();
  }

  private static @Nullable ServerTls serverTls(Configuration configuration, Optional<NodeTls> tls) {
    return tls.map(
            own ->
                new ServerTls(
                    own::context,
                    configuration.value(Settings.TLS_CLIENTS),
                    TransitionSettings.allowsPlain(configuration),
                    TlsSettings.protocols(configuration),
                    TlsSettings.cipherSuites(configuration)))
        .orElse(null);
  }

  @Provides
  static AdvertisedHosts advertised(Configuration configuration) {
    HostPort http = configuration.value(Settings.HTTP_ADDR);
    HostPort grpc = configuration.value(Settings.GRPC_ADDR);
    String host = http.isEveryInterface() ? ownName(configuration) : http.host();
    return new AdvertisedHosts(
        host,
        grpc.isEveryInterface() ? host : grpc.host(),
        EtcdSettings.clientUrls(configuration).stream()
            .findFirst()
            .map(ListenUrl::address)
            .filter(address -> !address.isEveryInterface())
            .map(HostPort::host)
            .orElse(host));
  }

  @Provides
  @Singleton
  static LocalOnly localOnly(Configuration configuration, AdvertisedHosts advertised) {
    if (!SecuritySettings.leavesAuthOut(configuration)) {
      return LocalOnly.OFF;
    }
    List<String> names = new ArrayList<>();
    // Only HTTP needs names, and the machine's own name may take a request to the name service.
    if (configuration.value(Settings.ENABLE_HTTP)
        || (EtcdSettings.isEnabled(configuration) && !configuration.isOfEtcd())) {
      String machine = hostName();
      names.addAll(
          List.of(
              advertised.http(), advertised.etcd(), machine, machine.replaceFirst("\\..*", "")));
    }
    return LocalOnly.on(SecuritySettings.requiresCertificates(configuration), names);
  }

  private static String ownName(Configuration configuration) {
    // Others may not know the machine's own name, but peers know its Raft address.
    return configuration.value(Settings.RAFT_ENABLED)
        ? configuration.value(Settings.RAFT_ADDR).host()
        : hostName();
  }

  private static String hostName() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return "localhost"; // only this machine can reach a host whose name does not resolve
    }
  }

  private static MetricsAuth metricsAuth(Configuration configuration) {
    return configuration
        .value(Settings.METRICS_AUTH)
        .map(always -> always ? MetricsAuth.ALWAYS : MetricsAuth.NEVER)
        .orElse(MetricsAuth.WITH_TENANTS);
  }
}
