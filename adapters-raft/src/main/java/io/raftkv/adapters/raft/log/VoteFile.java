package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.support.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The file in which Ratis stores the node's term and its vote in that term. */
public final class VoteFile {
  /** The name of the file in the folder that holds the log. */
  public static final String NAME = "raft-meta";

  private final Path path;

  /** Creates a view of the file in the folder that holds the log. */
  public VoteFile(Path log) {
    this.path = log.resolve(NAME);
  }

  /** Returns whether the file exists. Ratis creates it together with the log. */
  public boolean exists() {
    return Files.exists(path);
  }

  /**
   * Returns why the file cannot be trusted, or null if it can. A term below that of the log's last
   * entry means that an earlier version of the file has come back. Later votes are lost then, and
   * the node could vote twice in one term.
   *
   * @param lastTerm the term of the last entry in the log
   */
  public @Nullable String rejectionReason(long lastTerm) throws IOException {
    if (!exists() || Files.size(path) == 0) {
      return path + (exists() ? " is empty" : " is missing") + ": this node's vote is lost";
    }
    long term = term();
    if (term < 0) {
      return path + " is damaged: it names no term";
    }
    return term < lastTerm
        ? path
            + " is of term "
            + term
            + ", and the log has an entry of term "
            + lastTerm
            + ": this node's votes since then are lost"
        : null;
  }

  /** Returns the stored term; -1 if the file is missing or names none. */
  public long term() throws IOException {
    Properties properties = new Properties();
    try (InputStream in = Files.newInputStream(path)) {
      properties.load(in);
      return Long.parseLong(properties.getProperty("term", ""));
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return -1;
    }
  }

  /** Replaces the file durably with a vote for the node itself, so that no other gets it. */
  public void replace(long term, String nodeId) throws IOException {
    DurableFiles.replace(path, "term=" + term + "\nvotedFor=" + nodeId + "\n");
  }
}
