package io.raftkv.benchmarks.zookeeper;

import java.time.Duration;
import java.util.function.Consumer;

/** The recipes of one client, of RaftKV or of Curator. Methods block, and throw if a call fails. */
interface Recipes extends AutoCloseable {
  /** The time to live of a leadership, and the timeout of a session. */
  Duration TIMEOUT = Duration.ofSeconds(5);

  /** Returns a client of either store. */
  static Recipes connect(boolean isOurs, String address) throws Exception {
    return isOurs ? new RaftKvRecipes(address) : new CuratorRecipes(address);
  }

  /** Enters an election, until the result is closed. */
  AutoCloseable stand(String election, Runnable elected) throws Exception;

  /** Returns how many candidates the election has. */
  int candidates(String election) throws Exception;

  /**
   * Passes each value of the key to the listener, from a local copy, until the result is closed.
   */
  AutoCloseable follow(Consumer<String> listener) throws Exception;

  /** Writes the key of {@link #follow}. */
  void publish(String value) throws Exception;

  /** Returns the next number of a counter. */
  long next() throws Exception;

  @Override
  void close();
}
