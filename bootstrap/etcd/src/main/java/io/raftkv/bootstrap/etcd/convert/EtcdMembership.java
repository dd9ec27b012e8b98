package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.adapters.storage.directory.EtcdPeers;
import io.raftkv.bolt.DamagedFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members at the end of a stopped etcd's log, from its newest usable {@code .snap} file and the
 * log after it. The database does not decide: that of etcd 3.5.1 to 3.5.19 lacks promotions, names
 * and new addresses. As in Raft, a change counts as soon as it is in the log.
 *
 * @param presumed the members, which may be wrong if there is a doubt
 * @param doubt why the members cannot be known; null if they are known
 */
record EtcdMembership(List<EtcdMember> presumed, @Nullable String doubt, EtcdPeers peers) {
  /**
   * Derives the members.
   *
   * @param v2 gets the files and entries that are read
   */
  static EtcdMembership read(Path snapFolder, EtcdLog log, List<EtcdMember> inDatabase, V2Keys v2)
      throws IOException {
    List<String> damage = new ArrayList<>();
    List<EtcdSnapFile> snapshots = new ArrayList<>();
    for (Path file : EtcdSnapFile.allIn(snapFolder)) {
      try {
        snapshots.add(EtcdSnapFile.read(file));
      } catch (DamagedFileException e) {
        damage.add(String.valueOf(e.getMessage()));
      }
    }
    snapshots.add(EtcdSnapFile.EMPTY);
    snapshots.removeIf(snapshot -> log.isPurgedAfter(snapshot.index()));
    for (EtcdSnapFile snapshot : snapshots) {
      MemberChanges changes = new MemberChanges(snapshot, inDatabase);
      v2.begin(snapshot);
      log.read(
          snapshot.index(),
          entry -> {
            changes.add(entry);
            v2.add(entry);
          });
      if (log.continues(snapshot.index(), snapshot.term())) {
        return of(changes, inDatabase, log);
      }
    }
    return new EtcdMembership(
        inDatabase,
        damage.isEmpty()
            ? snapFolder + " lacks the .snap file that its log continues"
            : damage.getFirst(),
        peers(log, inDatabase, inDatabase.stream()));
  }

  private static EtcdMembership of(
      MemberChanges changes, List<EtcdMember> inDatabase, EtcdLog log) {
    MemberChanges.State state = changes.at(log.lastIndex());
    Map<Long, String> voters = voters(state);
    String doubt =
        voters.isEmpty() || voters.containsValue("")
            ? "its files lack the address of a voting member"
            : null;
    List<EtcdMember> members =
        state.members().values().stream().map(one -> named(one, inDatabase)).toList();
    return new EtcdMembership(
        members,
        doubt,
        peers(
            log, members, changes.mentioned().filter(one -> !state.removed().contains(one.id()))));
  }

  /** A restore by etcdutl 3.7 writes the names only into the database. */
  private static EtcdMember named(EtcdMember member, List<EtcdMember> inDatabase) {
    return inDatabase.stream()
        .filter(one -> one.id() == member.id() && member.name().isEmpty())
        .map(one -> new EtcdMember(member.id(), one.name(), member.urls(), member.isLearner()))
        .findAny()
        .orElse(member);
  }

  private static Map<Long, String> voters(MemberChanges.State state) {
    return state.members().values().stream()
        .filter(one -> !one.isLearner())
        .collect(Collectors.toMap(EtcdMember::id, EtcdMember::address));
  }

  private static EtcdPeers peers(
      EtcdLog log, List<EtcdMember> members, Stream<EtcdMember> mentioned) {
    Set<String> peers =
        members.stream()
            .filter(one -> one.id() != log.memberId() && !one.urls().isEmpty())
            .map(EtcdMember::address)
            .collect(Collectors.toSet());
    // In a cluster the member's own address counts too, since another member may convert a copy.
    Set<String> others =
        mentioned
            .filter(one -> one.id() != log.memberId() || !peers.isEmpty())
            .flatMap(one -> one.addresses().stream())
            .filter(address -> !peers.contains(address))
            .collect(Collectors.toSet());
    return new EtcdPeers(log.clusterId(), peers, others);
  }

  /**
   * Returns the voters and learners.
   *
   * @throws DamagedFileException if they cannot be known
   */
  List<EtcdMember> members() throws DamagedFileException {
    if (doubt != null) {
      throw new DamagedFileException("its members are unknown, because " + doubt);
    }
    return presumed;
  }
}
