package io.raftkv.adapters.raft.options;

/**
 * An observer of the traffic with one other node. Called on any thread; must not block or throw.
 */
public interface PeerObserver {
  /** Observes nothing. */
  PeerObserver NONE = new PeerObserver() {};

  /** The name of a node that has not said who it is. */
  String UNNAMED = "";

  /** Notes a message to the node. */
  default void sent(int bytes) {}

  /** Notes a message from the node. */
  default void received(int bytes) {}

  /** Notes that the node has answered a request for its status, after this many nanoseconds. */
  default void answered(long nanos) {}

  /** Notes that the node has not answered a request for its status in time. */
  default void failed() {}
}
