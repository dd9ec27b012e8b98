package io.raftkv.system.load;

import java.io.IOException;

/**
 * A client that follows the API's contract. It repeats a request at another node only if the
 * request was never sent, or if the response says that nothing was done. Not thread-safe.
 */
public interface ContractClient extends AutoCloseable {
  /**
   * Writes the key.
   *
   * @throws IOException if the request failed; then it is unknown whether the key was written
   */
  void put(String key, String value) throws IOException;

  /**
   * Returns the key's value from a linearizable read, or an empty text if the key does not exist.
   *
   * @throws IOException if the read failed
   */
  String get(String key) throws IOException;

  @Override
  void close();
}
