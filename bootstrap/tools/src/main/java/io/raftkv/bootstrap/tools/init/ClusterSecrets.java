package io.raftkv.bootstrap.tools.init;

import static java.util.stream.Collectors.joining;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsContexts;
import io.raftkv.trust.TlsException;
import io.raftkv.trust.issue.CertifiedKeyPair;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateParsingException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A cluster's authority, secrets and first nodes, from which all its other files are made. */
final class ClusterSecrets {
  static final String PASSWORD_FILE = "admin-password";
  static final String NODE_FILE = "node.txt";

  /** The password of a standby's admin, until its copy brings the primary's users. */
  private static final String OWN_PASSWORD_FILE = "password-before-copy";

  private static final Duration CA_VALIDITY = Duration.ofDays(3_650);

  /** The longest validity that Apple's systems accept. */
  private static final Duration NODE_VALIDITY = Duration.ofDays(825);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Path folder;
  private final @Nullable OtherSite otherSite;
  private final CertifiedKeyPair ca;
  private final List<NodeSpec> firstNodes;
  private final List<String> commonHosts;
  private final String clusterToken;
  private final String jwtSecret;
  private final String adminPassword;
  private final String adminKey;

  /** Returns the files of a new cluster's secrets, by name. */
  static Map<String, String> newFiles(List<NodeSpec> nodes, List<String> extraHosts, Instant now) {
    CertifiedKeyPair ca = CertifiedKeyPair.newCa(now, now.plus(CA_VALIDITY));
    return files(ca, nodes, extraHosts, randomLine(), "rftkv_" + randomLine());
  }

  /**
   * Returns the files of the secrets of this cluster's standby. Clients trust both sites by one
   * authority, and the standby gets this cluster's admin with its copy.
   */
  Map<String, String> standbyFiles(List<NodeSpec> nodes, List<String> extraHosts, OtherSite link) {
    Map<String, String> files =
        new HashMap<>(files(ca, nodes, extraHosts, adminPassword + "\n", adminKey + "\n"));
    files.put(OtherSite.FILE, link.fileText());
    files.put(OWN_PASSWORD_FILE, randomLine());
    return files;
  }

  private static Map<String, String> files(
      CertifiedKeyPair ca,
      List<NodeSpec> nodes,
      List<String> extraHosts,
      String password,
      String key) {
    return Map.ofEntries(
        Map.entry("ca.pem", ca.certificateText()),
        Map.entry("ca-key.pem", ca.keyText()),
        Map.entry("first-nodes.txt", nodes.stream().map(node -> node + "\n").collect(joining())),
        Map.entry("extra-hosts.txt", String.join("\n", extraHosts)),
        Map.entry("cluster-token", randomLine()),
        Map.entry("jwt-secret", randomLine()),
        Map.entry(PASSWORD_FILE, password),
        Map.entry("admin-key", key));
  }

  /** Reads the secrets in a cluster's folder, without which an option cannot work. */
  static ClusterSecrets in(Path cluster, String option, Instant now) throws IOException {
    Path folder = cluster.resolve("secrets");
    if (Files.notExists(folder)) {
      throw new ToolException(
          ToolException.USAGE,
          folder + " is missing; " + option + " needs the folder that raftkv init wrote");
    }
    return new ClusterSecrets(folder, now);
  }

  /** Reads a folder with the files of the secrets. */
  ClusterSecrets(Path folder, Instant now) throws IOException {
    this.folder = folder;
    otherSite = OtherSite.read(folder);
    try {
      ca = CertifiedKeyPair.read(pem(folder, "ca.pem"), pem(folder, "ca-key.pem"));
    } catch (TlsException e) {
      throw new ToolException(ToolException.FAILED, String.valueOf(e.getMessage()));
    }
    if (!ca.end().isAfter(now)) {
      throw new ToolException(
          ToolException.FAILED,
          folder.resolve("ca.pem")
              + " expired at "
              + ca.end()
              + "; replace it and ca-key.pem with those of a new authority");
    }
    firstNodes =
        Files.readAllLines(folder.resolve("first-nodes.txt")).stream()
            .map(NodeSpec::parse)
            .toList();
    commonHosts =
        Files.readAllLines(folder.resolve("extra-hosts.txt")).stream()
            .filter(line -> !line.isBlank())
            .map(NodeSpec::parseHost)
            .toList();
    clusterToken = secret(folder.resolve("cluster-token"));
    jwtSecret = secret(folder.resolve("jwt-secret"));
    adminPassword = secret(folder.resolve(PASSWORD_FILE));
    adminKey = secret(folder.resolve("admin-key"));
  }

  Path folder() {
    return folder;
  }

  /** Returns the folders of the nodes that are still beside the secrets. */
  List<Path> nodeFolders() throws IOException {
    Path nodes = folder.resolveSibling("nodes");
    return DataDirectory.namesIn(nodes).stream()
        .map(nodes::resolve)
        .filter(Files::isDirectory)
        .toList();
  }

  /** Returns the first nodes, and those that have a folder. */
  List<NodeSpec> knownNodes() throws IOException {
    Set<NodeSpec> all = new LinkedHashSet<>(firstNodes);
    for (Path node : nodeFolders()) {
      all.add(NodeSpec.parse(Files.readString(node.resolve(NODE_FILE)).strip()));
    }
    return List.copyOf(all);
  }

  /**
   * Returns a new key and certificate for a node, with the hosts of its present certificate.
   *
   * @throws ToolException if the node would not trust the certificate
   */
  CertifiedKeyPair renewed(Path node, List<String> extraHosts, Instant now) throws IOException {
    try {
      if (!pem(node, "ca.pem").certificates().containsAll(pem(folder, "ca.pem").certificates())) {
        throw new ToolException(
            ToolException.FAILED,
            "%s lacks the authority of %s; add that to the ca.pem of all nodes and to kvcli.conf first"
                .formatted(node.resolve("ca.pem"), folder.resolve("ca.pem")));
      }
      Collection<List<?>> names =
          pem(node, "cert.pem").certificates().getFirst().getSubjectAlternativeNames();
      Stream<String> present =
          Stream.ofNullable(names)
              .flatMap(Collection::stream)
              .map(name -> NodeSpec.parseHost(name.get(1).toString()));
      NodeSpec spec = NodeSpec.parse(Files.readString(node.resolve(NODE_FILE)).strip());
      return issue(spec, Stream.concat(present, extraHosts.stream()).toList(), now);
    } catch (TlsException | CertificateParsingException e) {
      throw new ToolException(ToolException.FAILED, String.valueOf(e.getMessage()));
    }
  }

  private CertifiedKeyPair issue(NodeSpec node, List<String> extraHosts, Instant now) {
    List<String> hosts =
        Stream.of(List.of(node.http().host()), commonHosts, extraHosts)
            .flatMap(List::stream)
            .distinct()
            .toList();
    return ca.issue(hosts, now, certificateEnd(now));
  }

  List<NodeSpec> firstNodes() {
    return firstNodes;
  }

  /** Returns the end of a certificate that is issued now. */
  Instant certificateEnd(Instant now) {
    return Collections.min(List.of(now.plus(NODE_VALIDITY), ca.end()));
  }

  /** Returns the files of a node with a new certificate, by name. */
  Map<String, String> nodeFiles(
      NodeSpec node,
      List<NodeSpec> all,
      List<String> extraHosts,
      InheritedSettings inherited,
      Instant now)
      throws IOException {
    CertifiedKeyPair own = issue(node, extraHosts, now);
    // The nodes of a standby must hold nothing that opens the primary to writes.
    boolean isStandby = otherSite != null && otherSite.isStandby();
    String config =
        """
      # Written by raftkv init. It holds secrets. kvstore --help lists all settings.
      server:
        http_addr: "%s"
        grpc_addr: "%s"
      storage:
        # Below /var/lib/raftkv for the systemd service, and otherwise beside this file.
        data_dir: "${STATE_DIRECTORY:-${config.dir}}/data"
      raft:
        enabled: true
        node_id: "%s"
        raft_addr: "%s"
        initial_cluster: "%s"
        join_addr: "%s"
        cluster_token: "%s"
      tls:
        enabled: true
        cert_file: "${config.dir}/cert.pem"
        key_file: "${config.dir}/key.pem"
        ca_file: "${config.dir}/ca.pem"
      auth:
        enabled: true
        jwt_secret: "%s"
        admin_password: "%s"
        admin_key: "%s"
      """
            .formatted(
                listenAddress(node.http()),
                listenAddress(node.grpc()),
                node.name(),
                node.raft(),
                joined(firstNodes, first -> first.name() + "=" + first.raft()), // other nodes join
                joined(
                    all.stream().filter(other -> !other.equals(node)).toList(),
                    other -> "https://" + other.http()),
                clusterToken,
                jwtSecret,
                isStandby ? secret(folder.resolve(OWN_PASSWORD_FILE)) : adminPassword,
                isStandby ? "" : adminKey);
    return Map.ofEntries(
        Map.entry(
            "kvstore.yaml", inherited.addTo(config + (otherSite == null ? "" : otherSite.yaml()))),
        Map.entry("ca.pem", ca.certificateText()),
        Map.entry("cert.pem", own.certificateText()),
        Map.entry("key.pem", own.keyText()),
        Map.entry(NODE_FILE, node + "\n"));
  }

  /** Asks these nodes for the settings of their cluster, as its admin. Blocks for some seconds. */
  InheritedSettings askForSettings(List<NodeSpec> nodes) {
    byte[] trusted = ca.certificateText().getBytes(StandardCharsets.UTF_8);
    SSLContext tls =
        TlsContexts.ofClient(new PemText("the authority", "ca.pem", trusted), null, null);
    InheritedSettings inherited = InheritedSettings.ask(nodes, tls.getSocketFactory(), adminKey);
    return otherSite == null ? inherited : inherited.withLinkFromSecrets();
  }

  String clientFile(List<NodeSpec> all) {
    return """
      # For kvcli --config, or KVCLI_CONFIG. The API key has all rights.
      server = %s
      grpc-server = %s
      api-key = %s
      %s"""
        .formatted(
            joined(all, node -> node.http().toString()),
            joined(all, node -> node.grpc().toString()),
            adminKey,
            ca.certificateText());
  }

  /** Returns all interfaces for a name, which often stands for loopback on its own machine. */
  private static HostPort listenAddress(HostPort address) {
    return address.isLiteral() ? address : new HostPort("", address.port());
  }

  private static String joined(List<NodeSpec> nodes, Function<NodeSpec, String> text) {
    return nodes.stream().map(text).collect(joining(","));
  }

  private static PemText pem(Path folder, String name) throws IOException {
    return new PemText(
        "the file", folder.resolve(name).toString(), Files.readAllBytes(folder.resolve(name)));
  }

  private static String secret(Path file) throws IOException {
    String text = Files.readString(file).strip();
    if (!text.matches("[\\w+/=.-]+")) { // other signs could mean something in the configuration
      throw new ToolException(
          ToolException.FAILED, file + " must hold one line of letters, digits and + / = . _ -");
    }
    return text;
  }

  static String randomLine() {
    byte[] bytes = new byte[32];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes) + "\n";
  }
}
