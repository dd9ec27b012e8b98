package io.raftkv.application.admission;

import io.raftkv.application.api.Arrival;
import io.raftkv.application.problem.Problem;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rule that a node without access control serves only its own machine, until its owner says who
 * may come. Immutable.
 *
 * <p>A browser on that machine is a way in too: a web page can point its own host name at 127.0.0.1
 * (DNS rebinding). The browser then sends that name as {@code Host}. So a plain HTTP request must
 * name an IP address, localhost, or a name of the node. With TLS, the certificate refutes a foreign
 * name.
 */
public final class LocalOnly {
  public static final String CODE = "local_only";

  /** The rule of a node whose owner has decided on access control, for it or against it. */
  public static final LocalOnly OFF = new LocalOnly(false, false, Set.of());

  private static final Problem OTHER_MACHINE =
      problem("serves only its own machine, and not through a proxy");
  private static final Problem OTHER_NAME =
      problem("serves only under its own names, such as localhost");

  private final boolean isOn;
  private final boolean requiresCertificates;
  private final Set<String> names;

  private LocalOnly(boolean isOn, boolean requiresCertificates, Set<String> names) {
    this.isOn = isOn;
    this.requiresCertificates = requiresCertificates;
    this.names = names;
  }

  /**
   * Returns the rule of a node whose owner has not decided.
   *
   * @param requiresCertificates whether each client with TLS has shown a trusted certificate, which
   *     counts as access control
   * @param names the node's host names
   */
  public static LocalOnly on(boolean requiresCertificates, Collection<String> names) {
    return new LocalOnly(
        true,
        requiresCertificates,
        names.stream().map(LocalOnly::normalized).collect(Collectors.toUnmodifiableSet()));
  }

  private static Problem problem(String rule) {
    return new Problem(
        Problem.Kind.FORBIDDEN,
        CODE,
        "this node has no access control, so it "
            + rule
            + "; switch access control on with auth.enabled: true and an auth.jwt_secret, or open"
            + " the node to everybody with auth.enabled: false");
  }

  boolean isOn() {
    return isOn;
  }

  /** Returns whether callers on other machines are refused, whatever they show. */
  public boolean refusesOtherMachines() {
    return isOn && !requiresCertificates;
  }

  /** Returns why a caller without credentials is refused; null if the caller is served. */
  @Nullable Problem refusal(Arrival arrival) {
    if (!isOn || (requiresCertificates && arrival.hasTls())) {
      return null;
    }
    if (!arrival.isFromThisMachine()) {
      return OTHER_MACHINE;
    }
    String host = arrival.host();
    return host == null || arrival.hasTls() || isOwn(host) ? null : OTHER_NAME;
  }

  private boolean isOwn(String host) {
    if (host.startsWith("[")) {
      return true; // an IPv6 address
    }
    int colon = host.indexOf(':');
    String name = normalized(colon < 0 ? host : host.substring(0, colon));
    return name.equals("localhost")
        || isIpv4Address(name)
        || name.endsWith(".localhost")
        || names.contains(name);
  }

  /** Browsers never look up a name that consists of digits and dots. */
  private static boolean isIpv4Address(String name) {
    return name.chars().allMatch(letter -> letter == '.' || (letter >= '0' && letter <= '9'));
  }

  private static String normalized(String name) {
    return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
        .toLowerCase(Locale.ROOT);
  }
}
