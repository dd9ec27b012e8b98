package io.raftkv.bootstrap.debug;

import io.raftkv.adapters.storage.offline.restore.WorkFolder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/** A flight recording whose events hold only numbers, and names of threads and code. */
final class FlightRecording {
  /**
   * The allowed events. Others hold variables, properties, command lines or messages of exceptions.
   * All come from the JVM itself: an event that is written in Java needs classes to be redefined.
   */
  private static final Set<String> EVENTS =
      Set.of(
          "jdk.CPULoad",
          "jdk.Compilation",
          "jdk.ExecuteVMOperation",
          "jdk.ExecutionSample",
          "jdk.GCConfiguration",
          "jdk.GCHeapConfiguration",
          "jdk.GCHeapSummary",
          "jdk.GCPhasePause",
          "jdk.GarbageCollection",
          "jdk.JavaMonitorEnter",
          "jdk.NativeMethodSample",
          "jdk.ObjectAllocationSample",
          "jdk.PhysicalMemory",
          "jdk.ResidentSetSize",
          "jdk.SafepointBegin",
          "jdk.ThreadCPULoad",
          "jdk.VirtualThreadPinned");

  /** The size above which a recording takes too much memory to filter. */
  private static final long BYTES_MAX = NodeReport.SCRATCH_BYTES / 8;

  private FlightRecording() {}

  /** Records for this time, and writes the recording. Blocks. */
  static void write(Duration length, Path temporary, OutputStream out)
      throws IOException, InterruptedException {
    // The recorder ends the JVM if it cannot write its files.
    if (!NodeReport.hasRoom(temporary)) {
      throw new FileJob.LeftOutException(
          "the temporary folder is read-only, or has less than "
              + (NodeReport.SCRATCH_BYTES >> 20)
              + " MiB free");
    }
    try (Recording recording = new Recording()) {
      enableEvents(recording);
      recording.start();
      Thread.sleep(length);
      recording.stop();
      if (recording.getSize() > BYTES_MAX) {
        throw new FileJob.LeftOutException("it is too large; record for fewer seconds");
      }
      try (WorkFolder folder = NodeReport.scratchIn(temporary)) {
        Path all = folder.path().resolve("all.jfr");
        Path allowed = folder.path().resolve("allowed.jfr");
        recording.dump(all);
        // A recording also gets the events of all others that run in this JVM.
        try (RecordingFile events = new RecordingFile(all)) {
          events.write(allowed, event -> EVENTS.contains(event.getEventType().getName()));
        }
        Files.copy(allowed, out);
      }
    }
  }

  private static void enableEvents(Recording recording) {
    recording.setName("raftkv-debug");
    for (String name : EVENTS) {
      var event = recording.enable(name).withStackTrace();
      switch (name) {
        case "jdk.ExecutionSample", "jdk.NativeMethodSample" -> event.with("period", "20 ms");
        case "jdk.ObjectAllocationSample" -> event.with("throttle", "50/s");
        case "jdk.GarbageCollection", "jdk.GCPhasePause" -> event.withoutThreshold();
        default -> event.with("period", "1 s").with("threshold", "10 ms");
      }
    }
  }
}
