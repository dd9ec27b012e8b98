package io.raftkv.operator.plan;

import io.raftkv.operator.api.ClusterSpec;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Switches TLS on or off in two rolling restarts. After the first, all nodes accept both TLS and
 * plain connections. The stage follows from the pods and the proven spec, so nothing else is
 * stored.
 */
public final class TlsSwitch {
  private TlsSwitch() {}

  /**
   * Returns the spec that the nodes get next: the user's, or the first stage on the way to it.
   *
   * @param timelines the nodes of each timeline, by its number
   */
  public static ClusterSpec nextSpec(
      ClusterSpec spec, OperatorState state, Map<Integer, NodeSet> timelines) {
    OperatorState.Timeline serving = state.serving();
    if (serving == null || state.lacksDataOf(spec)) {
      return spec; // new nodes never connect to the serving ones
    }
    // The proven spec counts like a pod, because an evicted pod may come back with it.
    OperatorState.Proven proven = state.proven();
    boolean connects =
        Stream.concat(
                Stream.ofNullable(proven).map(OperatorState.Proven::shape),
                timelines.getOrDefault(serving.number(), NodeSet.EMPTY).nodes().stream()
                    .map(Node::pod)
                    .filter(Objects::nonNull)
                    .map(Node.Pod::fingerprint))
            .allMatch(
                fingerprint -> Transport.of(fingerprint.mode()).connectsTo(Transport.of(spec)));
    if (connects) {
      return spec;
    }
    // A spec without TLS may no longer name the Secret with the certificate.
    ClusterSpec withCertificate = spec.tls().applies() || proven == null ? spec : proven.spec();
    return spec.withTls(withCertificate.tls().allowingBoth());
  }
}
