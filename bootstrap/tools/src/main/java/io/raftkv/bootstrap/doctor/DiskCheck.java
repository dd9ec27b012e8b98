package io.raftkv.bootstrap.doctor;

import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The check of a folder's disk: its kind, its free space, and the speed of its syncs. */
final class DiskCheck implements Check {
  private static final long MIB = 1 << 20;

  /** The free space below which a node of a cluster leaves it until there is more again. */
  private static final long ROOM_NEEDED = 64 * MIB;

  private static final long ROOM_ADVISED = 1_024 * MIB;

  private static final Set<String> MEMORY = Set.of("tmpfs", "ramfs", "devtmpfs");
  private static final Set<String> LAYERS = Set.of("overlay", "overlayfs", "aufs");
  private static final Set<String> NETWORK =
      Set.of(
          "nfs",
          "nfs4",
          "cifs",
          "smb2",
          "smb3",
          "smbfs",
          "9p",
          "ceph",
          "glusterfs",
          "lustre",
          "afs",
          "virtiofs");

  private final String setting;
  private final Path folder;
  private final Duration slow;

  /**
   * Creates a check of the folder that a setting names. The folder need not exist yet.
   *
   * @param slow the time within which 99 of 100 syncs should end
   */
  DiskCheck(String setting, Path folder, Duration slow) {
    this.setting = setting;
    this.folder = folder;
    this.slow = slow;
  }

  @Override
  public List<Finding> check() {
    Path there = NioFolder.nearestExisting(folder.toAbsolutePath().normalize());
    List<Finding> findings = new ArrayList<>();
    try {
      FileStore store = Files.getFileStore(there);
      findings.add(kind(store.type(), there + " is on " + store + ", " + store.type()));
      findings.add(room(store.getUsableSpace(), store.getTotalSpace()));
      findings.add(speed(SyncProbe.measure(there)));
    } catch (IOException e) {
      findings.add(
          Finding.fail(
              setting,
              "nothing can be written in " + there + ": " + IoReason.alone(e),
              "run the doctor as the user that runs the server, and let this user write there"));
    }
    return findings;
  }

  /** Evaluates the kind of file system by its name. */
  Finding kind(String type, String text) {
    String name = type.toLowerCase(Locale.ROOT);
    if (MEMORY.contains(name)) {
      return Finding.fail(
          setting,
          text + ": this is memory, and a restart of the machine loses all data",
          "name a folder on a disk");
    }
    if (LAYERS.contains(name)) {
      return Finding.warn(
          setting,
          text + ": this is the container's own layer, and all data is lost with the container",
          "mount a volume there");
    }
    if (NETWORK.contains(name) || name.startsWith("fuse")) {
      return Finding.warn(
          setting,
          text
              + ": syncs over a network are slow, and some network file systems only claim to sync",
          "name a folder on a disk of this machine, or a block device");
    }
    return Finding.ok(setting, text);
  }

  /** Evaluates the free space, out of the size of the file system, both in bytes. */
  Finding room(long free, long size) {
    String text = free / MIB + " MiB of " + size / MIB + " MiB are free";
    if (free < ROOM_NEEDED) {
      return Finding.fail(
          setting,
          text + ": the server would refuse all writes",
          "make room there, or name another disk");
    }
    return free < ROOM_ADVISED || free < size / 10
        ? Finding.warn(
            setting, text, "make room: the log and two snapshots of all data must fit there")
        : Finding.ok(setting, text);
  }

  Finding speed(SyncProbe.Speed speed) {
    String text =
        speed.syncs()
            + " syncs of 4 KiB took "
            + millis(speed.p50())
            + " at the median, and "
            + millis(speed.p99())
            + " or less in 99 % of cases";
    return speed.p99().compareTo(slow) > 0
        ? Finding.warn(
            setting,
            text + "; beyond " + millis(slow) + ", writes and elections suffer",
            "use a faster disk, or one that nothing else uses; until then, a longer"
                + " raft.heartbeat_timeout avoids needless elections in a cluster")
        : Finding.ok(setting, text);
  }

  private static String millis(Duration time) {
    return String.format(Locale.ROOT, "%.2f ms", time.toNanos() / 1e6);
  }
}
