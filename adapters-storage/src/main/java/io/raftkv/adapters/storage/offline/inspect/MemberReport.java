package io.raftkv.adapters.storage.offline.inspect;

import io.raftkv.application.port.log.OfflineMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a cluster node's folders, and whether a server would start with them.
 *
 * @param snapshots the reports on the snapshots, newest first
 * @param damage a line for each defect; empty if everything is sound
 * @param notes a line for everything else worth knowing
 * @param snapshotIndex the last entry in the snapshot that a start would load; 0 without one
 * @param refusal the reason why a server would refuse to start; null if it would start
 */
public record MemberReport(
    OfflineMember.Identity identity,
    List<FileReport> snapshots,
    OfflineMember.Log log,
    List<String> damage,
    List<String> notes,
    long snapshotIndex,
    @Nullable String refusal) {
  public MemberReport {
    snapshots = List.copyOf(snapshots);
    damage = List.copyOf(damage);
    notes = List.copyOf(notes);
  }
}
