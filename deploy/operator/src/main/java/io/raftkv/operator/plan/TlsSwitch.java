package io.raftkv.operator.plan;

import io.raftkv.operator.api.ClusterSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Changes the {@link Transport} of a cluster in rolling restarts, so that all nodes can always
 * connect. The stage follows from the pods and the proven spec, so nothing else is stored.
 *
 * <p>The nodes get the wanted transport once it connects to all present ones. Until then they get a
 * transport that also allows plain links. An upgrade from 1.3.0 goes from {@code PLAIN} over {@code
 * TOKEN_OR_PLAIN} to {@code TOKEN}. Switching TLS on then goes over {@code TLS_OR_PLAIN} to {@code
 * TLS}.
 */
public final class TlsSwitch {
  /** The spec and the transport of the next pods. */
  public record Stage(ClusterSpec spec, Transport transport) {}

  private TlsSwitch() {}

  /**
   * Returns what the nodes get next: the user's spec, or a stage on the way to it.
   *
   * @param timelines the nodes of each timeline, by its number
   */
  public static Stage next(ClusterSpec spec, OperatorState state, Map<Integer, NodeSet> timelines) {
    OperatorState.Timeline serving = state.serving();
    OperatorState.Proven proven = state.proven();
    Transport wanted =
        proven != null && mayPredateTokens(spec, proven) ? Transport.PLAIN : Transport.of(spec);
    if (serving == null || state.lacksDataOf(spec)) {
      return new Stage(spec, wanted); // new nodes never connect to the serving ones
    }
    // The proven spec counts like a pod, because an evicted pod may come back with it.
    List<Transport> present =
        Stream.concat(
                Stream.ofNullable(proven).map(OperatorState.Proven::shape),
                timelines.getOrDefault(serving.number(), NodeSet.EMPTY).nodes().stream()
                    .map(Node::pod)
                    .filter(Objects::nonNull)
                    .map(Node.Pod::fingerprint))
            .map(fingerprint -> Transport.of(fingerprint.mode()))
            .toList();
    Predicate<Transport> connects = transport -> present.stream().allMatch(transport::connectsTo);
    // A node of 1.3.0 that accepts both TLS and plain links cannot prove the token.
    if (connects.test(wanted)
        && !(wanted == Transport.TOKEN && present.contains(Transport.TLS_OR_PLAIN))) {
      return new Stage(spec, wanted);
    }
    if (!wanted.hasTls() && connects.test(Transport.TOKEN_OR_PLAIN)) {
      return new Stage(spec, Transport.TOKEN_OR_PLAIN);
    }
    // A spec without TLS may no longer name the Secret with the certificate.
    ClusterSpec withCertificate = spec.tls().applies() || proven == null ? spec : proven.spec();
    return new Stage(spec.withTls(withCertificate.tls().allowingBoth()), Transport.TLS_OR_PLAIN);
  }

  /**
   * Returns whether the nodes have had plain links with a tag such as {@code stable}, and keep that
   * tag. It may stand for 1.3.0, which a restart would not make any safer.
   */
  private static boolean mayPredateTokens(ClusterSpec spec, OperatorState.Proven proven) {
    return spec.majorVersion().isEmpty()
        && spec.version().equals(proven.spec().version())
        && Transport.of(proven.shape().mode()) == Transport.PLAIN
        && Transport.of(proven.spec()) == Transport.TOKEN
        && Transport.of(spec) == Transport.TOKEN;
  }
}
