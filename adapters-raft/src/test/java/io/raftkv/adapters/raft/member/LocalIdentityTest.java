package io.raftkv.adapters.raft.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.log.BatchCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter that a shard has never heard from must not stop the shard's writes. */
final class LocalIdentityTest {
  @Test
  void aShardLearnsTheFormatsOfSilentVotersFromTheFirstGroup(@TempDir Path folder)
      throws IOException {
    Release release = new Release("1", 9);
    LocalIdentity first = new LocalIdentity("n1", "n1:1", release, folder.resolve("first"), null);
    Incarnation any = Incarnation.initial(UUID.randomUUID());
    first.store(
        Member.create("n1", UUID.randomUUID(), any).withPeer("n2", new Member.Peer(any, 8)));
    LocalIdentity shard = new LocalIdentity("n1", "n1:1", release, folder.resolve("shard"), first);
    assertEquals(8, shard.commonFormat(Set.of("n1", "n2")));
    assertEquals(9, shard.commonFormat(Set.of("n1", "gone")));
    assertEquals(BatchCodec.OLDEST_FORMAT, first.commonFormat(Set.of("n1", "new")));
    first.markClusterNamed();
    assertEquals(8, first.commonFormat(Set.of("n1", "new")));
  }
}
