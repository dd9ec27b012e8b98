package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.ConfigSource;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SecurityGuardTest {
  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(50, 1 << 20), InstantSource.system());
  @TempDir private Path data;

  @AfterEach
  void close() {
    live.close();
  }

  private SecurityGuard guard(String flags) {
    String[] all = ("--raft.enabled --auth.jwt-secret=s " + flags).strip().split(" ", -1);
    ConfigOutcome outcome =
        ConfigSource.load(all, Map.of("RAFTKV_STORAGE__DATA_DIR", data.toString()), false, "1");
    return new SecurityGuard(
        assertInstanceOf(ConfigOutcome.Run.class, outcome).configuration(), live.machine());
  }

  private SecurityGuard start(String flags) throws IOException {
    SecurityGuard guard = guard(flags);
    assertNull(guard.rejectionReason());
    Files.writeString(data.resolve("member.properties"), "");
    guard.save();
    guard.tick(() -> false);
    return guard;
  }

  private void writeKey() {
    var _ =
        live.store()
            .put(new Command.Put(Key.of("a"), Value.EMPTY, 0, Precondition.NONE), null)
            .join();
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
    writeKey();
    live.access().createFirstAdmin();
    assertTrue(start("").requiresCredentials());
    assertTrue(start("").requiresCredentials());
    assertFalse(start("--auth=false").requiresCredentials());
    assertFalse(start("").requiresCredentials());
  }

  @Test
  void aMemberOfANewClusterClosesWhenAnotherCreatesTheAdmin() throws IOException {
    SecurityGuard guard = start("");
    assertFalse(guard.requiresCredentials());
    live.access().createFirstAdmin();
    assertTrue(guard.requiresCredentials());
  }

  @Test
  void aMemberOfAnOpenStoreStaysOpenWhileTheOthersSwitch() throws IOException {
    writeKey();
    SecurityGuard guard = start("");
    live.access().createFirstAdmin();
    assertFalse(guard.requiresCredentials());
    assertFalse(start("").requiresCredentials());
  }

  @Test
  void aFolderOfAnEarlierVersionStaysOpen() throws IOException {
    Files.writeString(data.resolve("member.properties"), "");
    live.access().createFirstAdmin();
    assertFalse(start("").requiresCredentials());
  }
}
