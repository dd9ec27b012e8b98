package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.support.DurableFiles;
import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Properties;

/** The file in which Ratis stores the node's term and its vote in that term. */
public final class VoteFile {
  /** The name of the file in the folder that holds the log. */
  static final String NAME = "raft-meta";

  private final Path path;

  /** Creates a view of the file in the folder that holds the log. */
  public VoteFile(Path log) {
    this.path = log.resolve(NAME);
  }

  /** Returns the stored term. Ratis creates the file together with the log. */
  Stored<Long> read() throws IOException {
    try {
      String text = Files.readString(path, StandardCharsets.ISO_8859_1);
      if (text.isEmpty()) {
        return new Stored.Damaged<>(path + " is empty: this node's vote is lost");
      }
      Properties properties = new Properties();
      properties.load(new StringReader(text));
      long term = Long.parseUnsignedLong(properties.getProperty("term", ""));
      return properties.containsKey("votedFor") && text.endsWith("\n")
          ? new Stored.Valid<>(term)
          : new Stored.Damaged<>(path + " is incomplete: this node's vote is lost");
    } catch (NoSuchFileException e) {
      return new Stored.Absent<>();
    } catch (IllegalArgumentException e) {
      return new Stored.Damaged<>(path + " is damaged: it names no term");
    }
  }

  /** Replaces the file durably with a vote for the node itself, so that no other gets it. */
  public void replace(long term, String nodeId) throws IOException {
    DurableFiles.replace(path, "term=" + term + "\nvotedFor=" + nodeId + "\n");
  }
}
