package io.raftkv.bootstrap.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The check that a node calls from a host that its certificate names. Thread-safe. */
public final class CallerAddresses {
  private final BooleanSupplier isOn;
  private final Supplier<List<String>> memberHosts;
  private final Function<String, List<InetAddress>> addressesOf;
  private final Function<InetAddress, String> nameOf;

  public CallerAddresses(BooleanSupplier isOn, Supplier<List<String>> memberHosts) {
    this(isOn, memberHosts, CallerAddresses::resolve, InetAddress::getCanonicalHostName);
  }

  CallerAddresses(
      BooleanSupplier isOn,
      Supplier<List<String>> memberHosts,
      Function<String, List<InetAddress>> addressesOf,
      Function<InetAddress, String> nameOf) {
    this.isOn = isOn;
    this.memberHosts = memberHosts;
    this.addressesOf = addressesOf;
    this.nameOf = nameOf;
  }

  boolean areChecked() {
    return isOn.getAsBoolean();
  }

  /** Checks a trusted certificate. One without hosts passes, as in etcd. May wait for the DNS. */
  void check(X509Certificate certificate, InetAddress caller) throws CertificateException {
    Collection<List<?>> all =
        Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
    List<String> addresses = ofKind(all, AllowedNames.IP_ADDRESS);
    List<String> names = ofKind(all, AllowedNames.DNS_NAME);
    if (addresses.stream().map(InetAddress::ofLiteral).anyMatch(caller::equals)
        || (names.isEmpty() ? addresses.isEmpty() : isNamed(caller, names))) {
      return;
    }
    throw new CertificateException(
        "it calls from "
            + caller.getHostAddress()
            + ", but the certificate names only "
            + Stream.concat(addresses.stream(), names.stream()).toList()
            + "; add that address, or set tls.peer_check_address=false"
            + " (--peer-skip-client-san-verification)");
  }

  /**
   * The members' hosts come first. They are known to resolve, and the JDK finds only one of an
   * address's names, which may not be the one that a wildcard covers.
   */
  private boolean isNamed(InetAddress caller, List<String> names) {
    return Stream.concat(
                memberHosts.get().stream().filter(host -> cover(names, host)),
                names.stream().filter(name -> !name.startsWith("*.")))
            .distinct()
            .anyMatch(host -> addressesOf.apply(host).contains(caller))
        || cover(names, nameOf.apply(caller));
  }

  private static boolean cover(List<String> names, String host) {
    String lower = host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    return names.stream()
        .anyMatch(
            name -> name.startsWith("*.") ? lower.endsWith(name.substring(1)) : lower.equals(name));
  }

  private static List<String> ofKind(Collection<List<?>> alternativeNames, int kind) {
    return alternativeNames.stream()
        .filter(name -> (Integer) name.get(0) == kind)
        .map(name -> String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))
        .toList();
  }

  private static List<InetAddress> resolve(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException unknown) {
      return List.of();
    }
  }
}
