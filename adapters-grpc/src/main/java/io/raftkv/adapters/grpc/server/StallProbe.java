package io.raftkv.adapters.grpc.server;

/**
 * Finds out whether a peer holds back a message that it may send. A gRPC client has the whole
 * message, and sends it before it answers a second ping. A proxy answers pings while it waits for
 * the message itself. A paused peer or a thin link answers no ping before its data. For one event
 * loop.
 */
final class StallProbe {
  /** The pings in a row without data that show a stall. */
  private static final int STALL_PINGS = 2;

  private final Runnable ping;
  private boolean hasData;
  private boolean isAnswerDue;
  private int answers;

  /** Creates a probe that sends its pings by this step. */
  StallProbe(Runnable ping) {
    this.ping = ping;
  }

  /** Notes bytes of a message that may arrive. */
  void noteData() {
    hasData = true;
    answers = 0;
  }

  /** Notes the answer to a ping. */
  void noteAnswer() {
    answers += isAnswerDue && !hasData ? 1 : 0;
    isAnswerDue = false;
  }

  /**
   * Sends a ping if the peer has been silent since the last tick.
   *
   * @param isExpecting whether the peer may send a message whose delay matters
   */
  void tick(boolean isExpecting) {
    if (!isExpecting) {
      noteData();
    } else if (!isAnswerDue) {
      isAnswerDue = !hasData;
      hasData = false;
      if (isAnswerDue) {
        ping.run();
      }
    }
  }

  boolean isStalled() {
    return answers >= STALL_PINGS;
  }
}
