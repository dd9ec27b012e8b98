package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the decision at a start. */
final class StartCheckTest {
  @TempDir Path folder;

  @Test
  void aLogThatCannotBeReachedIsNotTakenForLost() throws IOException {
    Path raft = folder.resolve("raft");
    Path file = folder.resolve("member.properties");
    Duration time = Duration.ofSeconds(1);
    RaftOptions options =
        new RaftOptions(
            "",
            raft,
            file,
            InvertingCipher.NONE,
            new StartMode.CreateAlone(),
            time,
            time.plus(time),
            time);
    StartCheck check =
        new StartCheck(options, new LocalIdentity("n1", "n1:1", new Release("1", 9), file, null));
    Incarnation any = Incarnation.initial(new UUID(3, 4));
    Member member = Member.create("n1", new UUID(1, 2), any).withLogCreated();
    assertInstanceOf(StartCheck.Decision.Refused.class, check.decide(member, any, null));
    Files.createSymbolicLink(raft, raft); // a missing permission would not stop root
    assertThrows(FileSystemException.class, () -> check.decide(member, any, null));
  }
}
