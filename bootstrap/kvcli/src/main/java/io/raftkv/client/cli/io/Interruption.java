package io.raftkv.client.cli.io;

import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/**
 * A handler that makes Ctrl-C interrupt one thread instead of ending the process, until it is
 * closed.
 */
public final class Interruption implements AutoCloseable {
  private static final String CTRL_C = "INT";

  private final @Nullable Object previousHandler;

  private Interruption(@Nullable Object previousHandler) {
    this.previousHandler = previousHandler;
  }

  public static Interruption ofThisThread() {
    Thread thread = Thread.currentThread();
    return new Interruption(Signals.register(CTRL_C, thread::interrupt));
  }

  @Override
  public void close() {
    if (previousHandler != null) {
      Signals.unregister(CTRL_C, previousHandler);
    }
    var _ = Thread.interrupted(); // clears an interrupt that came too late
  }
}
