package io.raftkv.adapters.raft.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.OldestRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter that a shard has never heard from must not stop the shard's writes. */
final class LocalIdentityTest {
  private static final int OLDEST = OldestRelease.FORMAT;
  private static final Release RELEASE = new Release("1", OLDEST + 2);

  @TempDir private Path folder;

  /** Returns the identity of n1 in the first group, where n2 has reported this format. */
  private LocalIdentity firstKnowing(int format) throws IOException {
    LocalIdentity first = new LocalIdentity("n1", "n1:1", RELEASE, folder.resolve("first"), null);
    Incarnation any = Incarnation.initial(UUID.randomUUID());
    first.store(
        Member.create("n1", UUID.randomUUID(), any)
            .withPeer("n2", new Member.Peer(any, format, Map.of())));
    return first;
  }

  @Test
  void aShardLearnsTheFormatsOfSilentVotersFromTheFirstGroup() throws IOException {
    LocalIdentity first = firstKnowing(OLDEST + 1);
    LocalIdentity shard = new LocalIdentity("n1", "n1:1", RELEASE, folder.resolve("shard"), first);
    assertEquals(OLDEST + 1, shard.commonFormat(Set.of("n1", "n2")));
    assertEquals(OLDEST + 2, shard.commonFormat(Set.of("n1", "gone")));
  }

  @Test
  void aVoterThatHasNeverStartedCountsAsTheOldestRelease() throws IOException {
    assertEquals(OLDEST, firstKnowing(OLDEST + 1).commonFormat(Set.of("n1", "n2", "new")));
  }

  @Test
  void aVoterOfAnOlderReleaseCountsAsTheOldestRelease() throws IOException {
    assertEquals(OLDEST, firstKnowing(OLDEST - 1).commonFormat(Set.of("n1", "n2")));
  }
}
