package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SecurityGuardTest {
  private final ErasableGroup live = new ErasableGroup();
  @TempDir private Path data;

  private SecurityGuard guard(String flags) {
    String[] all = ("--raft.enabled --auth.jwt-secret=s " + flags).strip().split(" ", -1);
    ConfigOutcome outcome =
        ConfigSource.load(all, Map.of("RAFTKV_STORAGE__DATA_DIR", data.toString()), false, "1");
    return new SecurityGuard(
        assertInstanceOf(ConfigOutcome.Run.class, outcome).configuration(),
        live.group.stateMachine());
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
    User admin =
        new User(new UUID(1, 1), "admin", "hash", Role.ADMIN, Scope.ALL, false, false, 0, 1, 1);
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
}
