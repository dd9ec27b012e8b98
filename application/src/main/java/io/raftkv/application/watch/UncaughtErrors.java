package io.raftkv.application.watch;

/**
 * Reports an {@link Error} in an executor's task. The executor would hide it in the task's future.
 */
public final class UncaughtErrors {
  private UncaughtErrors() {}

  /** Hands the error to the current thread's handler, as if nothing had caught it. */
  public static void report(Error error) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
  }
}
