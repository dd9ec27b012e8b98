package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.group.Group;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A node listens before it reads its data, and knows nothing of its users until then. */
final class GroupStartTest {
  /** An early request would else let anonymous callers take backups until there is a quorum. */
  @Test
  void theUnappliedBatchesAreUnknownUntilTheGroupHasStarted() throws IOException {
    Group group = new ErasableGroup(false).group;
    assertFalse(group.readGate().readUnapplied(_ -> {}).join());
    var _ = group.start();
    assertTrue(group.readGate().readUnapplied(_ -> {}).join());
  }
}
