package io.raftkv.bootstrap.etcd.flags;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The flags of etcd 3.4 to 3.7, without the prefix {@code experimental-} that some have had. */
final class EtcdFlagNames {
  /** The flags that take no separate value. */
  static final Set<String> SWITCHES =
      words(
          """
          auto-tls client-cert-auth compact-hash-check-enabled debug
          discovery-insecure-skip-tls-verify discovery-insecure-transport
          enable-distributed-tracing enable-grpc-gateway enable-lease-checkpoint
          enable-lease-checkpoint-persist enable-log-rotation enable-pprof enable-v2
          force-new-cluster h help initial-corrupt-check initial-election-tick-advance
          memory-mlock peer-auto-tls peer-client-cert-auth peer-skip-client-san-verification
          pre-vote print-config set-member-localaddr socket-reuse-address socket-reuse-port
          stop-grpc-service-on-defrag strict-reconfig-check txn-mode-write-with-shared-buffer
          unsafe-no-fsync version
          """);

  static final Set<String> WITH_VALUE =
      words(
          """
          advertise-client-urls auth-token auth-token-ttl auto-compaction-mode
          auto-compaction-retention backend-batch-interval backend-batch-limit
          backend-bbolt-freelist-type bcrypt-cost bootstrap-defrag-threshold-megabytes cert-file
          cipher-suites client-cert-allowed-hostname client-cert-file client-crl-file
          client-key-file compact-hash-check-time compaction-batch-limit compaction-sleep-interval
          config-file corrupt-check-time cors data-dir discovery discovery-cacert discovery-cert
          discovery-dial-timeout discovery-endpoints discovery-fallback discovery-keepalive-time
          discovery-keepalive-timeout discovery-key discovery-password discovery-proxy
          discovery-request-timeout discovery-srv discovery-srv-name discovery-token
          discovery-user distributed-tracing-address distributed-tracing-instance-id
          distributed-tracing-sampling-rate distributed-tracing-service-name downgrade-check-time
          election-timeout enable-v2v3 feature-gates grpc-keepalive-interval
          grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval host-whitelist
          initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
          key-file listen-client-http-urls listen-client-urls listen-metrics-urls listen-peer-urls
          log-format log-level log-output log-outputs log-package-levels log-rotation-config-json
          logger max-concurrent-streams max-learners max-request-bytes max-snapshots max-txn-ops
          max-wals metrics name peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file
          peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file
          peer-trusted-ca-file proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout
          proxy-refresh-interval proxy-write-timeout quota-backend-bytes raft-read-timeout
          raft-write-timeout self-signed-cert-validity snapshot-catchup-entries snapshot-count
          tls-max-version tls-min-version trusted-ca-file v2-deprecation
          wait-cluster-ready-timeout wal-dir warning-apply-duration warning-unary-request-duration
          watch-progress-notify-interval
          """);

  /** The switches of etcd's first versions, which it still accepts and ignores. */
  static final Set<String> OBSOLETE =
      words(
          """
          cluster-active-size cluster-remove-delay cluster-sync-interval config force
          max-result-buffer max-retry-attempts peer-election-timeout peer-heartbeat-interval
          retry-interval snapshot test.coverprofile test.outputdir v vv
          """);

  /** The flags without which a port with TLS would admit more clients. */
  static final Set<String> CLIENT_CHECKS =
      words("client-cert-auth trusted-ca-file client-crl-file client-cert-allowed-hostname");

  /** The flags without which a port with TLS would admit more peers. */
  static final Set<String> PEER_CHECKS =
      words(
          """
          peer-client-cert-auth peer-trusted-ca-file peer-crl-file peer-cert-allowed-cn
          peer-cert-allowed-hostname
          """);

  private EtcdFlagNames() {}

  static boolean isKnown(String name) {
    return SWITCHES.contains(name) || WITH_VALUE.contains(name);
  }

  static boolean isCheck(String name) {
    return CLIENT_CHECKS.contains(name) || PEER_CHECKS.contains(name);
  }

  private static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+", -1));
  }

  static String withoutPrefix(String name) {
    return name.replaceFirst("^experimental-", "");
  }

  static List<String> all() {
    return Stream.concat(SWITCHES.stream(), WITH_VALUE.stream()).sorted().toList();
  }
}
