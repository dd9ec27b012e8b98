package io.raftkv.bootstrap;

import io.raftkv.bootstrap.logging.LogSetup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * A process for {@code UncaughtExceptionIT}. One of its threads throws, while another thread would
 * keep the process alive. The first argument selects what is thrown. An optional second argument is
 * the data folder of a server that is still starting.
 */
public final class LostThread {
  private static final List<byte[]> HELD = new ArrayList<>();

  private LostThread() {}

  public static void main(String[] arguments) throws InterruptedException {
    LogSetup.apply("info", "json");
    UncaughtExceptionPolicy lastResort = new UncaughtExceptionPolicy(1, System.err);
    if (arguments.length > 1) {
      lastResort.starting(Path.of(arguments[1]));
    }
    Thread.setDefaultUncaughtExceptionHandler(lastResort);
    CountDownLatch never = new CountDownLatch(1);
    Thread survivor =
        new Thread(
            () -> {
              try {
                never.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "survivor");
    survivor.start();
    Thread lost = new Thread(() -> end(arguments[0]), "lost");
    lost.start();
    lost.join();
    never.countDown(); // reached only if the process was not ended
    survivor.join();
  }

  private static void end(String how) {
    switch (how) {
      case "memory" -> fillTheHeap();
      case "stack" -> end(how + "");
      case "linkage" -> throw new NoClassDefFoundError("com/example/Missing");
      default -> throw new IllegalStateException("once");
    }
  }

  @SuppressWarnings("InfiniteLoopStatement") // ends by an OutOfMemoryError
  private static void fillTheHeap() {
    for (int size = 1 << 20; ; size = Math.max(size / 2, 16)) {
      try {
        while (true) {
          HELD.add(new byte[size]);
        }
      } catch (OutOfMemoryError full) {
        if (size == 16) {
          throw full;
        }
      }
    }
  }
}
