package io.raftkv.adapters.grpc.server;

/** An observer of gRPC calls. Called on many threads: must not block or throw. */
@FunctionalInterface
public interface GrpcObserver {
  /**
   * Reports a call that was answered or cancelled.
   *
   * @param method the full name, such as {@code /kvstore.KVStore/Get}
   * @param code the name of the gRPC status, such as {@code OK}
   * @param nanos the time from the call's headers to its end
   */
  void call(String method, String code, long nanos);

  /** Reports a call that was refused by its headers alone, and so has no duration. */
  default void refusedUnread(String method, String code) {
    call(method, code, 0);
  }

  /**
   * Reports a method of the server, before any call.
   *
   * @param type the name of gRPC's type of the method, such as {@code UNARY}
   */
  default void serves(String method, String type) {}

  /** Reports that a call has begun. */
  default void started(String method) {}

  /** Reports a message from a client, with its size as protobuf. */
  default void received(int bytes) {}

  /** Reports a message to a client, with its size as protobuf. */
  default void sent(int bytes) {}
}
