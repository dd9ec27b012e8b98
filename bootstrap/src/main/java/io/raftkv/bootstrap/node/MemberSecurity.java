package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.problem.Problem;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.SecuritySettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.TlsSettings;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Compares the security settings of a member that has a new folder with those of the other members.
 * The node serves keys once a majority has reported, unless it omits a setting of some member.
 *
 * <p>Each member is compared only once, so that it can switch a setting on later. {@link
 * SecurityGuard} stores the progress. Thread-safe.
 */
@Singleton
public final class MemberSecurity implements SecurityGate {
  private static final Logger LOG = LogManager.getLogger(MemberSecurity.class);

  /** The line of a folder that has not had the reports of a majority. */
  static final String PENDING = DataDirectory.MEMBERS_PENDING;

  private static final String AWAITED = "awaited-member ";
  private static final String EXPECTED = "expected-setting ";

  /**
   * The line and the report of a member whose cluster has had {@code tls.peer_check_address} since
   * its creation. Other clusters may run on certificates that the check would refuse.
   */
  private static final String CHECKABLE = "addresses-checkable";

  /** The start of a reported line that names a member's host, for {@link #admittedHosts}. */
  private static final String HOST = "member-host ";

  private final Configuration configuration;
  private final Cluster cluster;
  private final ReadGate readGate;
  private final List<String> mandatory;

  /** The members that had not reported when a majority had. Guarded by this. */
  private final Set<String> awaited = new TreeSet<>();

  /** The settings of the members that were compared. Guarded by this. */
  private final Set<String> expected = new TreeSet<>();

  private volatile List<String> hostLines = List.of();
  private volatile boolean isPending;
  private volatile boolean isCheckable;
  private volatile @Nullable Problem problem;

  @Inject
  MemberSecurity(Configuration configuration, Cluster cluster, ReadGate readGate) {
    this.configuration = configuration;
    this.cluster = cluster;
    this.readGate = readGate;
    mandatory = SecuritySettings.mandatory(configuration);
  }

  /** Continues with the {@link #lines} of the last run. Call this before the node listens. */
  synchronized void resume(List<String> lines) {
    isPending = lines.contains(PENDING);
    setCheckable(
        lines.contains(CHECKABLE)
            || (isPending && configuration.isSet(TlsSettings.PEER_CHECK_ADDRESS)));
    for (String line : lines) {
      if (line.startsWith(AWAITED)) {
        awaited.add(line.substring(AWAITED.length()));
      } else if (line.startsWith(EXPECTED)) {
        expected.add(line.substring(EXPECTED.length()));
      }
    }
    findMissing();
  }

  /** Returns what the next run must know. */
  synchronized List<String> lines() {
    List<String> lines = new ArrayList<>(isPending ? List.of(PENDING) : List.of());
    if (isCheckable) {
      lines.add(CHECKABLE);
    }
    awaited.forEach(member -> lines.add(AWAITED + member));
    if (problem != null) {
      expected.forEach(setting -> lines.add(EXPECTED + setting));
    }
    return lines;
  }

  private void setCheckable(boolean checkable) {
    isCheckable = checkable;
    if (!checkable
        && verifiesPeers(configuration)
        && configuration.value(TlsSettings.PEER_CHECK_ADDRESS).isEmpty()) {
      LOG.warn(
          "the addresses of calling nodes are not checked, since this cluster was created without"
              + " that check; if their certificates name them, set"
              + " RAFTKV_TLS__PEER_CHECK_ADDRESS=true");
    }
  }

  private static boolean verifiesPeers(Configuration configuration) {
    return TlsSettings.requiresPeerTls(configuration)
        && !configuration.value(TlsSettings.PEER_SELF_SIGNED)
        && !TlsSettings.trustsSystemCas(configuration);
  }

  /** Returns what this node reports to the other members. */
  List<String> reported() {
    return Stream.of(mandatory, isCheckable ? List.of(CHECKABLE) : List.<String>of(), hostLines)
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns the hosts of which a calling node's certificate must name one. There are none if
   * clients cannot be mistaken for nodes, or if this node knows no member yet.
   *
   * <p>The members that others report count too. A node that was down while a member was added
   * would otherwise refuse that member, which may be the leader.
   */
  List<String> admittedHosts() {
    if (!TlsSettings.sharesCasWithClients(configuration) || cluster.lastReported().isEmpty()) {
      return List.of();
    }
    Stream<String> reported =
        cluster.securitySettings().values().stream()
            .flatMap(List::stream)
            .filter(line -> line.startsWith(HOST))
            .map(line -> line.substring(HOST.length()));
    return Stream.concat(hosts().stream(), reported).distinct().toList();
  }

  /** Returns whether a calling node's certificate must name its address. */
  boolean checksAddresses() {
    return checksAddresses(configuration, isCheckable, isPending);
  }

  /** Works as {@link #checksAddresses()} for a member with a new folder. */
  static boolean checksAddressesAtFirst(Configuration configuration) {
    return checksAddresses(
        configuration, configuration.isSet(TlsSettings.PEER_CHECK_ADDRESS), true);
  }

  private static boolean checksAddresses(
      Configuration configuration, boolean isCheckable, boolean isPending) {
    // A joining node learns of its cluster only by being called.
    boolean joins =
        isPending
            && (configuration.value(MemberSettings.AWAIT_ADMISSION)
                || !configuration.value(Settings.JOIN_ADDR).isEmpty());
    return configuration
        .value(TlsSettings.PEER_CHECK_ADDRESS)
        .orElse(isCheckable && !joins && verifiesPeers(configuration));
  }

  static String hostOf(String address) {
    return address.replaceFirst(":\\d+$", "");
  }

  /** Returns the hosts of the present and the initial members. */
  List<String> hosts() {
    return Stream.concat(
            cluster.lastReported().stream().map(Cluster.Member::address),
            configuration.value(Settings.INITIAL_CLUSTER).values().stream())
        .map(MemberSecurity::hostOf)
        .toList();
  }

  /** Compares the reports that have arrived. */
  synchronized void compare() {
    if (TlsSettings.sharesCasWithClients(configuration)) {
      hostLines =
          cluster.lastReported().stream()
              .map(one -> HOST + hostOf(one.address()))
              .distinct()
              .toList();
    }
    if (!isPending && awaited.isEmpty()) {
      return;
    }
    boolean knowsMembers = readGate.hasCaughtUp(); // the log may still hold changes of members
    List<Cluster.Member> members = cluster.lastReported();
    Map<String, List<String>> reported = cluster.securitySettings();
    reported.forEach(
        (member, settings) -> {
          if (isPending || awaited.remove(member)) {
            expected.addAll(settings);
            if (isCheckable && !settings.contains(CHECKABLE)) {
              setCheckable(false);
            }
          }
        });
    findMissing();
    if (!knowsMembers || members.isEmpty()) {
      return;
    }
    List<Cluster.Member> silent =
        members.stream().filter(member -> !reported.containsKey(member.id())).toList();
    List<String> names = silent.stream().map(Cluster.Member::id).toList();
    awaited.retainAll(names); // the others were removed
    if (isPending && 2 * voters(silent) < voters(members)) {
      awaited.addAll(names);
      isPending = false;
    }
  }

  /** Returns why this new node must not join a member with these settings; null if it may. */
  synchronized @Nullable String joinRefusal(List<String> settings) {
    expected.addAll(settings);
    findMissing();
    Problem found = problem;
    return found == null ? null : found.message();
  }

  private static long voters(List<Cluster.Member> members) {
    return members.stream().filter(Cluster.Member::voter).count();
  }

  private void findMissing() {
    List<String> missing = SecuritySettings.missing(configuration, expected);
    if (missing.isEmpty()) {
      return;
    }
    Problem found =
        new Problem(
            Problem.Kind.UNAVAILABLE,
            "setting_missing",
            "this node serves no keys, because it lacks security settings of other members;"
                + " restart it with them, or switch them off: "
                + String.join(", ", missing));
    if (!found.equals(problem)) {
      problem = found;
      LOG.error("{}", found.message());
    }
  }

  @Override
  public boolean isPending() {
    if (isPending) {
      compare();
    }
    return isPending && problem == null;
  }

  @Override
  public CompletableFuture<@Nullable Refusal> whenKnown() {
    return readGate
        .whenCaughtUp()
        .thenCompose(
            reached ->
                reached.refusal() != null || !isPending()
                    ? CompletableFuture.<@Nullable Refusal>completedFuture(reached.refusal())
                    : askMembers());
  }

  private CompletableFuture<@Nullable Refusal> askMembers() {
    return cluster
        .members()
        .<@Nullable Refusal>thenApply(_ -> isPending() ? Refusal.RECOVERING : null);
  }

  @Override
  public @Nullable Problem problem() {
    return problem;
  }
}
