package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.MarkerFile;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.problem.Problem;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HostPort;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SecurityGuardTest {
  private static final String TOKEN = "--raft.cluster-token=Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o";

  private final ErasableGroup live = new ErasableGroup();
  private final Map<String, List<String>> reported =
      new HashMap<>(Map.of("n1", List.of(), "n2", List.of(), "n3", List.of()));
  private ReadGate readGate = live.group.readGate();
  private @Nullable MemberSecurity members; // of the last start
  @TempDir private Path data;

  @BeforeEach
  void catchUp() {
    var _ = readGate.whenCaughtUp().join();
  }

  /** Returns a cluster of three voters, which knows only the members and their reports. */
  private Cluster cluster() {
    List<Cluster.Member> voters =
        Stream.of("n1", "n2", "n3")
            .map(
                name ->
                    new Cluster.Member(
                        name,
                        name + ".test:1",
                        true,
                        "",
                        null,
                        null,
                        0,
                        0,
                        0,
                        null,
                        null,
                        Map.of()))
            .toList();
    return (Cluster)
        Proxy.newProxyInstance(
            Cluster.class.getClassLoader(),
            new Class<?>[] {Cluster.class},
            (_, method, _) -> method.getName().equals("lastReported") ? voters : reported);
  }

  private MemberSecurity members() {
    return Objects.requireNonNull(members);
  }

  private SecurityGuard guard(String flags) {
    String mode = flags.contains("--raft.enabled") ? "" : "--raft.enabled ";
    String[] all = (mode + "--auth.jwt-secret=s " + flags).strip().split(" ", -1);
    ConfigOutcome outcome =
        ConfigSource.load(all, Map.of("RAFTKV_STORAGE__DATA_DIR", data.toString()), false, "1");
    Configuration configuration =
        assertInstanceOf(ConfigOutcome.Run.class, outcome).configuration();
    members = new MemberSecurity(configuration, cluster(), readGate);
    return new SecurityGuard(
        configuration, DataDirectory.read(data), new ClusterState(live.group, () -> null), members);
  }

  private SecurityGuard start(String flags) throws IOException {
    SecurityGuard guard = guard(flags);
    assertNull(guard.rejectionReason());
    Files.writeString(data.resolve("member.properties"), "");
    guard.save();
    guard.tick(() -> false);
    return guard;
  }

  private void createAdmin() {
    createAdmin(false);
  }

  private void createAdmin(boolean hasDefaultPassword) {
    User admin =
        new User(
            new UUID(1, 1),
            "admin",
            "hash",
            Role.ADMIN,
            Scope.ALL,
            false,
            hasDefaultPassword,
            0,
            1,
            1);
    live.write(new Command.ChangeAccess(new AccessChange.CreateFirstAdmin(admin, null)));
  }

  @ParameterizedTest
  @CsvSource({
    "--auth, '', auth.enabled",
    "--auth, --auth=false,",
    "--tls, '', tls.enabled",
    "--tls --tls.allow-plain, '',",
    "--tls --tls.enable-mtls, --tls, tls.enable_mtls",
    "--tls --tls.enable-mtls, --tls --tls.allow-plain,",
    "--tls --tls.enable-mtls --tls.crl-file=a, --tls=false,",
    TOKEN + ", '', raft.cluster_token",
    TOKEN + ", --tls.peer-allow-plain, raft.cluster_token",
    TOKEN + ", --tls.peer-enabled=false,",
    TOKEN + ", --tls,",
    TOKEN + " --tls.peer-allow-plain, '',",
    "--tls.peer-enabled=true, '', tls.peer_enabled",
    "--tls --tls.peer-ca-file=a, --tls, tls.peer_ca_file",
    "--tls --tls.peer-ca-file=a, --tls --tls.peer-ca-file=,"
  })
  void aMemberLosesASettingOnlyOnPurpose(String before, String now, @Nullable String missing)
      throws IOException {
    start(before);
    String reason = guard(now).rejectionReason();
    assertEquals(missing, reason == null ? null : reason.replaceAll(".*: | \\(.*", ""));
  }

  @Test
  void withClientCertificatesOnlyTheHostsOfMembersAreAdmitted() throws IOException {
    start("--tls --tls.enable-mtls");
    assertEquals(List.of("n1.test", "n2.test", "n3.test"), members().admittedHosts());
    reported.put("n2", members().reported().stream().map(one -> one.replace("n3", "n4")).toList());
    assertEquals(List.of("n1.test", "n2.test", "n3.test", "n4.test"), members().admittedHosts());
    start("--tls --tls.enable-mtls --tls.peer-names=n1");
    assertEquals(List.of(), members().admittedHosts());
  }

  @Test
  void aRestoredStoreWithAnAdminStaysClosedUntilItIsOpened() throws IOException {
    live.put();
    createAdmin();
    assertTrue(start("").requiresCredentials());
    assertTrue(start("").requiresCredentials());
    assertFalse(start("--auth=false").requiresCredentials());
    assertFalse(start("").requiresCredentials());
  }

  @Test
  void aMemberOfANewClusterClosesWhenAnotherCreatesTheAdmin() throws IOException {
    SecurityGuard guard = start("");
    assertFalse(guard.requiresCredentials());
    createAdmin();
    assertTrue(guard.requiresCredentials());
  }

  @Test
  void aMemberOfAnOpenStoreStaysOpenWhileTheOthersSwitch() throws IOException {
    live.put();
    SecurityGuard guard = start("");
    createAdmin();
    assertFalse(guard.requiresCredentials());
    assertFalse(start("").requiresCredentials());
  }

  @Test
  void aFolderOfAnEarlierVersionStaysOpen() throws IOException {
    Files.writeString(data.resolve("member.properties"), "");
    createAdmin();
    assertFalse(start("").requiresCredentials());
  }

  @Test
  void aRestoredStoreStaysClosedIfItsFirstStartIsKilled() throws IOException {
    live.put();
    createAdmin();
    SecurityGuard killed = guard("");
    assertNull(killed.rejectionReason());
    killed.prepare();
    Files.writeString(data.resolve("member.properties"), "");
    assertTrue(start("").requiresCredentials());
  }

  @Test
  void aRefusedFirstStartLeavesNoFile() throws IOException {
    SecurityGuard guard = guard("");
    assertNull(guard.rejectionReason());
    guard.prepare();
    guard.refused();
    assertFalse(Files.exists(data.resolve("security-settings")));
  }

  @Test
  void aRefusedStartKeepsAFileWithoutSettings() throws IOException {
    MarkerFile.write(data, "security-settings", "", "");
    String before = Files.readString(data.resolve("security-settings"));
    SecurityGuard guard = guard("");
    assertNull(guard.rejectionReason());
    guard.prepare();
    guard.refused();
    assertEquals(before, Files.readString(data.resolve("security-settings")));
  }

  /** Returns the first setting that the last start lacks, or null. */
  private @Nullable String lacking() {
    Problem problem = members().problem();
    return problem == null ? null : problem.message().replaceAll(".*: | \\(.*", "");
  }

  @ParameterizedTest
  @CsvSource({
    "auth.enabled, '', auth.enabled",
    "tls.enabled, --tls.peer-enabled=true, tls.enabled",
    "tls.enable_mtls, --tls, tls.enable_mtls",
    "tls.enable_mtls, --tls --tls.enable-mtls=false,",
    "tls.crl_file, --tls --tls.enable-mtls, tls.crl_file",
    "tls.peer_names, --tls, tls.peer_names",
    "tls.of_a_later_version, --tls,"
  })
  void aNewMemberMustNotOmitASettingOfAnother(String theirs, String flags, @Nullable String missing)
      throws IOException {
    reported.put("n2", List.of(theirs));
    start(flags);
    assertEquals(missing, lacking());
  }

  @Test
  void aMemberLacksTheSettingUntilItIsGiven() throws IOException {
    reported.put("n2", List.of("tls.enable_mtls"));
    start("--tls");
    reported.clear();
    start("--tls");
    assertEquals("tls.enable_mtls", lacking());
    start("--tls --tls.enable-mtls=false");
    assertNull(lacking());
    assertFalse(members().isPending());
  }

  @Test
  void aNewMemberWaitsForItsLogAndAMajorityEvenAfterARestart() throws IOException {
    readGate = new ReadGate(live.group.replication().barrier());
    start("");
    assertTrue(members().isPending());
    catchUp();
    reported.keySet().retainAll(List.of("n1"));
    start("");
    assertTrue(members().isPending());
    reported.put("n2", List.of());
    assertFalse(members().isPending());
  }

  @Test
  void eachMemberIsComparedOnceEvenIfItStartsLate() throws IOException {
    reported.remove("n3");
    start("--tls");
    reported.put("n2", List.of("tls.enable_mtls")); // a rolling restart
    SecurityGuard guard = start("--tls");
    assertNull(lacking());
    reported.put("n3", List.of("tls.enable_mtls"));
    guard.tick(() -> false);
    assertEquals("tls.enable_mtls", lacking());
  }

  @ParameterizedTest
  @CsvSource({"addresses-checkable, true", "tls.enabled, false"})
  void aJoiningMemberChecksAddressesIfItsClusterDoes(String theirs, boolean checks)
      throws IOException {
    String flags = "--tls --tls.peer-check-address=auto --raft.await-admission";
    reported.clear();
    SecurityGuard guard = start(flags);
    assertFalse(members().checksAddresses());
    reported.putAll(Map.of("n2", List.of(theirs), "n3", List.of(theirs)));
    guard.tick(() -> false);
    assertEquals(checks, members().checksAddresses());
    start(flags);
    assertEquals(checks, members().checksAddresses());
    assertEquals(checks, members().reported().contains("addresses-checkable"));
  }

  @ParameterizedTest
  @CsvSource({"false, auto, true", "false, false, false", "true, auto, false", "true, true, true"})
  void anOldFolderChecksAddressesOnlyOnRequest(boolean isOld, String setting, boolean checks)
      throws IOException {
    if (isOld) {
      Files.writeString(data.resolve("member.properties"), "");
    }
    reported.clear();
    start("--tls --tls.peer-check-address=" + setting);
    assertEquals(checks, members().checksAddresses());
  }

  @Test
  void aFolderOfAnEarlierVersionIsNotCompared() throws IOException {
    Files.writeString(data.resolve("member.properties"), "");
    reported.put("n2", List.of("tls.enable_mtls"));
    start("--tls");
    assertFalse(members().isPending());
    assertNull(lacking());
  }

  @ParameterizedTest
  @CsvSource({"--auth, --auth", "--auth, --auth=false", "--tls, --tls=false"})
  void aStandaloneServerThatLacksASettingListensOnLoopbackUntilItIsGiven(String before, String cure)
      throws IOException {
    String alone = "--raft.enabled=false ";
    HostPort everywhere = new HostPort("", 8080);
    assertEquals(everywhere, start(alone + before).narrow(everywhere));
    assertEquals("127.0.0.1:8080", start(alone).narrow(everywhere).toString());
    assertEquals("127.0.0.1:8080", start(alone).narrow(everywhere).toString());
    assertEquals(everywhere, start(alone + cure).narrow(everywhere));
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void aStandaloneServerThatLacksAuthStaysClosedUnlessItsAdminHasTheDefaultPassword(
      boolean hasDefaultPassword, boolean isClosed) throws IOException {
    String alone = "--raft.enabled=false ";
    start(alone + "--auth");
    createAdmin(hasDefaultPassword);
    assertEquals(isClosed, start(alone).requiresCredentials());
    assertEquals(isClosed, start(alone + "--auth=auto").requiresCredentials());
    assertFalse(start(alone + "--auth=false").requiresCredentials());
    assertFalse(start(alone).requiresCredentials());
  }

  @ParameterizedTest
  @CsvSource({
    "'', tls.enabled",
    "--tls, tls.enable_mtls",
    "--tls --tls.enable-mtls, tls.crl_file",
    "--tls=false,"
  })
  void aStandaloneServerStopsCheckingCertificatesOnlyOnPurpose(String now, @Nullable String missing)
      throws IOException {
    String alone = "--raft.enabled=false ";
    start(alone + "--tls --tls.enable-mtls --tls.crl-file=a");
    String reason = guard(alone + now).rejectionReason();
    assertEquals(missing, reason == null ? null : reason.replaceAll(".*: | \\(.*", ""));
  }
}
