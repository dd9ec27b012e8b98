package io.raftkv.bootstrap.tools.convert;

import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.bootstrap.tools.text.ReportText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.stream.Collectors;

/**
 * The data folder of an etcd that does not run.
 *
 * @param memberId the member to which the folder belongs
 */
record StoppedEtcd(long memberId, EtcdMembership membership) {
  /**
   * Checks that the folder has no write which the source lacks.
   *
   * @param source the database to convert: the folder's own, another member's, or a snapshot
   * @param onlyCommitted whether to give up the other writes, as etcd does for a new cluster
   * @param advice what to do if the source lacks writes
   */
  static StoppedEtcd check(
      EtcdFiles files, EtcdLog log, EtcdDatabase source, boolean onlyCommitted, String advice)
      throws IOException {
    try (EtcdDatabase own = new EtcdDatabase(FileChannel.open(files.database()), false)) {
      if (own.revision() > source.revision()) {
        throw new ToolException(
            ToolException.FAILED,
            files.dataFolder()
                + " has revision "
                + own.revision()
                + ", and the source only "
                + source.revision()
                + "; "
                + advice);
      }
      UnappliedWrites unapplied = new UnappliedWrites(source);
      log.read(own.appliedIndex(), unapplied);
      if (log.hasSnapshotAfter(own.appliedIndex())) {
        throw new DamagedFileException("its database is older than its last snapshot");
      }
      if (log.lastIndex() < own.appliedIndex()) {
        throw new DamagedFileException("the end of its log is missing");
      }
      if (onlyCommitted) {
        unapplied.forgetAfter(log.commitIndex());
      }
      if (unapplied.count() > 0) {
        throw new ToolException(
            ToolException.FAILED,
            "the log of "
                + files.dataFolder()
                + " has "
                + ReportText.count(unapplied.count(), "write")
                + " that the database to convert may lack; "
                + advice);
      }
      return new StoppedEtcd(
          log.memberId(),
          EtcdMembership.read(
              files.member().resolve("snap"), log, EtcdMember.allOf(own), own.appliedIndex()));
    }
  }

  /** Returns the name of the folder's member; empty if it was removed. */
  String name() throws DamagedFileException {
    return membership.members().stream()
        .filter(one -> one.id() == memberId)
        .map(EtcdMember::name)
        .findAny()
        .orElse("");
  }

  /** Returns the voting members, in the form of {@code raft.initial_cluster}. */
  String voters() throws DamagedFileException {
    return membership.members().stream()
        .filter(one -> !one.isLearner())
        .map(one -> one.name() + "=" + one.address())
        .sorted()
        .collect(Collectors.joining(","));
  }
}
