package io.raftkv.operator.rig;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/** The faults that a test can inject into the rig's pods and API server. */
public final class Faults {
  private static final int DAMAGE_OFFSET = 20;
  private static final int DAMAGE_BYTES = 16;

  private final ControlPlane controlPlane;
  private final Kubelet kubelet;
  private final Journal journal;

  Faults(ControlPlane controlPlane, Kubelet kubelet, Journal journal) {
    this.controlPlane = controlPlane;
    this.kubelet = kubelet;
    this.journal = journal;
  }

  /** Sends SIGKILL to the pod's processes. The kubelet starts them again. */
  public void kill(Pod pod) {
    journal.note("FAULT", "kill " + pod.getMetadata().getName());
    kubelet.worker(pod).kill();
  }

  /**
   * Kills the pod's processes, and overwrites bytes near the start of its logs and snapshots. If
   * the log has only one entry, the node takes that for a lost end and repairs it by itself.
   */
  public void damageVolume(Pod pod) throws IOException {
    journal.note("FAULT", "damage the volume of " + pod.getMetadata().getName());
    kubelet.worker(pod).killAndHarm(Faults::damage);
  }

  private static void damage(Path volume) throws IOException {
    byte[] garbage = new byte[DAMAGE_BYTES];
    Arrays.fill(garbage, (byte) 0x5a);
    try (Stream<Path> files = Files.walk(volume)) {
      for (Path file : files.filter(file -> file.endsWith("member.properties")).toList()) {
        Files.write(file, garbage); // a node repairs damage to its other files by itself
      }
    }
    try (Stream<Path> files = Files.walk(volume)) {
      for (Path file : files.filter(Faults::holdsData).toList()) {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
          if (open.length() > DAMAGE_OFFSET + 2 * DAMAGE_BYTES) {
            open.seek(DAMAGE_OFFSET);
            open.write(garbage);
          }
        }
      }
    }
  }

  private static boolean holdsData(Path file) {
    return file.getFileName().toString().matches("log_.*|.*\\.rkv");
  }

  /** Kills the pod's processes, and deletes their files below /data. */
  public void wipeVolume(Pod pod) throws IOException {
    journal.note("FAULT", "wipe the volume of " + pod.getMetadata().getName());
    kubelet.worker(pod).killAndHarm(Faults::wipe);
  }

  private static void wipe(Path volume) throws IOException {
    for (Path entry : Folders.list(volume)) {
      if (!entry.endsWith("lost+found")) {
        Folders.delete(entry);
      }
    }
  }

  /** Ends the pod's processes. No kubelet starts them again, or confirms the pod's deletion. */
  public void loseMachine(Pod pod) {
    journal.note("FAULT", "lose the machine of " + pod.getMetadata().getName());
    kubelet.worker(pod).loseMachine();
  }

  /** Sends SIGKILL to the API server, starts it again, and returns once it is ready. */
  public void killApiServer() throws IOException {
    journal.note("FAULT", "kill the API server");
    controlPlane.killApiServer();
    controlPlane.startApiServer();
    journal.note("FAULT", "the API server is back");
  }
}
