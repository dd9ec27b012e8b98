package io.raftkv.bootstrap.doctor;

import io.raftkv.adapters.raft.network.LinkProbe;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.PeerLinks;
import io.raftkv.bootstrap.config.PeerUrl;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TransitionSettings;
import io.raftkv.bootstrap.tls.NodeCertificates;
import io.raftkv.bootstrap.tls.NodeTls;
import io.raftkv.bootstrap.tls.TokenTls;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** The check that the other members answer on their Raft ports, in time and over TLS if enabled. */
final class PeersCheck implements Check {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  /** The first handshake of a node that has just started takes seconds on a busy machine. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  private final Configuration settings;
  private final RunningNodes runningNodes;
  private final Duration answerTimeout;

  PeersCheck(Configuration configuration, RunningNodes runningNodes) {
    this(configuration, runningNodes, ANSWER_TIMEOUT);
  }

  PeersCheck(Configuration configuration, RunningNodes runningNodes, Duration answerTimeout) {
    this.answerTimeout = answerTimeout;
    this.settings = configuration;
    this.runningNodes = runningNodes;
  }

  @Override
  public List<Finding> check() {
    List<Finding> findings = new ArrayList<>();
    Map<String, String> members = settings.value(Settings.INITIAL_CLUSTER);
    Optional<NodeTls> tls = tls();
    members.forEach(
        (name, address) -> {
          if (!name.equals(settings.value(Settings.NODE_ID))) {
            findings.add(reach("peer " + name, address, tls));
          }
        });
    List<String> addresses = new ArrayList<>();
    for (String url : settings.value(Settings.JOIN_ADDR)) {
      if (!PeerUrl.isValid(url)) {
        addresses.add(url);
      } else if (!members.containsValue(PeerUrl.addressOf(url))) {
        findings.add(reach(Settings.JOIN_ADDR.name(), PeerUrl.addressOf(url), tls));
      }
    }
    if (!addresses.isEmpty()) {
      findings.add(reachMemberToJoin(addresses));
    }
    if (findings.isEmpty()) {
      findings.add(Finding.ok("peers", "the settings name no other node"));
    }
    return findings;
  }

  private Finding reachMemberToJoin(List<String> addresses) {
    List<String> running = runningNodes.others().stream().map(RunningNodes.Node::address).toList();
    List<String> answering =
        addresses.stream().filter(url -> running.contains(URI.create(url).getAuthority())).toList();
    return answering.isEmpty()
        ? Finding.warn(
            Settings.JOIN_ADDR.name(),
            "no node answers at " + String.join(", ", addresses) + "; this node does not count",
            "start that node first, or name another member; a node tries to join until one answers")
        : Finding.ok(
            Settings.JOIN_ADDR.name(), "a node answers at " + String.join(", ", answering));
  }

  /** Returns the node's TLS; empty without it, or if another check reports its files. */
  private Optional<NodeTls> tls() {
    try {
      return NodeCertificates.of(settings, InstantSource.system()).peers();
    } catch (TlsException error) {
      return Optional.empty();
    }
  }

  private Finding reach(String peer, String address, Optional<NodeTls> tls) {
    int colon = address.lastIndexOf(':');
    String host = address.substring(0, colon);
    InetSocketAddress target =
        new InetSocketAddress(host, Integer.parseInt(address.substring(colon + 1)));
    if (target.isUnresolved()) {
      return Finding.fail(
          peer,
          "the host of " + address + " is unknown",
          "correct raft.initial_cluster, or the DNS");
    }
    Socket socket = new Socket();
    try (socket) {
      long began = System.nanoTime();
      socket.connect(target, (int) CONNECT_TIMEOUT.toMillis());
      Duration connectTime = Duration.ofNanos(System.nanoTime() - began);
      socket.setSoTimeout((int) answerTimeout.toMillis());
      if (PeerLinks.of(settings) == PeerLinks.TOKEN) {
        return proveToken(peer, address, connectTime);
      }
      if (tls.isPresent()) {
        shakeHands(socket, host, target.getPort(), tls.get());
      } else {
        // The system also accepts connections for a stopped process. Only a running one ends them.
        socket.shutdownOutput();
        var _ = socket.getInputStream().read();
      }
      return reached(peer, address, connectTime, tls.isPresent());
    } catch (SSLException e) {
      String text = "the TLS handshake with " + address + " failed: " + e.getMessage();
      String advice =
          "set tls.enabled on both nodes; each certificate must name its host, and come from an"
              + " authority in the other node's tls.ca_file";
      return TransitionSettings.allowsPlainPeers(settings)
          ? Finding.warn(peer, text + "; the nodes will connect without TLS", advice)
          : Finding.fail(peer, text, advice);
    } catch (SocketTimeoutException e) {
      return silent(peer, address, socket.isConnected());
    } catch (ConnectException e) {
      return Finding.warn(
          peer, "nothing listens on " + address, "start the node, if it should be running");
    } catch (IOException e) {
      return Finding.fail(
          peer,
          address + " cannot be reached: " + e.getMessage(),
          "check the network between the nodes");
    }
  }

  private Finding proveToken(String peer, String address, Duration connectTime) throws IOException {
    TokenTls token = new TokenTls(settings.value(Settings.CLUSTER_TOKEN));
    return switch (LinkProbe.ask(address, token.alone(false, null))) {
      case SECURED -> reached(peer, address, connectTime, true);
      case PLAIN ->
          PeerLinks.areRequired(settings)
              ? Finding.fail(
                  peer,
                  address + " takes plain links instead of this token, as nodes of 1.3.0 do",
                  LinksCheck.UPGRADE_STEP)
              : Finding.warn(
                  peer,
                  address + " does not prove this token yet; the nodes will connect without TLS",
                  "keep tls.peer_allow_plain until that node is upgraded and has the token");
      case NONE ->
          Finding.fail(
              peer,
              address + " does not share this node's raft.cluster_token",
              "give all nodes the same token, or all of them certificates");
    };
  }

  private Finding silent(String peer, String address, boolean connected) {
    return connected
        ? Finding.fail(
            peer,
            address
                + " accepts connections, but did not answer within "
                + answerTimeout.toSeconds()
                + " s",
            "check that the node's process is neither stopped nor overloaded")
        : Finding.fail(
            peer,
            "no answer from " + address + " within " + CONNECT_TIMEOUT.toSeconds() + " s",
            "check that the machine runs, and that no firewall blocks the port");
  }

  private Finding reached(String peer, String address, Duration connectTime, boolean tls) {
    String text =
        address
            + " answers"
            + (tls ? " over TLS" : "")
            + String.format(Locale.ROOT, " within %.1f ms", connectTime.toNanos() / 1e6);
    return connectTime.compareTo(settings.heartbeatTimeout().dividedBy(10)) > 0
        ? Finding.warn(
            peer,
            text + ": this is slow for the current raft.heartbeat_timeout",
            "set raft.heartbeat_timeout to ten times this or more, on all nodes")
        : Finding.ok(peer, text);
  }

  private static void shakeHands(Socket socket, String host, int port, NodeTls tls)
      throws IOException {
    try (SSLSocket secured =
        (SSLSocket) tls.context().getSocketFactory().createSocket(socket, host, port, false)) {
      SSLParameters parameters = secured.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      parameters.setApplicationProtocols(new String[] {"h2"}); // nodes speak gRPC
      secured.setSSLParameters(parameters);
      secured.startHandshake();
    }
  }
}
