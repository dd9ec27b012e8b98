package io.raftkv.bootstrap.etcd.convert;

import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.etcd.flags.EtcdCommandLine;
import io.raftkv.bootstrap.tools.text.Quoted;
import io.raftkv.bootstrap.tools.text.ReportText;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.protocol.etcd.AlarmType;
import io.raftkv.protocol.etcd.Member;
import io.raftkv.protocol.etcd.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;

/** The findings about a running etcd, from which {@link CheckEtcdCommand} prints its verdict. */
final class SwapForecast {

  private static final long MIB = 1 << 20;

  /** The heap of a node without keys. Estimates are multiples of it. */
  private static final long NODE_BYTES = 64 * MIB;

  private static final long HEAP_BYTES_MIN = 256 * MIB;

  /** The memory for a key during the conversion, besides its bytes. */
  private static final int CONVERTED_KEY_BYTES = 400;

  /** The size from which a new store keeps values on disk. */
  private static final int STORED_VALUE_BYTES = 1 << 10;

  private static final long DISK_BYTES_BESIDES = 2048 * MIB;

  private final List<String> facts = new ArrayList<>();
  private final List<String> leftBehind = new ArrayList<>();
  private final List<String> changes = new ArrayList<>();
  private final List<String> unchecked = new ArrayList<>();
  private final List<String> obstacles = new ArrayList<>();
  private List<EtcdMember> listed = List.of();
  private long keyBytes;
  private long diskBytes;
  private boolean hasFlags;

  /** Checks the version and the members. */
  void addCluster(StatusResponse status, List<Member> members) {
    List<EtcdMember> all =
        members.stream()
            .map(
                one ->
                    new EtcdMember(one.getID(), "", one.getPeerURLsList(), one.getIsLearner())
                        .named(one.getName()))
            .toList();
    listed = all;
    long learners = all.stream().filter(EtcdMember::isLearner).count();
    facts.add(
        "etcd %s with %s and %s"
            .formatted(
                status.getVersion(),
                ReportText.count(all.size() - learners, "voter"),
                ReportText.count(learners, "learner")));
    if (!status.getVersion().matches("3\\.[4-7]\\..*")) {
      obstacles.add("only the files of etcd 3.4 to 3.7 can be converted");
    }
    if (status.getLeader() == 0) {
      obstacles.add("this member has no leader, and a swap needs a majority of the voters");
    }
    for (EtcdMember one : all) {
      if (one.name().isEmpty()) {
        leftBehind.add(
            "the member %x has never started; start or remove it first, or add it again afterwards"
                .formatted(one.id()));
      }
    }
    try {
      StartConversion.checkMembers(all.stream().map(EtcdMember::former).toList());
    } catch (IllegalArgumentException e) {
      obstacles.add(String.valueOf(e.getMessage()));
    }
  }

  /** Converts the snapshot in memory, as a swap would convert the database. */
  void addSnapshot(Path file) throws IOException {
    try (EtcdDatabase database = EtcdStore.openSnapshot(file)) {
      EtcdStore store = new EtcdStore(database);
      if (store.hasAlarm(AlarmType.CORRUPT)) {
        obstacles.add("the alarm CORRUPT says that the members' data differ");
      }
      if (store.hasAlarm(AlarmType.NOSPACE)) {
        obstacles.add(
            "under the alarm NOSPACE, only etcd knows which of its last writes count; make room,"
                + " and run etcdctl alarm disarm");
      }
      boolean hasAuth = store.auth().isEnabled();
      if (hasAuth) {
        leftBehind.add("the tokens of logins; clients log in again");
      }
      EtcdState state = EtcdState.of(store, hasAuth ? AuthEnabled.WITHOUT_SECRET : null);
      facts.addAll(state.contents());
      changes.addAll(AccessChanges.of(store.auth()));
      addNeeds(store, Files.size(file));
    } catch (IllegalArgumentException e) {
      obstacles.add(String.valueOf(e.getMessage()));
    }
  }

  private void addNeeds(EtcdStore store, long databaseBytes) {
    LongAdder inHeap = new LongAdder();
    LongAdder onDisk = new LongAdder();
    LongAdder converting = new LongAdder();
    inHeap.add((long) store.leases().size() * MemoryEstimate.LEASE_BYTES);
    converting.add((long) store.keys().size() * CONVERTED_KEY_BYTES);
    store
        .keys()
        .scan(
            KeyRange.ALL,
            entry -> {
              VersionedValue one = entry.versioned();
              Command.Put put =
                  new Command.Put(
                      entry.key(),
                      one.value(),
                      Command.NO_DEADLINE,
                      Precondition.NONE,
                      one.lease());
              inHeap.add(MemoryEstimate.added(put, null, STORED_VALUE_BYTES));
              onDisk.add(MemoryEstimate.mostAdded(put));
              converting.add(entry.key().size());
              return true;
            });
    // Keys may take half of the heap, and should fill two thirds of that. In a conversion the
    // history and the entries take three eighths.
    long heap = heapMib(NODE_BYTES + Math.max(3 * inHeap.sum(), converting.sum() * 8 / 5));
    keyBytes = onDisk.sum();
    diskBytes = Math.max(4 * keyBytes, 2 * databaseBytes) + DISK_BYTES_BESIDES;
    facts.add(
        "Each member needs a heap of %s MiB (KVSTORE_OPTS=-Xmx%1$sm), and %s MiB of free disk beside etcd's files"
            .formatted(heap, Math.ceilDiv(diskBytes, MIB)));
    addHistory(store.keys().wholeHistoryBytes(), heap);
  }

  /** Says if a conversion with this heap has too little memory for the history. */
  void addHistory(long historyBytes, long heapMib) {
    long neededMib = heapMib(historyBytes * EtcdStore.HISTORY_PARTS);
    if (neededMib > heapMib) {
      leftBehind.add(
          "the oldest history, unless the first start has a heap of %s MiB".formatted(neededMib));
    }
  }

  private static long heapMib(long bytes) {
    return Math.max(HEAP_BYTES_MIN, Math.ceilDiv(bytes, NODE_BYTES) * NODE_BYTES) / MIB;
  }

  /** Notes that etcd serves the v2 API, whose lists leave out the names that begin with _. */
  void addV2Api(boolean listsKeys) {
    leftBehind.add(
        (listsKeys ? "the keys" : "any hidden keys")
            + " of the v2 API, which RaftKV does not serve");
  }

  /**
   * Checks that the members can be called at the peer URLs that etcd lists. etcd itself also works
   * with a stale one, since a member that calls the others gets its messages on that connection.
   */
  void addPeerPorts(Function<String, PeerPort> probe) {
    for (EtcdMember one : listed.size() > 1 ? listed : List.<EtcdMember>of()) {
      PeerPort port = one.name().isEmpty() ? PeerPort.OPEN : probe.apply(one.address());
      String url = "the peer URL of " + one.name() + ", " + one.address();
      if (port == PeerPort.CLOSED) {
        obstacles.add(
            "nothing listens at "
                + url
                + "; start or remove that member, or correct the URL with etcdctl member update");
      } else if (port == PeerPort.UNKNOWN) {
        unchecked.add(url + ", which this machine does not reach");
      }
    }
  }

  /** Checks the flags with which a member runs. Call this after the cluster and the snapshot. */
  void addFlags(EtcdCommandLine line) {
    hasFlags = true;
    if (line.outcome() instanceof ConfigOutcome.Run(Configuration configuration)) {
      MemberForecast member = new MemberForecast(configuration, obstacles, unchecked);
      member.checkAddress(listed);
      member.checkCertificates();
      member.checkRoom(keyBytes, diskBytes);
    }
    if (line.outcome() instanceof ConfigOutcome.Refused(String reason)) {
      obstacles.add(reason);
    }
    if (!line.unused().isEmpty()) {
      leftBehind.add("the effect of " + String.join(", ", line.unused()));
    }
    facts.addAll(line.warnings());
  }

  boolean works() {
    return obstacles.isEmpty();
  }

  private String unseen() {
    return hasFlags
        ? "the flags, files and disks of the other members; each machine's memory; damage in the members' files"
        : "the members' flags, with their files for TLS, their quota and their disks (give one member's after --); each machine's memory; damage in the members' files";
  }

  List<String> lines() {
    return Stream.of(
            facts.stream(),
            Stream.of(
                "Left behind: the ids of the cluster and its members; the time that leases have used up"),
            leftBehind.stream().map("Left behind: "::concat),
            changes.stream().map("Different: "::concat),
            Stream.of(
                "Different: the limits of transactions and responses; see Differences in docs/etcd.md"),
            Stream.concat(unchecked.stream(), Stream.of(unseen())).map("Not checked: "::concat),
            obstacles.stream().map("In the way: "::concat),
            Stream.of(
                works() ? "The swap will work" : "The swap will not work until that is changed"))
        .flatMap(lines -> lines)
        .map(Quoted::line)
        .toList();
  }
}
