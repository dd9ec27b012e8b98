package io.raftkv.bootstrap.config;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLServerSocketFactory;

/** The settings that narrow a node's TLS, or give its peers a TLS of their own. */
public final class TlsSettings {
  static final SettingTable TABLE = new SettingTable();

  private static final SettingType<String> VERSION = SettingType.oneOf("1.2", "1.3");

  public static final Setting<String> MIN_VERSION =
      TABLE.shared(
          "tls.min_version",
          VERSION,
          "1.2",
          "the oldest version of TLS for clients; peers always use 1.3");
  public static final Setting<String> MAX_VERSION =
      TABLE.own("tls.max_version", VERSION, "1.3", "the newest version of TLS for clients");
  public static final Setting<List<String>> CIPHER_SUITES =
      TABLE.own(
          "tls.cipher_suites",
          EdgeTypes.TEXTS,
          "",
          "the cipher suites that clients of TLS 1.2 may use; if empty, the JDK's");
  public static final Setting<Optional<Path>> CRL_FILE =
      TABLE.allOrNone(
          "tls.crl_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "a list of revoked certificates of clients, PEM or DER; read again when the "
              + "file changes");
  public static final Setting<List<String>> CLIENT_HOSTS =
      TABLE.allOrNone(
          "tls.client_hosts",
          EdgeTypes.TEXTS,
          "",
          "if set, a client's certificate must name one of these hosts");
  public static final Setting<Boolean> SELF_SIGNED =
      TABLE.own(
          "tls.self_signed",
          SettingType.BOOL,
          "false",
          "show clients a certificate that is made at each start, and that nobody can " + "verify");
  public static final Setting<Boolean> START_IF_INVALID =
      TABLE.own(
          "tls.start_if_invalid",
          SettingType.BOOL,
          "false",
          "start although the node's own certificate has expired or would be refused, and log"
              + " an error");
  public static final Setting<Optional<Boolean>> PEER_ENABLED =
      TABLE.shared(
          "tls.peer_enabled",
          SettingType.BOOL.orAuto(),
          "auto",
          "whether nodes use certificates between them; auto follows tls.enabled, and otherwise"
              + " uses raft.cluster_token; false makes the links plain");
  public static final Setting<Optional<Path>> PEER_CERTIFICATE =
      TABLE.own(
          "tls.peer_cert_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "the certificate for other nodes; if empty, tls.cert_file");
  public static final Setting<Optional<Path>> PEER_KEY =
      TABLE.own(
          "tls.peer_key_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "the private key of that certificate; if empty, tls.key_file");
  public static final Setting<Optional<Path>> PEER_CA_FILE =
      TABLE.own(
          "tls.peer_ca_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "the authorities that sign the certificates of nodes; if empty, tls.ca_file");
  public static final Setting<Optional<Path>> PEER_CRL_FILE =
      TABLE.allOrNone(
          "tls.peer_crl_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "a list of revoked certificates of nodes");
  public static final Setting<List<String>> PEER_NAMES =
      TABLE.allOrNone(
          "tls.peer_names",
          EdgeTypes.TEXTS,
          "",
          "if set, a node's certificate must have one of these common names");
  public static final Setting<List<String>> PEER_HOSTS =
      TABLE.allOrNone(
          "tls.peer_hosts",
          EdgeTypes.TEXTS,
          "",
          "if set, a node's certificate must name one of these hosts");
  public static final Setting<Boolean> PEER_SELF_SIGNED =
      TABLE.shared(
          "tls.peer_self_signed",
          SettingType.BOOL,
          "false",
          "encrypt between nodes with certificates that are made at each start; whoever "
              + "reaches the port counts as a node");
  public static final Setting<Boolean> PEER_SYSTEM_CAS =
      TABLE.shared(
          "tls.peer_system_cas",
          SettingType.BOOL,
          "false",
          "without tls.peer_ca_file, trust the authorities of the JVM and the system for nodes; anybody can get"
              + " a certificate from those");
  public static final Setting<Optional<Path>> PEER_CLIENT_CERTIFICATE =
      TABLE.own(
          "tls.peer_client_cert_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "a separate certificate for calls to other nodes; theirs then need only one usage"
              + " each");
  public static final Setting<Optional<Path>> PEER_CLIENT_KEY =
      TABLE.own(
          "tls.peer_client_key_file",
          EdgeTypes.OPTIONAL_PATH,
          "",
          "the private key of that certificate");
  public static final Setting<Optional<Boolean>> PEER_CHECK_ADDRESS =
      TABLE.own(
          "tls.peer_check_address",
          SettingType.BOOL.orAuto(),
          "false",
          "refuse a node that calls from a host that its certificate does not name; auto"
              + " does so in clusters that were created with this setting");
  public static final Setting<Boolean> PEER_BIND_SOURCE =
      TABLE.own(
          "tls.peer_bind_source",
          SettingType.BOOL,
          "false",
          "call other nodes from the IP address in raft.raft_addr");
  public static final Setting<Boolean> PEER_ALLOW_PLAIN =
      TABLE.shared(
          "tls.peer_allow_plain",
          SettingType.BOOL,
          "false",
          "also allow plain connections between nodes, until all have certificates or the token;"
              + " the node then starts even if the peers' files are invalid");

  private static final List<Setting<?>> OF_CLIENTS = List.of(CRL_FILE, CLIENT_HOSTS);
  private static final List<Setting<?>> OF_PEERS =
      List.of(
          PEER_CERTIFICATE,
          PEER_KEY,
          PEER_CLIENT_CERTIFICATE,
          PEER_CLIENT_KEY,
          PEER_CA_FILE,
          PEER_CRL_FILE,
          PEER_NAMES,
          PEER_HOSTS);

  private TlsSettings() {}

  /** Returns whether the node has peers, and uses certificates with them. */
  public static boolean securesPeers(Configuration configuration) {
    return configuration.value(Settings.RAFT_ENABLED)
        && configuration.value(PEER_ENABLED).orElse(configuration.value(Settings.TLS_ENABLED));
  }

  /**
   * Returns whether the node uses certificates with its peers, and {@link #PEER_ALLOW_PLAIN} is
   * off.
   */
  public static boolean requiresPeerTls(Configuration configuration) {
    return securesPeers(configuration) && !configuration.value(PEER_ALLOW_PLAIN);
  }

  /** Returns whether the JVM's authorities vouch for the peers. */
  public static boolean trustsSystemCas(Configuration configuration) {
    return configuration.value(PEER_SYSTEM_CAS)
        && configuration.value(PEER_CA_FILE).isEmpty()
        && !configuration.value(PEER_SELF_SIGNED);
  }

  /** Returns whether clients have certificates, and no setting tells those from a node's. */
  public static boolean sharesCasWithClients(Configuration configuration) {
    return requiresPeerTls(configuration)
        && configuration.value(Settings.TLS_CLIENTS)
        && !configuration.value(PEER_SELF_SIGNED)
        && !trustsSystemCas(configuration)
        && firstSet(configuration, List.of(PEER_CA_FILE, PEER_NAMES, PEER_HOSTS)).isEmpty();
  }

  /** Returns whether clients and peers see the same certificate, and pass the same checks. */
  public static boolean isShared(Configuration configuration) {
    return securesPeers(configuration)
        && configuration.value(Settings.TLS_ENABLED)
        && !configuration.value(SELF_SIGNED)
        && !configuration.value(PEER_SELF_SIGNED)
        && !trustsSystemCas(configuration)
        && firstSet(configuration, OF_CLIENTS).isEmpty()
        && firstSet(configuration, OF_PEERS).isEmpty();
  }

  private static Optional<Setting<?>> firstSet(
      Configuration configuration, List<Setting<?>> settings) {
    return settings.stream().filter(setting -> !configuration.text(setting).isEmpty()).findFirst();
  }

  /** Returns the versions of TLS for clients, by the JDK's names. */
  public static List<String> protocols(Configuration configuration) {
    return Stream.of(MAX_VERSION, MIN_VERSION)
        .map(version -> "TLSv" + configuration.value(version))
        .distinct()
        .toList();
  }

  /** Returns the cipher suites for clients, with all of TLS 1.3; none if they are not limited. */
  public static List<String> cipherSuites(Configuration configuration) {
    List<String> named = configuration.value(CIPHER_SUITES);
    return named.isEmpty()
        ? named
        : knownSuites().stream()
            .filter(suite -> named.contains(suite) || !suite.contains("_WITH_"))
            .toList();
  }

  private static List<String> knownSuites() {
    return List.of(
        ((SSLServerSocketFactory) SSLServerSocketFactory.getDefault()).getSupportedCipherSuites());
  }

  /** Refuses settings that would have no effect, since the operator relies on them. */
  static void check(Configuration configuration) throws ConfigException {
    if (configuration.value(MIN_VERSION).compareTo(configuration.value(MAX_VERSION)) > 0) {
      throw configuration.error(MIN_VERSION, "it is above tls.max_version");
    }
    List<String> suites = configuration.value(CIPHER_SUITES);
    if (!suites.isEmpty() && Collections.disjoint(suites, knownSuites())) {
      throw configuration.error(CIPHER_SUITES, "this Java offers none of them");
    }
    Optional<Setting<?>> ofClients = firstSet(configuration, OF_CLIENTS);
    if (ofClients.isPresent() && !configuration.value(Settings.TLS_CLIENTS)) {
      throw configuration.error(
          ofClients.get(), "clients show no certificate; set tls.enable_mtls as well");
    }
    if (configuration.value(SELF_SIGNED) && !configuration.value(Settings.TLS_ENABLED)) {
      throw configuration.error(SELF_SIGNED, "TLS is off; set tls.enabled as well");
    }
    if (configuration.value(PEER_CLIENT_CERTIFICATE).isPresent()
        != configuration.value(PEER_CLIENT_KEY).isPresent()) {
      throw configuration.error(
          PEER_CLIENT_CERTIFICATE, "set it together with tls.peer_client_key_file");
    }
    if (configuration.value(PEER_CHECK_ADDRESS).orElse(false)
        && (!securesPeers(configuration) || configuration.value(PEER_SELF_SIGNED))) {
      throw configuration.error(
          PEER_CHECK_ADDRESS,
          "no authority vouches for the peers; give them TLS with a file of CAs");
    }
    Optional<Setting<?>> ofPeers = firstSet(configuration, OF_PEERS);
    boolean isSelfSigned = configuration.value(PEER_SELF_SIGNED);
    if (ofPeers.isPresent() && isSelfSigned) {
      throw configuration.error(
          ofPeers.get(), "tls.peer_self_signed checks no certificate; keep one of them");
    }
    if ((ofPeers.isPresent() || isSelfSigned) && !securesPeers(configuration)) {
      throw configuration.error(
          ofPeers.orElse(PEER_SELF_SIGNED),
          "the peers use no TLS; set raft.enabled and tls.peer_enabled as well");
    }
  }
}
