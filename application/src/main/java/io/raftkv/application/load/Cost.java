package io.raftkv.application.load;

/**
 * The work that was done for a client or a key.
 *
 * @param bytes the size of the keys and values in requests, responses and events
 * @param keys the keys that were scanned, or deleted by range or lease
 * @param events the changes that watches have sent
 * @param logins the attempts to prove a password
 */
public record Cost(long requests, long bytes, long keys, long events, long logins) {
  public static final Cost NONE = new Cost(0, 0, 0, 0);
  public static final Cost REQUEST = new Cost(1, 0, 0, 0);

  /** The bytes that take about as much time and memory as an empty request. */
  public static final int REQUEST_BYTES = 2 << 10;

  private static final int KEY_BYTES = 128;
  private static final int EVENT_BYTES = 256;
  private static final int LOGIN_BYTES = 1 << 20;

  static final Cost LOGIN = new Cost(0, 0, 0, 0, 1);

  /** Creates a cost without logins. */
  public Cost(long requests, long bytes, long keys, long events) {
    this(requests, bytes, keys, events, 0);
  }

  /** Returns the cost of bytes and keys alone. */
  public static Cost of(long bytes, long keys) {
    return new Cost(0, bytes, keys, 0);
  }

  /** Returns the whole cost as a number of bytes. */
  public long weight() {
    return requests * REQUEST_BYTES
        + bytes
        + keys * KEY_BYTES
        + events * EVENT_BYTES
        + logins * LOGIN_BYTES;
  }

  public Cost plus(Cost other) {
    return new Cost(
        requests + other.requests,
        bytes + other.bytes,
        keys + other.keys,
        events + other.events,
        logins + other.logins);
  }

  Cost times(double factor) {
    return new Cost(
        Math.round(requests * factor),
        Math.round(bytes * factor),
        Math.round(keys * factor),
        Math.round(events * factor),
        Math.round(logins * factor));
  }
}
