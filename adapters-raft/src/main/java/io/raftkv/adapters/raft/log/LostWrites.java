package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.support.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.FileUtils;

/**
 * The folder in which a node keeps committed entries that its cluster has lost. Each loss has a
 * folder of segments there, which only an operator removes. All groups share the folder, since the
 * files of a shard go when the shard moves. Thread-safe; all methods block.
 */
public final class LostWrites {
  private static final Logger LOG = LogManager.getLogger(LostWrites.class);
  private static final String UNFINISHED = ".tmp";

  private final Path folder;
  private volatile Consumer<List<String>> listener = _ -> {};
  private List<Path> reported = List.of(); // guarded by this

  /** Creates a view of the folder beside the node's identity in its first group. */
  public LostWrites(Path memberFile) {
    folder = memberFile.resolveSibling("lost-writes");
  }

  /** Sets what gets the folders of all losses whenever they change. Called before the start. */
  public void reportTo(Consumer<List<String>> to) {
    listener = to;
  }

  /**
   * Copies entries out of a log durably, as far as it has them, and reports the loss. Later entries
   * of the same term are included, since they may have been acknowledged, too.
   *
   * @param group the name of the group; empty for the first one
   * @param last the last entry that the node knew to be committed
   */
  public synchronized void keep(String group, Path log, long first, LogPosition last)
      throws IOException {
    String name = "entries-" + first + "-to-" + last.index() + "-of-term-" + last.term();
    Path kept = folder.resolve(group.isEmpty() ? name : group + "-" + name);
    if (!Files.exists(kept)) {
      Path aside = folder.resolve(UNFINISHED);
      DurableFiles.createPrivateFolder(folder);
      FileUtils.deleteFully(aside);
      Files.createDirectory(aside);
      for (LogSegment segment : LogSegment.list(log)) {
        if (!segment.endsBy(first - 1)) {
          copy(segment, first, last.term(), aside);
        }
      }
      DurableFiles.sync(aside);
      DurableFiles.rename(aside, kept);
      DurableFiles.sync(folder.resolve(".."));
      LOG.error(
          "the cluster has lost entries {} to {}{}, which were committed; those that this node has are kept in {}",
          first,
          last.index(),
          group.isEmpty() ? "" : " of " + group,
          kept);
    }
    refresh();
  }

  private static void copy(LogSegment segment, long first, long lastTerm, Path to)
      throws IOException {
    List<LogEntryProto> entries = new ArrayList<>();
    var _ = LogScan.read(segment, entries::add); // the entries before any damage are worth keeping
    entries.removeIf(entry -> entry.getIndex() < first || entry.getTerm() > lastTerm);
    if (!entries.isEmpty()) {
      LogRewrite.write(
          to.resolve(
              LogSegment.closedName(entries.getFirst().getIndex(), entries.getLast().getIndex())),
          entries,
          null);
    }
  }

  /** Returns the folder of each loss. */
  public List<Path> list() throws IOException {
    if (Files.notExists(folder)) {
      return List.of();
    }
    try (Stream<Path> losses = Files.list(folder)) {
      return losses
          .filter(loss -> !loss.endsWith(UNFINISHED) && !Files.isRegularFile(loss))
          .sorted()
          .toList();
    } catch (NoSuchFileException removedMeanwhile) {
      return List.of();
    }
  }

  /** Reports the losses if they have changed. A folder that cannot be read ends no report. */
  public synchronized void refresh() {
    List<Path> losses;
    try {
      losses = list();
    } catch (IOException e) {
      losses = reported.isEmpty() && Files.exists(folder) ? List.of(folder) : reported;
    }
    if (!losses.equals(reported)) {
      reported = losses;
      listener.accept(losses.stream().map(Path::toString).toList());
    }
  }
}
