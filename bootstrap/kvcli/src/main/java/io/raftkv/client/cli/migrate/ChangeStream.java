package io.raftkv.client.cli.migrate;

import io.raftkv.client.cli.io.CliException;
import java.util.List;

/** A watch on the source of a copy, with backpressure while its reader is slow. */
public interface ChangeStream extends AutoCloseable {
  /** A message of a stream to its reader. */
  sealed interface Message {
    /** Returns the stream, which may be closed already. */
    ChangeStream stream();
  }

  /**
   * Changes in their order.
   *
   * @param next the first revision that is not complete yet
   */
  record Changes(ChangeStream stream, List<KeyState> keys, long next) implements Message {}

  /** The end of the stream. */
  record Ended(ChangeStream stream, CliException why) implements Message {}

  /** Lets the store send more, after {@link Changes} were handled. */
  void takeNext();

  /** Asks for the revision up to which the store has sent everything. A busy one may not answer. */
  void requestProgress();

  @Override
  void close();
}
