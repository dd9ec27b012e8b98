package io.raftkv.application.fairness;

/**
 * A queue in which users take turns by cost, and within a user its connections. The owner limits
 * its size. Not thread-safe.
 */
public final class ClientQueue<T> {
  private static final int IDLE_FLOWS_MAX = 1_024;

  private final Flow<T> all = new Flow<>(null);
  private int lookups;

  public ClientQueue() {}

  public boolean isEmpty() {
    return all.bytes() == 0;
  }

  /** Adds work, with its cost as far as that is known beforehand. */
  public void add(ClientId client, T work, long cost) {
    flowOf(client).add(work, 1, cost);
  }

  /** Removes the work whose turn has come. The queue must not be empty. */
  public T next() {
    return all.next();
  }

  /** Delays the client's next turn by a further cost. */
  public void charge(ClientId client, long cost) {
    flowOf(client).charge(cost);
  }

  private Flow<T> flowOf(ClientId client) {
    if (++lookups % IDLE_FLOWS_MAX == 0) {
      var _ = all.forgetIdle(IDLE_FLOWS_MAX);
    }
    return all.child(client.user()).child(client.connection());
  }
}
