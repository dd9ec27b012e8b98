package io.raftkv.operator.control;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.raftkv.operator.api.ClusterSpec;
import io.raftkv.operator.plan.OperatorState;
import io.raftkv.operator.plan.Problem;
import io.raftkv.operator.plan.Transport;
import io.raftkv.operator.shape.Environment;
import io.raftkv.operator.shape.ObjectNames;
import io.raftkv.operator.shape.Pods;
import io.raftkv.operator.store.StoreClient;
import io.raftkv.operator.tls.Pem;
import io.raftkv.operator.tls.Renewal;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, renews and reads the Kubernetes Secrets on which a cluster's pods depend. An instance
 * serves one reconciliation.
 */
final class Secrets {
  static final String ADMIN_PASSWORD = "admin_password";
  static final String CA_FILE = "ca.crt";

  private static final List<String> AUTH = List.of(ADMIN_PASSWORD, "jwt_secret", "cluster_token");
  private static final SecureRandom RANDOM = new SecureRandom();

  private final ReconcileContext context;
  private final Kube kube;
  private final ObjectNames names;
  private final ClusterSpec spec;
  private final Map<String, Map<String, String>> known = new HashMap<>();

  private @Nullable Problem taken;
  private @Nullable Problem lost;

  Secrets(ReconcileContext context) {
    this.context = context;
    kube = context.kube();
    names = context.names();
    spec = context.spec();
  }

  /** Returns 32 random bytes as text. */
  static String random() {
    byte[] bytes = new byte[32];
    RANDOM.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Returns the text of a new API key. */
  static String randomApiKey() {
    return "rftkv_" + random();
  }

  /**
   * Creates and renews the operator's own Secrets.
   *
   * @param hasNodes whether any node has a pod
   */
  void provide(OperatorState state, boolean hasNodes) {
    if (spec.auth().existingSecret().isEmpty()) {
      String name = names.authSecret(spec);
      Secret present = kube.secret(name);
      Map<String, String> entries = Kube.entries(present);
      if (present == null && hasNodes && name.equals(tokenSecret(state))) {
        lost =
            Problem.Kind.SECRET.because(
                "the Secret "
                    + name
                    + " is gone, and the running nodes would refuse a new cluster_token; bring the Secret back, or set spec.paused and delete all pods to get a new one");
      } else if (present == null || Kube.belongs(present, names)) {
        AUTH.forEach(key -> entries.putIfAbsent(key, random()));
        // Only a store that creates its admin takes the key.
        if (present == null && state.serving() == null && spec.restore().from().isEmpty()) {
          entries.put("admin_key", randomApiKey());
        }
        kube.write(present, context.metadata(name, context.ownersOfData()), entries);
      }
      known.put(name, entries);
    }
    // Running nodes need their certificate until the last of them has another spec.
    specs(state)
        .filter(
            inUse ->
                inUse.tls().usesOwnCa()
                    && !names.tlsSecret(inUse).equals(spec.tls().existingSecret()))
        .findFirst()
        .ifPresent(this::renew);
  }

  private Stream<ClusterSpec> specs(OperatorState state) {
    return state.proven() == null ? Stream.of(spec) : Stream.of(spec, state.proven().spec());
  }

  private void renew(ClusterSpec rules) {
    Renewal renewal = Renewal.of(rules.tls(), names.certificateHosts(rules));
    String name = names.tlsSecret(rules);
    Secret ca = kube.secret(names.caSecret());
    Secret nodes = kube.secret(name);
    for (Secret present : Stream.of(ca, nodes).filter(Objects::nonNull).toList()) {
      if (!Kube.belongs(present, names)) {
        taken =
            Problem.Kind.NAME_TAKEN.because(
                "the Secret "
                    + present.getMetadata().getName()
                    + " exists, and the operator did not make it; delete it, or set spec.tls.existingSecret");
        return;
      }
    }
    Map<String, String> cas = renewal.cas(Kube.entries(ca), context.now());
    kube.write(ca, context.metadata(names.caSecret(), context.ownersOfData()), cas);
    Map<String, String> before = Kube.entries(nodes);
    Map<String, String> after = renewal.nodes(before, cas, context.now());
    kube.write(nodes, context.metadata(name, context.owners()), after);
    known.put(name, after);
    if (!Objects.equals(before.get("tls.crt"), after.get("tls.crt"))) {
      kube.recordEvent(
          context.cluster(),
          false,
          "CertificateIssued",
          "the nodes' new certificate is valid until " + end(after));
    }
    if (Pem.certificates(after.get(CA_FILE)).size()
        > Math.max(1, Pem.certificates(before.get(CA_FILE)).size())) {
      kube.recordEvent(
          context.cluster(),
          false,
          "AuthorityAdded",
          "ca.crt has a further authority, which will sign later certificates; give the file to all clients");
    }
  }

  private Map<String, String> entries(String name) {
    return name.isEmpty()
        ? Map.of()
        : known.computeIfAbsent(name, _ -> Kube.entries(kube.secret(name)));
  }

  /** Returns why no pod can be made from the spec; null if nothing prevents it. */
  @Nullable Problem blocker(OperatorState state) {
    String rejectionReason = Environment.rejectionReason(spec);
    if (rejectionReason != null) {
      return Problem.Kind.SPEC.because(rejectionReason);
    }
    boolean restores = !spec.restore().from().isEmpty() && state.lacksDataOf(spec);
    ClusterSpec.Encryption encryption = spec.encryption();
    return Stream.of(
            spec.tls().usesOwnCa() ? taken : null,
            lost,
            missingEntries(
                "auth",
                names.authSecret(spec),
                spec.auth().applies() ? AUTH : List.of("cluster_token")),
            restores ? null : changedToken(tokenSecret(state)),
            missingEntries(
                "tls",
                spec.tls().applies() ? names.tlsSecret(spec) : "",
                List.of("tls.crt", "tls.key", CA_FILE)),
            missingEntries("backup", spec.backup().existingSecret(), List.of()),
            missingEntries("restore", restores ? spec.restore().existingSecret() : "", List.of()),
            missingEntries(
                "encryption",
                encryption.existingSecret(),
                encryption.key().isEmpty() ? List.of("keys") : List.of()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Returns the Secret by whose token alone the nodes connect; empty if there is none. */
  private String tokenSecret(OperatorState state) {
    OperatorState.Proven proven = state.proven();
    return proven != null && Transport.of(proven.shape().mode()) == Transport.TOKEN
        ? names.authSecret(proven.spec())
        : "";
  }

  /** Returns the problem of another Secret whose token the running nodes would refuse. */
  private @Nullable Problem changedToken(String before) {
    String token = entries(before).get("cluster_token");
    String after = names.authSecret(spec);
    return token == null || token.equals(entries(after).get("cluster_token"))
        ? null
        : Problem.Kind.SECRET.because(
            "the nodes connect by the cluster_token of the Secret "
                + before
                + "; copy it into the Secret "
                + after);
  }

  private @Nullable Problem missingEntries(String section, String name, List<String> keys) {
    Map<String, String> entries = entries(name);
    List<String> missing = keys.stream().filter(key -> !entries.containsKey(key)).toList();
    if (name.isEmpty() || (!entries.isEmpty() && missing.isEmpty())) {
      return null;
    }
    return Problem.Kind.SECRET.because(
        "the Secret "
            + name
            + " for spec."
            + section
            + (entries.isEmpty()
                ? " is missing or empty"
                : " lacks " + String.join(", ", missing)));
  }

  /** Returns a text that changes with the secrets that a server reads only at its start. */
  String fingerprint() {
    Map<String, String> auth = entries(names.authSecret(spec));
    return auth.get("cluster_token")
        + (spec.auth().applies() ? auth.get("jwt_secret") : "")
        + entries(spec.backup().existingSecret());
  }

  /** Returns a text that changes with the Secret of the restore. */
  String restoreFingerprint() {
    return entries(spec.restore().existingSecret()).toString();
  }

  /** Returns the client for the nodes of the present spec, of the proven one, and of the pods. */
  StoreClient client(StoreClients clients, OperatorState state, Collection<Pod> pods) {
    String cas = cas(specs(state), pods);
    String password =
        Stream.concat(
                new Pods(names, spec).passwordSecrets(pods), specs(state).map(names::authSecret))
            .map(name -> entries(name).get(ADMIN_PASSWORD))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse("");
    return clients.of(names, cas, password);
  }

  /** Returns the CAs that clients of these pods must trust; null without TLS. */
  @Nullable String cas(Collection<Pod> pods) {
    String cas = cas(Stream.of(spec), pods);
    return cas.isEmpty() ? null : cas;
  }

  /**
   * Returns the CAs of the specs and the pods. A pod may have its certificate from a spec that was
   * changed before all nodes had it.
   */
  private String cas(Stream<ClusterSpec> specs, Collection<Pod> pods) {
    return Stream.concat(
            specs.filter(inUse -> inUse.tls().applies()).map(names::tlsSecret),
            Pods.tlsSecrets(pods).sorted())
        .map(name -> entries(name).get(CA_FILE))
        .filter(Objects::nonNull)
        .distinct()
        .collect(Collectors.joining("\n"));
  }

  /** Returns when the nodes' certificate ends; null if they have none. */
  @Nullable String certificateEnd() {
    return spec.tls().applies() ? end(entries(names.tlsSecret(spec))) : null;
  }

  private static @Nullable String end(Map<String, String> entries) {
    return Pem.certificates(entries.get("tls.crt")).stream()
        .findFirst()
        .map(certificate -> Conditions.time(certificate.getNotAfter().toInstant()))
        .orElse(null);
  }
}
