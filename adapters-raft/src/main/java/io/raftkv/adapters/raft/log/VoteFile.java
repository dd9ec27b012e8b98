package io.raftkv.adapters.raft.log;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The file in which Ratis stores the node's term and its vote in that term. */
public final class VoteFile {
  private final Path path;

  /** Creates a view of the file in the folder that holds the log. */
  public VoteFile(Path log) {
    this.path = log.resolve("raft-meta");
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
    String text = Files.readString(path);
    if (text.isEmpty()) {
      return path + " is empty: this node's vote is lost";
    }
    Properties properties = new Properties();
    long term;
    try {
      properties.load(new StringReader(text));
      term = Long.parseLong(properties.getProperty("term", ""));
    } catch (IllegalArgumentException e) {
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
}
