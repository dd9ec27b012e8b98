package io.raftkv.adapters.grpc.server;

/** An observer of finished gRPC calls. Called on many threads: must not block or throw. */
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
}
