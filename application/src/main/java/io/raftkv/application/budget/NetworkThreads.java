package io.raftkv.application.budget;

/**
 * The number of threads that serve the connections of one API. Each holds files and buffers from
 * the start, however idle the node is, so their number stops growing with the processors.
 */
public final class NetworkThreads {
  /** The most threads for one API. */
  public static final int MAX = 8;

  private NetworkThreads() {}

  /** Returns the number for this machine. */
  public static int count() {
    return Math.min(MAX, Runtime.getRuntime().availableProcessors());
  }
}
