package org.apache.ratis.server.raftlog.segmented;

import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ConcurrentUtils;
import org.apache.ratis.util.TimeDuration;

/** The hook of {@link SegmentedRaftLogWorker}, the thread that writes a group's log. */
final class LogWorkers {
  private LogWorkers() {}

  /**
   * Wakes a worker that has been told to end, and waits for it. An idle worker would notice its end
   * only after a second. An interrupt is no alternative, since it closes a file that is in use.
   */
  static void shutdownAndWait(
      TimeDuration timeout,
      ExecutorService thread,
      Consumer<TimeDuration> onTimeout,
      SegmentedRaftLogWorker worker) {
    var _ = worker.queue.offer(new WakeUp()); // a worker with a full queue is awake
    ConcurrentUtils.shutdownAndWait(timeout, thread, onTimeout);
  }

  private static final class WakeUp extends SegmentedRaftLog.Task {
    @Override
    void execute() {}

    @Override
    long getEndIndex() {
      return RaftLog.INVALID_LOG_INDEX;
    }
  }
}
