package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.adapters.raft.swap.EtcdPosition;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.protocol.etcd.WalEntry;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The data folder of an etcd that does not run. Reading it changes nothing.
 *
 * @param database the file of the newest database
 * @param hasV2Keys whether clients have written keys of the v2 API
 */
record StoppedEtcd(
    EtcdLog log,
    Path database,
    EtcdPosition position,
    EtcdMembership membership,
    boolean hasV2Keys) {

  /** The advice for a log that cannot be applied, since etcd then applies it. */
  static final String RUN_ETCD_AGAIN =
      "run etcd itself once more on all members without clients, put any key, stop etcd with SIGTERM";

  /** The warning about keys of the v2 API. */
  static final String V2_KEYS =
      "the keys of etcd's v2 API are left behind: RaftKV serves only the v3 API";

  /** The entries that the database lacks may take this part of the heap. */
  private static final int ENTRY_PARTS = 8;

  /**
   * Reads the log and the members.
   *
   * @param walFolder the log's folder if the data folder has none
   */
  static StoppedEtcd read(EtcdFiles files, @Nullable Path walFolder) throws IOException {
    EtcdLog log = EtcdLog.ofStopped(files, walFolder);
    Path snap = files.member().resolve("snap");
    try (EtcdDatabase own = new EtcdDatabase(FileChannel.open(files.database()), false)) {
      V2Keys v2 = new V2Keys();
      EtcdMembership membership = EtcdMembership.read(snap, log, EtcdMember.allOf(own), v2);
      if (membership.doubt() != null) {
        log.read(own.appliedIndex(), v2); // it may not have been read at all
      }
      if (log.lastIndex() < own.appliedIndex()) {
        throw new DamagedFileException("the end of its log is missing");
      }
      // etcd may have stopped before it put a leader's snapshot in the place of its database.
      Path received = snap.resolve("%016x.snap.db".formatted(log.lastSnapshot()));
      return new StoppedEtcd(
          log,
          log.lastSnapshot() > own.appliedIndex() && Files.exists(received)
              ? received
              : files.database(),
          new EtcdPosition(log.lastTerm(), log.lastIndex(), own.revision()),
          membership,
          v2.exist());
    }
  }

  EtcdDatabase openDatabase() throws IOException {
    return new EtcdDatabase(FileChannel.open(database), false);
  }

  /**
   * Returns the contents of the opened database after all entries of the log. Entries count even if
   * the member does not know them to be committed, since its leader may have acknowledged them.
   */
  EtcdStore replay(EtcdDatabase opened) throws IOException {
    long applied = opened.appliedIndex();
    NavigableMap<Long, WalEntry> lacking = new TreeMap<>();
    AtomicLong room = new AtomicLong(Runtime.getRuntime().maxMemory() / ENTRY_PARTS);
    log.read(
        applied,
        entry -> {
          lacking.tailMap(entry.getIndex()).clear();
          if (entry.getIndex() > applied) {
            lacking.put(entry.getIndex(), entry);
            if (room.addAndGet(-entry.getSerializedSize()) < 0) {
              throw new InexactEntryException(
                  "the entries that its database lacks exceed an eighth of the heap (a larger -Xmx"
                      + " helps)");
            }
          }
        });
    if (log.lastSnapshot() > applied) {
      throw new DamagedFileException("its database is older than its last snapshot");
    }
    EtcdStore store = new EtcdStore(opened);
    EtcdReplay replay = new EtcdReplay(store, isSince36(opened));
    for (long index = applied + 1; index <= log.lastIndex(); index++) {
      WalEntry entry = lacking.remove(index);
      if (entry == null) {
        throw new DamagedFileException("its log lacks entry " + index);
      }
      replay.apply(entry);
    }
    return store;
  }

  /** Returns whether the cluster's version, which is the lowest of its members, is 3.6 or later. */
  static boolean isSince36(EtcdDatabase database) throws IOException {
    return database.values("cluster").stream()
        .anyMatch(value -> value.toStringUtf8().matches("3\\.[6-9]\\.0"));
  }

  /** Returns the warnings about data that no conversion keeps. */
  List<String> leftBehind() {
    return hasV2Keys ? List.of(V2_KEYS) : List.of();
  }

  /** Returns the folder's member among these; null if it was removed. */
  @Nullable EtcdMember ownAmong(List<EtcdMember> members) {
    return members.stream().filter(one -> one.id() == log.memberId()).findAny().orElse(null);
  }

  /** Returns the name of the folder's member; empty if it was removed. */
  String name() throws DamagedFileException {
    EtcdMember own = ownAmong(membership.members());
    return own == null ? "" : own.name();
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
