package io.raftkv.client;

import com.google.protobuf.Empty;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The client's direct connection to a node, at the address that the node advertises. From the
 * client's network the address may lead nowhere, or to another store. So each connection gets calls
 * and credentials only after a health check has shown the node's tag. Thread-safe.
 */
final class DirectNode {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int DOUBLINGS_MAX = 5;

  /** The standard health check. The status in its response is an unknown field here. */
  static final MethodDescriptor<Empty, Empty> CHECK =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  final Endpoint endpoint;
  private final ManagedChannel channel;
  private final String tag;
  private final AtomicBoolean checking = new AtomicBoolean();
  private final AtomicBoolean observing = new AtomicBoolean();
  private final AtomicInteger failures = new AtomicInteger();
  private volatile boolean usable;
  private volatile long checkAt = System.nanoTime();

  private DirectNode(String address, String tag, ManagedChannel channel) {
    this.endpoint = new Endpoint(address, -1, channel); // never the client's current endpoint
    this.channel = channel;
    this.tag = tag;
  }

  /** Returns the node at an address; null if the address is unusable. Does not connect yet. */
  static @Nullable DirectNode at(ClientCore core, String address, String tag) {
    try {
      return new DirectNode(
          address, tag, Channels.toNode(core.settings(), address, core.threads()::execute));
    } catch (IllegalArgumentException unusable) {
      return null; // the client's own endpoints serve instead
    }
  }

  /** Returns whether the node takes calls now. If not, a check may begin in the background. */
  boolean isUsable(Executor background) {
    if (usable) {
      return channel.getState(false) == ConnectivityState.READY;
    }
    if (System.nanoTime() - checkAt >= 0 && checking.compareAndSet(false, true)) {
      Attempt<Empty, Empty> check =
          new Attempt<>(
              endpoint, response -> checked(tag.equals(endpoint.tag())), failure -> checked(false));
      background.execute(
          () ->
              check.begin(CHECK, Empty.getDefaultInstance(), Endpoint.askingForTag(), CHECK_NANOS));
    }
    return false;
  }

  private void checked(boolean isExpected) {
    if (isExpected) {
      failures.set(0);
      usable = true;
      if (observing.compareAndSet(false, true)) {
        channel.notifyWhenStateChanged(
            ConnectivityState.READY,
            () -> {
              observing.set(false);
              backOff();
            });
      }
    } else {
      failures.incrementAndGet();
      backOff();
    }
    checking.set(false);
  }

  /** Avoids the node for a while after a failure at it that another node may not have. */
  void failed(Endpoint at, AttemptFailure failure) {
    if (endpoint.equals(at) && !failure.isClusterWide()) {
      backOff();
    }
  }

  /** Sends no calls to the node until it has passed another check. */
  private void backOff() {
    checkAt = System.nanoTime() + (PAUSE_NANOS << Math.min(failures.get(), DOUBLINGS_MAX));
    usable = false;
  }

  /** Closes the connection once its calls have ended. */
  void retire() {
    channel.shutdown();
  }
}
