package io.raftkv.bootstrap.tools.text;

import io.raftkv.adapters.storage.offline.inspect.MemberReport;
import io.raftkv.application.port.log.OfflineMember;
import java.util.ArrayList;
import java.util.List;

/** The text that verify prints about a node of a cluster. */
public final class MemberText {
  private MemberText() {}

  /** Returns the lines of the report, with the verdict at the end. */
  public static List<String> of(MemberReport report) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "node " + report.identity().nodeId() + " of cluster " + report.identity().clusterId());
    report.snapshots().forEach(file -> lines.addAll(ReportText.lines(file)));
    lines.addAll(log(report.log(), report.snapshotIndex()));
    report.notes().forEach(note -> lines.add("note: " + note));
    lines.add("start: a server would " + start(report));
    lines.addAll(ReportText.verdict(report.damage()));
    return lines.stream().map(Quoted::line).toList();
  }

  private static List<String> log(OfflineMember.Log log, long covered) {
    return switch (log) {
      case OfflineMember.Log.Missing(String folder) -> List.of(folder + ": there is no Raft log");
      case OfflineMember.Log.Damaged _ -> List.of("the Raft log: damaged");
      case OfflineMember.Log.Sound sound -> {
        List<String> lines = new ArrayList<>();
        lines.add(
            sound.folder()
                + ": sound, "
                + entries(sound.last() - sound.first() + 1)
                + ReportText.range(
                    " (",
                    sound.first(),
                    sound.last(),
                    ", the last of term " + sound.lastTerm() + ")"));
        lines.addAll(end(sound, covered));
        yield lines;
      }
    };
  }

  /** Returns the number with "entry" or "entries". */
  static String entries(long number) {
    return number + (number == 1 ? " entry" : " entries");
  }

  /**
   * Returns the lines about the end of a log: what a start cuts off, and what is missing. There are
   * none if the log is whole.
   *
   * @param covered the last entry in a snapshot
   */
  public static List<String> end(OfflineMember.Log.Sound log, long covered) {
    List<String> lines = new ArrayList<>();
    boolean lost = log.hasLostItsEnd(covered);
    OfflineMember.Torn torn = log.torn();
    if (torn != null) {
      lines.add("  " + torn.file());
      lines.add(
          lost
              ? "  damaged at offset "
                  + torn.offset()
                  + ", where an entry stood that this node had acknowledged; a start cuts it off"
              : ReportText.torn(torn.offset(), torn.bytes()));
    }
    if (lost) {
      lines.add("  this node had acknowledged entries up to " + log.acknowledged());
    }
    if (log.acknowledged() == OfflineMember.Log.Sound.UNKNOWN) {
      lines.add(
          "  this is a copy, or its flush mark is lost: the node may have acknowledged more entries, and votes only after the"
              + " other nodes have told it what it lacks");
    }
    return lines;
  }

  private static String start(MemberReport report) {
    if (report.refusal() != null) {
      return "refuse to start: " + report.refusal();
    }
    return switch (report.log()) {
      case OfflineMember.Log.Missing _, OfflineMember.Log.Damaged _ ->
          "create its log, which does not exist yet";
      case OfflineMember.Log.Sound(_, long first, long last, _, _, _) ->
          "continue from "
              + (report.snapshotIndex() > 0
                  ? "the snapshot of entry " + report.snapshotIndex()
                  : "an empty state")
              + (last < first
                  ? ", with an empty log"
                  : ", with the log up to entry "
                      + last
                      + ", as far as the cluster has committed it");
    };
  }
}
