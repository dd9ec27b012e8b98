package io.raftkv.adapters.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.message.OlderReleaseException;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.OldestRelease;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's latest report decides whether it is too old. Before that, the member file decides. */
final class ReleaseCheckTest {
  private final ReleaseCheck check = new ReleaseCheck();

  @BeforeEach
  void readMemberFile(@TempDir Path folder) throws Exception {
    Incarnation any = Incarnation.initial(UUID.randomUUID());
    identityIn(folder)
        .store(
            Member.create("n1", UUID.randomUUID(), any)
                .withPeer("old", new Member.Peer(any, OldestRelease.FORMAT - 1, Map.of()))
                .withPeer("supported", new Member.Peer(any, OldestRelease.FORMAT, Map.of())));
    LocalIdentity restarted = identityIn(folder);
    var _ = restarted.read();
    check.use(restarted);
  }

  private static LocalIdentity identityIn(Path folder) {
    Release release = new Release("2.0.0", BatchFormat.NEWEST);
    return new LocalIdentity("n1", "n1:1", release, folder.resolve("member"), null);
  }

  @Test
  void aRememberedOldFormatIsRefusedUntilAGoodReport() {
    assertEquals(
        "the node old does not answer, and last ran a release before 1.3.0; "
            + OldestRelease.ADVICE,
        check.refusalOf("old"));
    check.accept("old");
    assertNull(check.refusalOf("old"));
  }

  @Test
  void anOldReportIsRefusedUntilAGoodOne() {
    OlderReleaseException why = mock();
    when(why.getMessage()).thenReturn("too old");
    assertNull(check.refusalOf("supported"));
    check.refuse("supported", why);
    assertEquals("too old", check.refusalOf("supported"));
    check.accept("supported");
    assertNull(check.refusalOf("supported"));
    check.refuse("supported", why);
    assertEquals("too old", check.refusalOf("supported"));
  }

  @Test
  void anUnknownNodeIsNotRefused() {
    assertNull(check.refusalOf("new"));
    assertNull(new ReleaseCheck().refusalOf("old"));
  }
}
