package io.raftkv.member.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.shedlock.RaftKvLockProvider;
import io.raftkv.member.RaftKvMember;
import io.raftkv.testkit.LoopbackPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs ShedLock's own tests of a provider against a member. */
final class ShedLockContractIT extends AbstractExtensibleLockProviderIntegrationTest {
  private static RaftKvMember member;

  @BeforeAll
  static void start(@TempDir Path directory) {
    member =
        RaftKvMember.builder("a", directory).members("a=127.0.0.1:" + LoopbackPort.next()).start();
    member.ready().join();
  }

  @AfterAll
  static void close() {
    member.close();
  }

  /** The store looks for expired keys at intervals, which are longer than ShedLock's 50 ms. */
  @Test
  @Override
  public void shouldTimeout() throws InterruptedException {
    doTestTimeout(Duration.ofSeconds(2));
  }

  @Override
  protected ExtensibleLockProvider getLockProvider() {
    return new RaftKvLockProvider(member.client());
  }

  @Override
  protected void assertUnlocked(String name) {
    assertEquals(Optional.empty(), member.client().get("shedlock/" + name));
  }

  @Override
  protected void assertLocked(String name) {
    assertTrue(member.client().get("shedlock/" + name).isPresent());
  }
}
