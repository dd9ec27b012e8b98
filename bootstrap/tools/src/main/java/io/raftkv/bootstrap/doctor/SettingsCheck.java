package io.raftkv.bootstrap.doctor;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.EtcdSettings;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.config.ListenUrl;
import io.raftkv.bootstrap.config.PeerLinks;
import io.raftkv.bootstrap.config.SecuritySettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.bootstrap.config.TokenSecrets;
import io.raftkv.bootstrap.config.TransitionSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The check for settings that are insecure or unwise, although the server starts with them. */
final class SettingsCheck implements Check {

  private final Configuration settings;
  private final List<Finding> findings = new ArrayList<>();

  SettingsCheck(Configuration configuration) {
    settings = configuration;
  }

  @Override
  public List<Finding> check() {
    access();
    transition();
    if (settings.value(Settings.RAFT_ENABLED)) {
      cluster();
    } else if (!settings.value(Settings.SYNC_ON_WRITE)) {
      warn(
          Settings.SYNC_ON_WRITE.name(),
          "writes are acknowledged before they are on disk: a power cut loses the last ones",
          "set it to true, unless all data can be restored from elsewhere");
    }
    if (findings.isEmpty()) {
      findings.add(Finding.ok("settings", "none of them is insecure or unwise"));
    }
    return List.copyOf(findings);
  }

  private void warn(String subject, String text, String advice) {
    findings.add(Finding.warn(subject, text, advice));
  }

  private void access() {
    List<String> open = new ArrayList<>();
    HostPort http = settings.value(Settings.HTTP_ADDR);
    if (settings.value(Settings.ENABLE_HTTP) && isOpen(http)) {
      open.add(http.toString());
    }
    HostPort grpc = settings.value(Settings.GRPC_ADDR);
    if (settings.value(Settings.ENABLE_GRPC) && isOpen(grpc)) {
      open.add(grpc.toString());
    }
    List<ListenUrl> etcd =
        EtcdSettings.clientUrls(settings).stream().filter(url -> isOpen(url.address())).toList();
    etcd.forEach(url -> open.add(url.address().toString()));
    boolean tls = settings.value(Settings.TLS_ENABLED) && etcd.stream().allMatch(ListenUrl::hasTls);
    List<HostPort> closed = SecuritySettings.protectedAddresses(settings);
    if (!closed.isEmpty()) {
      warn(
          Settings.AUTH_ENABLED.name(),
          "it is left out, so "
              + closed.stream().map(HostPort::toString).collect(Collectors.joining(" and "))
              + " refuse other machines and proxies, which 1.3.0 served",
          "before you upgrade, set auth.enabled and auth.jwt_secret, or auth.enabled: false to stay"
              + " open; nothing is needed if all clients run on this machine, or after etcdctl auth"
              + " enable");
    } else if (!open.isEmpty()) {
      if (!SecuritySettings.hasAuth(settings) && !(tls && settings.value(Settings.TLS_CLIENTS))) {
        warn(
            Settings.AUTH_ENABLED.name(),
            "whoever reaches "
                + String.join(" or ", open)
                + " can read, change and delete every key",
            "set auth.enabled and auth.jwt_secret, or serve only this machine (127.0.0.1 in"
                + " server.http_addr, server.grpc_addr, and any etcd.addr or etcd.listen_urls)");
      } else if (!tls) {
        warn(
            Settings.TLS_ENABLED.name(),
            "passwords, tokens and keys cross the network unencrypted",
            "set tls.enabled, with https in any etcd.listen_urls, or listen only on 127.0.0.1"
                + " behind a proxy with TLS");
      }
    }
    tokens();
  }

  private void tokens() {
    if (!TokenSecrets.guessable(settings).isEmpty()) {
      warn(
          Settings.JWT_SECRET.name(),
          "it can be guessed, so it signs only together with each user's password hash. Tokens of"
              + " version 1.3.0 end with the upgrade, and whoever has a backup can make new ones",
          "use the output of openssl rand -base64 32, the same on all nodes. Replace it before you"
              + " upgrade a cluster, or old and new nodes refuse each other's tokens");
    }
    if (settings.value(Settings.RESET_ADMIN)) {
      warn(
          Settings.RESET_ADMIN.name(),
          "each start of this node gives the user admin the password of auth.admin_password again",
          "remove it once you can log in");
    }
  }

  private void transition() {
    if (TransitionSettings.allowsAnonymous(settings)) {
      warn(
          TransitionSettings.ALLOW_ANONYMOUS.name(),
          "requests without credentials can read, change and delete every key",
          "remove it once all clients send credentials");
    }
    if (TransitionSettings.allowsPlain(settings)) {
      warn(
          TransitionSettings.ALLOW_PLAIN.name(),
          "all ports also accept plain connections, even from nodes without a certificate",
          "remove it once all nodes have tls.enabled, and raftkv_plain_connections stays 0");
    }
  }

  private void cluster() {
    Map<String, String> members = settings.value(Settings.INITIAL_CLUSTER);
    HostPort address = settings.value(Settings.RAFT_ADDR);
    if (members.size() == 2) {
      warn(
          Settings.INITIAL_CLUSTER.name(),
          "a cluster of two nodes needs both: it stops when either fails, so twice as often as one"
              + " node alone",
          "add a third node");
    } else if (members.size() > 2 && members.size() % 2 == 0) {
      warn(
          Settings.INITIAL_CLUSTER.name(),
          members.size()
              + " nodes survive the loss of no more nodes than "
              + (members.size() - 1)
              + " do",
          "add a node, or remove one");
    }
    if (PeerLinks.exposedAddress(settings).isPresent() && !PeerLinks.areRequired(settings)) {
      warn(
          TlsSettings.PEER_ENABLED.name(),
          "whoever reaches "
              + address
              + " can vote and write like a node, without any access control",
          "give all nodes a raft.cluster_token or certificates, without tls.peer_enabled=false,"
              + " and then remove tls.peer_allow_plain and tls.allow_plain");
    }
    boolean others = members.values().stream().anyMatch(member -> !isLoopback(hostOf(member)));
    if (others && isLoopback(address.host())) {
      findings.add(
          Finding.fail(
              Settings.RAFT_ADDR.name(),
              "nodes on other machines cannot reach " + address,
              "set the address at which they reach this machine, as in raft.initial_cluster"));
    }
  }

  private static String hostOf(String address) {
    return address.substring(0, Math.max(0, address.lastIndexOf(':')));
  }

  private static boolean isOpen(HostPort address) {
    return !isLoopback(address.host());
  }

  private static boolean isLoopback(String host) {
    return host.equals("localhost")
        || host.startsWith("127.")
        || host.equals("::1")
        || host.equals("[::1]");
  }
}
