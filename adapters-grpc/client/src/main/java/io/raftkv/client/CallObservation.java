package io.raftkv.client;

import io.grpc.MethodDescriptor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reports of one call to the client's observer. Exceptions of the observer never reach the
 * call.
 */
final class CallObservation {
  private static final CallObservation NONE = new CallObservation();

  private volatile ClientObserver.@Nullable Call call;

  private CallObservation() {}

  static CallObservation start(ClientSettings settings, MethodDescriptor<?, ?> method) {
    ClientObserver observer = settings.observer();
    if (observer == null) {
      return NONE;
    }
    CallObservation started = new CallObservation();
    report(observer, given -> started.call = given.started(method.getFullMethodName()));
    return started;
  }

  /** Passes an event to a receiver, if there is one. */
  static <T> void report(@Nullable T receiver, Consumer<T> event) {
    if (receiver == null) {
      return;
    }
    try {
      event.accept(receiver);
    } catch (RuntimeException failure) {
      System.getLogger(ClientObserver.class.getName())
          .log(System.Logger.Level.WARNING, "the observer of a RaftKV client failed", failure);
    }
  }

  void retried(String code) {
    report(call, observed -> observed.retried(code));
  }

  /** Reports the end of the call, which succeeded if there is no error. */
  void ended(@Nullable RaftKvException failure) {
    report(
        call,
        failure == null ? ClientObserver.Call::succeeded : observed -> observed.failed(failure));
  }

  void cancelled() {
    report(call, ClientObserver.Call::cancelled);
  }
}
