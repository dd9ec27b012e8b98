package io.raftkv.client;

/** The kind of a call, which decides whether the call may be sent twice. */
enum CallKind {
  /** A read, which changes nothing. */
  READ,
  /** A write with a request id. Servers apply it once, however often it is sent. */
  WRITE,
  /** A change without a request id that does no harm if it is applied twice. */
  REPEATABLE,
  /** A change without a request id. It is not sent again once it may have been applied. */
  CHANGE
}
