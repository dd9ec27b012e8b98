package io.raftkv.adapters.storage.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.directory.DataDirectory.Etcd;
import io.raftkv.application.port.Stored;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the promises of {@link Plan} for every combination of the parts of a folder. */
final class PlanTest {
  private static final String SNAPSHOT = "snapshot-00000000000000000007.rkv";
  private static final String LATER = "snapshot-00000000000000000009.rkv";
  private static final String RAFT_LOG = "01234567-0123-0123-0123-0123456789ab/";
  private static final Map<String, String> MEMBERS = Map.of("a", "a:1", "b", "b:1");
  private static final List<String> ENTRIES =
      List.of("member.properties", "last-erasure", "has-wal", "restoring/", "shards/");
  private static final Set<Purpose> WITH_DAMAGED_MARKERS =
      EnumSet.of(
          Purpose.OPEN_REPLICA,
          Purpose.NEST,
          Purpose.RECOVER,
          Purpose.VERIFY_ALONE,
          Purpose.VERIFY_MEMBER,
          Purpose.DUMP);

  private final Set<Obstacle> met = EnumSet.noneOf(Obstacle.class);
  private final Set<Purpose> permitted = EnumSet.noneOf(Purpose.class);

  private static <T> List<Stored<T>> states(List<T> contents) {
    List<Stored<T>> all =
        new ArrayList<>(List.of(new Stored.Absent<>(), new Stored.Damaged<>("?")));
    contents.forEach(content -> all.add(new Stored.Valid<>(content)));
    return all;
  }

  private static List<Stored<List<String>>> lists(String... contents) {
    return states(Stream.of(contents).map(names -> List.of(names.split(" ", -1))).toList());
  }

  private static List<Stored<List<String>>> entries(Stored<?> log, Stored<?> snapshots) {
    List<Stored<List<String>>> all = new ArrayList<>(List.of(new Stored.Damaged<>("?")));
    for (int bits = 0; bits < 1 << ENTRIES.size(); bits++) {
      List<String> names = new ArrayList<>();
      for (int i = 0; i < ENTRIES.size(); i++) {
        if ((bits >> i & 1) == 1) {
          names.add(ENTRIES.get(i));
        }
      }
      if (!(log instanceof Stored.Absent)) {
        names.add("wal/");
      }
      if (!(snapshots instanceof Stored.Absent)) {
        names.add("snapshots/");
      }
      all.add(names.isEmpty() ? new Stored.Absent<>() : new Stored.Valid<>(names));
    }
    return all;
  }

  @Test
  void noCombinationBreaksAPromise() {
    for (var log : lists("LOCK", "LOCK wal-00000000000000000001.log")) {
      for (var snapshots :
          lists(
              SNAPSHOT,
              SNAPSHOT + " " + LATER,
              SNAPSHOT + ".tmp",
              "values-00000000000000000001.val")) {
        entries(log, snapshots).forEach(entries -> withAllMarkers(entries, log, snapshots));
      }
    }
    assertEquals(EnumSet.allOf(Obstacle.class), met);
    assertEquals(EnumSet.allOf(Purpose.class), permitted);
  }

  private void withAllMarkers(
      Stored<List<String>> entries, Stored<List<String>> log, Stored<List<String>> snapshots) {
    List<ConversionMark> marks =
        List.of(
            ConversionMark.BEGUN,
            new ConversionMark(7, "", MEMBERS, "", false, EtcdPeers.NONE),
            new ConversionMark(7, "", MEMBERS, "", true, EtcdPeers.NONE));
    Path path = Path.of("above/data");
    for (var raft : lists(RAFT_LOG)) {
      for (var security : lists(DataDirectory.MEMBERS_PENDING)) {
        for (var mark : states(marks)) {
          for (var etcd : states(List.of(Etcd.values()))) {
            check(
                new DataDirectory(path, entries, log, snapshots, raft, security, mark, etcd, null));
            check(
                new DataDirectory(
                    path, entries, log, snapshots, raft, security, mark, etcd, path.getParent()));
          }
        }
      }
    }
  }

  private void check(DataDirectory found) {
    for (Purpose purpose : Purpose.values()) {
      switch (Plan.of(found, purpose)) {
        case Plan.Refused(Obstacle obstacle, _, _) -> met.add(obstacle);
        case Plan.Proceed(Map<String, String> members) -> {
          permitted.add(purpose);
          assertTrue(isSafe(found, purpose, members), () -> purpose + " with " + found);
        }
      }
    }
  }

  private static boolean isDamaged(Stored<?>... parts) {
    return Stream.of(parts).anyMatch(Stored.Damaged.class::isInstance);
  }

  private static boolean isSafe(DataDirectory found, Purpose purpose, Map<String, String> members) {
    if (isDamaged(found.entries(), found.log(), found.snapshots())
        || (isDamaged(found.raft(), found.security(), found.conversion(), found.etcd())
            && !WITH_DAMAGED_MARKERS.contains(purpose))) {
      return false;
    }
    List<String> snapshots = DataDirectory.names(found.snapshots());
    boolean isMember = found.has("member.properties");
    boolean hasLog = DataDirectory.names(found.log()).size() > 1;
    boolean hasRun = isMember || hasLog;
    boolean isOfCluster = isMember || (!hasLog && found.raft() instanceof Stored.Valid);
    boolean isEmpty =
        snapshots.isEmpty()
            && !found.has("restoring/")
            && found.restoredParent() == null
            && found.mark().index() == 0;
    boolean isSeed = snapshots.equals(List.of(SNAPSHOT)) && !found.mark().hasServed();
    boolean isWhole = hasRun || isEmpty || isSeed;
    boolean mayServe =
        isWhole
            && !found.conversion().equals(new Stored.Valid<>(ConversionMark.BEGUN))
            && (found.etcd() instanceof Stored.Absent
                || (found.etcd().equals(new Stored.Valid<>(Etcd.CONVERTED))
                    && snapshots.contains(SNAPSHOT)));
    return switch (purpose) {
      case SERVE_ALONE ->
          mayServe && !isOfCluster && (hasLog || !isSeed || !found.has("last-erasure"));
      case SERVE_IN_CLUSTER ->
          mayServe && (hasLog || members.equals(isMember ? Map.of() : found.mark().members()));
      case OPEN_REPLICA -> !hasLog && (snapshots.contains(SNAPSHOT) || !found.has("restoring/"));
      case MIGRATE -> isWhole && !isOfCluster;
      case NEST -> !hasRun && snapshots.isEmpty() && !found.has("shards/");
      case RESTORE ->
          !hasRun
              && List.of(SNAPSHOT + ".tmp").containsAll(snapshots)
              && (!found.has("shards/") || found.has("restoring/"));
      case CONVERT ->
          !hasRun
              && (!snapshots.contains(SNAPSHOT) || found.conversion() instanceof Stored.Valid)
              && (!snapshots.contains(LATER) || found.mark().index() == 0);
      case VERIFY_ALONE -> isWhole;
      case DUMP -> !isMember;
      case CONTINUE_CONVERSION, RECOVER, VERIFY_MEMBER -> true;
    };
  }
}
