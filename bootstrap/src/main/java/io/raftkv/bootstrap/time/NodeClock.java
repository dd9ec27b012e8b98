package io.raftkv.bootstrap.time;

import io.raftkv.application.clock.StoreClock;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.Settings;
import java.nio.file.Path;
import java.time.InstantSource;

/** The store's time on a real machine, which may be suspended. One thread calls {@link #tick}. */
public final class NodeClock {
  private final StoreClock store;
  private final BootClock boot;

  NodeClock(StoreClock store, BootClock boot) {
    this.store = store;
    this.boot = boot;
  }

  /** Returns the clock of a server that goes by the machine's wall clock. */
  public static NodeClock ofMachine(Configuration configuration) {
    BootClock boot = bootClock();
    String name = configuration.value(Settings.NODE_ID);
    return new NodeClock(StoreClock.of(name, InstantSource.system(), boot::nanoTime), boot);
  }

  /** Returns the clock of a server whose time a test moves, perhaps with that of its peers. */
  public static NodeClock ofTest(
      Configuration configuration, InstantSource wall, boolean isShared) {
    BootClock boot = bootClock();
    String name = configuration.value(Settings.NODE_ID);
    return new NodeClock(
        isShared
            ? StoreClock.shared(name, wall, boot::nanoTime)
            : StoreClock.trusting(name, wall, boot::nanoTime),
        boot);
  }

  private static BootClock bootClock() {
    return new BootClock(Path.of("/proc/uptime"), System::nanoTime);
  }

  public StoreClock store() {
    return store;
  }

  /** Compares the store's time with the wall clocks. Call this at least every second. */
  public void tick() {
    if (store.aheadMillis() > StoreClock.TOLERANCE.toMillis()) {
      boot.countSuspension();
    }
    store.adjust();
  }
}
