package io.raftkv.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.raftkv.protocol.local.LocalTransport;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The channel to a node in this process. It has no connection to close: the client cancels its
 * calls itself. Thread-safe.
 */
final class LocalChannel extends ManagedChannel {
  /** The name of the endpoint, for messages. */
  static final String NAME = Channels.IN_PROCESS + "member";

  private final Channel calls;
  private volatile boolean isShutdown;

  LocalChannel(
      LocalTransport transport,
      List<ClientInterceptor> interceptors,
      ClientThreads threads,
      int messageBytesMax) {
    Channel plain =
        new Channel() {
          @Override
          public <Q, R> ClientCall<Q, R> newCall(
              MethodDescriptor<Q, R> method, CallOptions options) {
            return new LocalCall<>(transport, method, options, threads, messageBytesMax);
          }

          @Override
          public String authority() {
            return "localhost";
          }
        };
    calls = ClientInterceptors.intercept(plain, interceptors);
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return calls.newCall(method, options);
  }

  @Override
  public String authority() {
    return calls.authority();
  }

  @Override
  public ConnectivityState getState(boolean requestConnection) {
    return isShutdown ? ConnectivityState.SHUTDOWN : ConnectivityState.READY;
  }

  @Override
  public ManagedChannel shutdown() {
    isShutdown = true;
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    return shutdown();
  }

  @Override
  public boolean isShutdown() {
    return isShutdown;
  }

  @Override
  public boolean isTerminated() {
    return isShutdown;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isShutdown;
  }
}
