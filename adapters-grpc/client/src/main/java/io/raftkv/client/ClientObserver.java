package io.raftkv.client;

/**
 * A receiver of a client's events, for metrics. {@code MicrometerObserver} is one. Its methods run
 * on any thread, and must not block. If one throws, the client logs that and goes on.
 */
public interface ClientObserver {
  /** A call with all its attempts, or a watch with all its streams. It ends exactly once. */
  interface Call {
    /** Reports that an attempt failed with a {@link RaftKvException#code}, and another follows. */
    void retried(String code);

    /**
     * Reports that the call got a response, even that a condition failed, or that a watch was
     * closed.
     */
    void succeeded();

    /** Reports that the call failed. */
    void failed(RaftKvException failure);

    /** Reports that the program cancelled the call's future. */
    void cancelled();
  }

  /**
   * Reports the start of a call or a watch, and returns the receiver of its events.
   *
   * @param operation the full name of the gRPC method, such as {@code raftkv.v1.KV/Put}
   */
  Call started(String operation);

  /** Reports that a lease, or the lease of a lock, was lost while the client was open. */
  default void leaseLost(RaftKvException reason) {}
}
