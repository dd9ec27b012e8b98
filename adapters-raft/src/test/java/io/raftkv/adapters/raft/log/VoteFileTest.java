package io.raftkv.adapters.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A vote file may be older than the log in the same folder. */
final class VoteFileTest {
  @TempDir private Path log;

  private String rejectionReason(String text, long lastTerm) throws IOException {
    Path file = Files.writeString(log.resolve("raft-meta"), text);
    Files.write(log.resolve("log_0-0"), LogBytes.segment().configuration(lastTerm, 0).bytes());
    return String.valueOf(StoredLogs.read(log).lostVoteReason()).replace(file.toString(), "FILE");
  }

  /** A power cut may bring back the previous file, while the log is up to date. */
  @Test
  void termBelowTheLogsTermIsRejected() throws IOException {
    String text = "#\n#Tue Dec 22 01:43:55 UTC 2026\nterm=3\nvotedFor=n2\n";
    assertEquals("null", rejectionReason(text, 3));
    assertEquals("null", rejectionReason(text, 0));
    assertEquals(
        "FILE is of term 3, and the log has an entry of term 4: this node's votes since then are"
            + " lost",
        rejectionReason(text, 4));
  }

  @Test
  void fileWithoutATermIsRejected() throws IOException {
    assertEquals("FILE is empty: this node's vote is lost", rejectionReason("", 1));
    assertEquals("FILE is damaged: it names no term", rejectionReason("votedFor=n2", 1));
    assertEquals("FILE is damaged: it names no term", rejectionReason("term=\\u00zz", 1));
  }

  @Test
  void aCutFileHasLostTheVote() throws IOException {
    for (String text : List.of("term=3\n", "term=3\nvotedFor=", "votedFor=n2\nterm=3")) {
      assertEquals("FILE is incomplete: this node's vote is lost", rejectionReason(text, 1));
    }
  }

  @Test
  void aRepairedVoteGoesToTheNodeItself() throws IOException {
    new VoteFile(log).replace(7, "n1");
    assertEquals(new Stored.Valid<>(7L), new VoteFile(log).read());
    assertTrue(Files.readAllLines(log.resolve("raft-meta")).contains("votedFor=n1"));
  }
}
