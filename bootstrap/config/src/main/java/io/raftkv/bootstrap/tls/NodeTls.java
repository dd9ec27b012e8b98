package io.raftkv.bootstrap.tls;

import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.TlsSettings;
import io.raftkv.trust.TlsException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import nl.altindag.ssl.SSLFactory;
import nl.altindag.ssl.util.KeyManagerUtils;
import nl.altindag.ssl.util.TrustManagerUtils;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A node's TLS context, loaded from its PEM files. When the files change, new connections use the
 * new contents, and open ones stay unless they are revoked. Invalid files are ignored. Thread-safe,
 * but only one thread may call {@link #reload}.
 */
public final class NodeTls {
  private static final Logger LOG = LogManager.getLogger(NodeTls.class);
  private static final Duration SOON = Duration.ofDays(30);
  private static final Duration REMIND = Duration.ofDays(1);

  private final TlsFiles files;
  private final boolean inCluster;
  private final InstantSource clock;
  private final X509ExtendedKeyManager peerKeys;
  private final @Nullable X509ExtendedTrustManager swappableTrust;
  private final Revocations revocations = new Revocations();
  private volatile SSLContext context;
  private TlsFiles.Texts used;
  private volatile ChainExpiry expiry;
  private volatile List<TlsException> faults;
  private Instant nextReminder = Instant.MIN;
  private Instant nextCaReminder = Instant.MIN;
  private String rejectionReason = ""; // why the current files are not used
  private boolean reported; // whether that reason was logged

  NodeTls(TlsFiles files, boolean inCluster, boolean toleratesFaults, InstantSource clock) {
    this.files = files;
    this.inCluster = inCluster;
    this.clock = clock;
    used = files.read();
    TlsMaterial first = material(used, toleratesFaults);
    revocations.use(used);
    faults = first.faults();
    context = first.context();
    expiry = first.expiry();
    peerKeys = KeyManagerUtils.createSwappableKeyManager(first.keys());
    swappableTrust =
        first.trust() == null ? null : TrustManagerUtils.createSwappableTrustManager(first.trust());
    warn(first);
    remind();
  }

  /**
   * Creates the TLS that the node shows its clients.
   *
   * @throws TlsException if a file is invalid
   */
  public static NodeTls of(Configuration configuration, InstantSource clock) {
    return new NodeTls(
        TlsFiles.ofClients(configuration, clock.instant()),
        TlsSettings.isShared(configuration),
        configuration.value(TlsSettings.START_IF_INVALID),
        clock);
  }

  /**
   * Creates the TLS that the node shows its peers.
   *
   * @throws TlsException if a file is invalid
   */
  public static NodeTls ofPeers(Configuration configuration, InstantSource clock) {
    // A node that allows plain connections goes without an invalid certificate instead.
    boolean toleratesFaults =
        configuration.value(TlsSettings.START_IF_INVALID)
            && TlsSettings.requiresPeerTls(configuration);
    return new NodeTls(
        TlsFiles.ofPeers(configuration, clock.instant()), true, toleratesFaults, clock);
  }

  /**
   * Returns the context for new connections, both incoming and outgoing. It is replaced when the
   * files change, so that no session outlives them.
   */
  public SSLContext context() {
    return context;
  }

  public Revocations revocations() {
    return revocations;
  }

  /** Returns when the certificate in use expires, or the first one up to its authority. */
  public ChainExpiry expiry() {
    return expiry;
  }

  /**
   * Returns a new context that trusts every server. It is only for requests of public data, such as
   * to this machine: few certificates name localhost, and a node without peers has no CA.
   */
  public SSLContext trustAllContext() {
    return SSLFactory.builder()
        .withIdentityMaterial(peerKeys)
        .withUnsafeTrustMaterial()
        .build()
        .getSslContext();
  }

  /** Returns the certificate that other nodes see, which is always the current one. */
  public X509ExtendedKeyManager peerKeys() {
    return peerKeys;
  }

  /** Returns the check of other nodes' certificates. Only for a node of a cluster. */
  public X509ExtendedTrustManager peerTrust(CallerAddresses addresses, MemberCertificates members) {
    if (swappableTrust == null) {
      throw new IllegalStateException("a node alone has no peers");
    }
    return new PeerTrust(
        swappableTrust, files.clientCertificate() == null, addresses, members, revocations);
  }

  /** Returns whether this TLS of the peers would take the certificates of these clients. */
  boolean admitsCallersOf(NodeTls clients) {
    return files.clientCertificate() != null
        && files.names().equals(AllowedNames.ALL)
        && !Collections.disjoint(cas(), clients.cas());
  }

  private List<X509Certificate> cas() {
    return swappableTrust == null ? List.of() : List.of(swappableTrust.getAcceptedIssuers());
  }

  /**
   * Reads the files, and uses them if they have changed and are valid. Called every few seconds;
   * blocks while the files are read.
   *
   * <p>The contents are compared, not the files' times. A time does not change when a link is
   * turned to another folder, and two quick writes may have the same one. Invalid files are
   * reported when they are found a second time: files that are copied one after the other do not
   * fit together for a moment.
   */
  public void reload() {
    try {
      TlsFiles.Texts texts = files.read();
      if (!texts.equals(used)) {
        use(texts, material(texts, !faults.isEmpty())); // faulty files never replace sound ones
      } else if (reported) {
        LOG.info("the files of TLS are valid again, and the same as before");
      }
      rejectionReason = "";
      reported = false;
    } catch (TlsException error) {
      reject(String.valueOf(error.getMessage()));
    }
    revocations.closePeers(); // each time, since a handshake may have overlapped the change
    remind();
  }

  private TlsMaterial material(TlsFiles.Texts texts, boolean toleratesFaults) {
    TlsMaterial material = TlsMaterial.of(texts, inCluster, clock.instant());
    if (!toleratesFaults && !material.faults().isEmpty()) {
      throw material.faults().getFirst();
    }
    return material;
  }

  /** Returns why others would refuse the certificates in use, as found when they were read. */
  public List<String> faults() {
    return faults.stream().map(fault -> String.valueOf(fault.getMessage())).distinct().toList();
  }

  private void use(TlsFiles.Texts texts, TlsMaterial material) {
    used = texts;
    revocations.use(texts);
    faults = material.faults();
    expiry = material.expiry();
    nextReminder = Instant.MIN;
    context = material.context();
    if (swappableTrust != null && material.trust() != null) {
      TrustManagerUtils.swapTrustManager(swappableTrust, material.trust());
    }
    KeyManagerUtils.swapKeyManager(peerKeys, material.keys());
    LOG.info(
        "TLS uses the new files for all new connections; the certificate is valid until {}",
        expiry.at());
    warn(material);
  }

  private void warn(TlsMaterial material) {
    for (String fault : faults()) {
      LOG.error("the node runs with a certificate that others will refuse: {}", fault);
    }
    if (material.warning() != null) {
      LOG.warn("{}: {}; {}", files.certificate(), material.warning(), CertifiedKey.ADVICE);
    }
  }

  private void reject(String why) {
    if (!why.equals(rejectionReason)) {
      rejectionReason = why;
      reported = false;
    } else if (!reported) {
      reported = true;
      LOG.warn(
          "the files of TLS have changed, but are invalid; the previous ones stay in use: {}", why);
    }
  }

  private void remindOfCas(Instant now) {
    if (files.cas() == null || now.isBefore(nextCaReminder)) {
      return;
    }
    nextCaReminder = now.plus(REMIND);
    for (X509Certificate ca : cas()) {
      Instant end = ca.getNotAfter().toInstant();
      if (end.isBefore(now.plus(SOON))) {
        LOG.warn(
            "the authority {} in {} vouches for nobody after {}; renew or remove it",
            ca.getSubjectX500Principal(),
            files.cas(),
            end);
      }
    }
  }

  private void remind() {
    Instant now = clock.instant();
    remindOfCas(now);
    Instant expiresAt = expiry.at();
    if (expiresAt.isAfter(now.plus(SOON)) || expiry.isOfAuthority() || now.isBefore(nextReminder)) {
      return;
    }
    nextReminder = now.plus(REMIND);
    if (now.isAfter(expiresAt)) {
      LOG.error(
          "the certificate in {} expired at {}: no client accepts it any more; renew it; the server"
              + " uses the new one without a restart",
          files.certificateNames(),
          expiresAt);
    } else {
      LOG.warn(
          "the certificate in {} expires at {}, in {} days; renew it; the server uses the new one"
              + " without a restart",
          files.certificateNames(),
          expiresAt,
          Duration.between(now, expiresAt).toDays());
    }
  }
}
