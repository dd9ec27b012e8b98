package io.raftkv.bootstrap.startup;

/**
 * Learns how a node's start ends, on behalf of the process. A cluster's node reads data until it is
 * ready.
 */
public interface StartListener {
  /** Ends the process, because the data do not fit into the heap. Called on any thread. */
  void refused(String reason);

  /** Notes that the node is ready for the first time. */
  void ready();
}
