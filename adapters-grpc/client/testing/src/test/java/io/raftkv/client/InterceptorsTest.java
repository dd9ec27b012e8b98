package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftkv.client.testing.FakeRaftKv;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InterceptorsTest {
  private static final Context.Key<String> TRACE = Context.key("trace");

  private final FakeRaftKv fake = FakeRaftKv.start();

  @AfterEach
  void stop() {
    fake.close();
  }

  /** An interceptor that announces each step of a call. It also drops the call's options. */
  record Steps(Consumer<String> before) implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      before.accept(method.getBareMethodName());
      return new SimpleForwardingClientCall<>(next.newCall(method, CallOptions.DEFAULT)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          before.accept("start");
          super.start(announcing(listener), headers);
        }

        @Override
        public void sendMessage(Q message) {
          before.accept("sendMessage");
          super.sendMessage(message);
        }
      };
    }

    private <R> ClientCall.Listener<R> announcing(ClientCall.Listener<R> listener) {
      return new SimpleForwardingClientCallListener<>(listener) {
        @Override
        public void onMessage(R message) {
          before.accept("onMessage");
          super.onMessage(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
          before.accept("onClose");
          super.onClose(status, trailers);
        }
      };
    }
  }

  private static Steps at(String step, Runnable action) {
    return new Steps(
        reached -> {
          if (reached.equals(step)) {
            action.run();
          }
        });
  }

  private RaftKvClient failingAt(String step) {
    Runnable failure =
        () -> {
          throw new IllegalStateException("broken");
        };
    return fake.clientBuilder().interceptors(at(step, failure)).build();
  }

  @Test
  void eachAttemptPassesAllInterceptorsWithTheValuesOfTheCaller() {
    List<String> seen = new CopyOnWriteArrayList<>();
    try (RaftKvClient client =
            fake.clientBuilder()
                .bearerToken(() -> "token") // moves each attempt to another thread
                .interceptors(at("Put", () -> seen.add("outer " + TRACE.get())))
                .interceptors(at("Put", () -> seen.add("inner")))
                .build();
        Context.CancellableContext caller =
            Context.current().withValue(TRACE, "t").withCancellation()) {
      fake.failNext(1);
      caller.cancel(null);
      caller.run(() -> client.put("a", "1"));
    }
    assertEquals(List.of("outer t", "inner", "outer t", "inner"), seen);
  }

  @ParameterizedTest
  @CsvSource({
    "Put, NOT_DONE",
    "start, NOT_DONE",
    "sendMessage, ", // a connection may have taken the call
    "onMessage, UNKNOWN",
    "onClose, UNKNOWN"
  })
  void anInterceptorThatThrowsEndsTheCall(String step, Outcome outcome) {
    try (RaftKvClient client = failingAt(step)) {
      RaftKvException failure = assertThrows(RaftKvException.class, () -> client.put("a", "1"));
      assertEquals(RaftKvException.INTERCEPTOR_FAILED, failure.code());
      assertTrue(
          failure.getMessage().contains("IllegalStateException: broken"), failure::getMessage);
      assertTrue(outcome == null || outcome == failure.outcome(), failure::getMessage);
      assertEquals(1, failure.attempts().size());
      assertEquals(outcome == Outcome.UNKNOWN ? 1 : 0, fake.revision());
    }
  }

  @Test
  void anInterceptorThatThrowsEndsAWatch() {
    try (RaftKvClient client = failingAt("Watch")) {
      WatchHandle watch = client.watch(WatchQuery.key("a"), changes -> {});
      Throwable failure = assertThrows(CompletionException.class, watch.done()::join).getCause();
      assertEquals(
          RaftKvException.INTERCEPTOR_FAILED,
          assertInstanceOf(RaftKvException.class, failure).code());
    }
  }

  @Test
  void droppedOptionsCostNeitherTheDeadlineNorTheUnknownOutcome() {
    try (RaftKvClient client =
        fake.clientBuilder()
            .interceptors(new Steps(step -> {}))
            .retry(RetryPolicy.DEFAULT.maxAttempts(1))
            .build()) {
      client.put("a", "1");
      fake.silenceNextAnswers(1);
      var impatient = client.withDeadline(Duration.ofMillis(300));
      assertEquals(
          Outcome.UNKNOWN,
          assertThrows(RaftKvException.class, () -> impatient.put("a", "2")).outcome());
    }
  }
}
