package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.StringValue;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class BatchedCallTest {
  private final EmbeddedChannel connection = new EmbeddedChannel();
  private final List<String> seen = new ArrayList<>();
  private long nanos;
  private final BatchedCall<StringValue, StringValue> call =
      new BatchedCall<>(new Transport(), connection.eventLoop(), () -> nanos);

  @BeforeEach
  void start() {
    connection.freezeTime();
    var _ =
        call.start(
            (_, _) ->
                new ServerCall.Listener<>() {
                  @Override
                  public void onReady() {
                    seen.add("ready");
                  }
                },
            new Metadata());
  }

  private void send(String... messages) {
    Stream.of(messages).map(StringValue::of).forEach(call::sendMessage);
  }

  private void pass(long time) {
    nanos += time;
    connection.advanceTimeBy(time, TimeUnit.NANOSECONDS);
    connection.runPendingTasks();
  }

  @Test
  void singleMessagesDoNotWait() {
    send("a");
    pass(BatchedCall.BURST_NANOS);
    send("b");

    assertEquals(List.of("a", "b"), seen);
  }

  @Test
  void theRestOfABurstIsSentTogetherAndNoLaterMessageOvertakesIt() {
    send("a", "b");
    pass(BatchedCall.DELAY_NANOS - 1);
    send("c");
    assertEquals(List.of("a"), seen);
    pass(1);

    assertEquals(List.of("a", "b", "c"), seen);
  }

  @Test
  void aFullQueueHoldsTheSenderBackUntilItIsSent() {
    String large = "x".repeat(BatchedCall.QUEUED_BYTES_MAX);
    send("a", "b", large);
    assertFalse(call.isReady());
    pass(0);

    assertEquals(List.of("a", "b", large, "ready"), seen);
    assertTrue(call.isReady());
  }

  @Test
  void theEndFollowsAllMessages() {
    send("a", "b");
    call.close(Status.OK, new Metadata());
    pass(BatchedCall.DELAY_NANOS);

    assertEquals(List.of("a", "b", "OK"), seen);
  }

  @Test
  void aLostMessageEndsTheStream() {
    send("a", "unsendable", "c");
    pass(BatchedCall.DELAY_NANOS);
    send("d");

    assertEquals(List.of("a", "INTERNAL"), seen);
  }

  private final class Transport extends ServerCall<StringValue, StringValue> {
    @Override
    public void sendMessage(StringValue message) {
      if (message.getValue().equals("unsendable")) {
        throw new IllegalStateException("a fault");
      }
      seen.add(message.getValue());
    }

    @Override
    public void close(Status status, Metadata trailers) {
      seen.add(status.getCode().name());
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<StringValue, StringValue> getMethodDescriptor() {
      throw new UnsupportedOperationException();
    }
  }
}
