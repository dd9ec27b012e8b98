package org.apache.ratis.server.leader;

import java.lang.management.ManagementFactory;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.apache.ratis.server.impl.GroupThreads;
import org.apache.ratis.util.Daemon;

/** The hooks of {@link LogAppenderDaemon} that give a shard's appender a virtual thread. */
final class AppenderThreads {
  /**
   * The least number of virtual threads that may run at once. The JDK has one for each processor,
   * and never interrupts one that computes or reads a file. Two of those would stop all appenders.
   */
  private static final int CARRIERS_MIN = 16;

  private static boolean hasCarriers; // guarded by the class

  private final Thread thread;

  AppenderThreads(LogAppenderDaemon appender) {
    if (GroupThreads.isShard(appender.logAppender.getServer())) {
      allowCarriers();
      thread = Thread.ofVirtual().name(appender.toString()).unstarted(appender.daemon);
    } else {
      thread = appender.daemon;
    }
  }

  private static synchronized void allowCarriers() {
    if (!hasCarriers
        && System.getProperty("jdk.virtualThreadScheduler.parallelism") == null
        && System.getProperty("jdk.virtualThreadScheduler.maxPoolSize") == null) {
      var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
      scheduler.setParallelism(Math.max(CARRIERS_MIN, scheduler.getParallelism()));
    }
    hasCarriers = true;
  }

  static void start(Daemon unused, LogAppenderDaemon appender) {
    appender.hooks.thread.start();
  }

  static void interrupt(Daemon unused, LogAppenderDaemon appender) {
    appender.hooks.thread.interrupt();
  }
}
