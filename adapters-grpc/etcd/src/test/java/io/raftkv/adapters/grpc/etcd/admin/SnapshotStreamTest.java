package io.raftkv.adapters.grpc.etcd.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.ScriptedClient;
import io.raftkv.protocol.etcd.ResponseHeader;
import io.raftkv.protocol.etcd.SnapshotRequest;
import io.raftkv.protocol.etcd.SnapshotResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how long a snapshot waits for its client. */
final class SnapshotStreamTest {
  private final List<CompletableFuture<Boolean>> timeouts = new ArrayList<>();
  private final List<Status.Code> errors = new ArrayList<>();
  private final ScriptedClient<SnapshotRequest, SnapshotResponse> client =
      new ScriptedClient<>() {
        @Override
        public void onError(Throwable error) {
          errors.add(Status.fromThrowable(error).getCode());
        }
      };
  private final SnapshotStream stream =
      new SnapshotStream(
          client,
          Runnable::run,
          _ -> {
            timeouts.add(new CompletableFuture<>());
            return timeouts.getLast();
          });
  private boolean isPinned = true;

  @BeforeEach
  void start() {
    ByteString value = ByteString.copyFrom(new byte[100_000]);
    List<BoltWriter.Known> keys =
        IntStream.range(10, 30)
            .mapToObj(i -> new BoltWriter.Known(ByteString.copyFromUtf8("k" + i), value))
            .toList();
    client.setOnReadyHandler(stream::ready);
    stream.whenEnded(() -> isPinned = false);
    stream.start(new BoltWriter(Map.of("key", keys)), ResponseHeader.getDefaultInstance());
  }

  @Test
  void aStalledClientLosesItsStreamAndItsValues() {
    client.take(1);
    assertTrue(isPinned);
    timeouts.getLast().complete(true);
    assertFalse(isPinned);
    assertEquals(List.of(Status.Code.DEADLINE_EXCEEDED), errors);
    client.take(1);
    assertEquals(1, client.responses().size());
  }

  @Test
  void aSlowClientGetsTheWholeFile() {
    while (isPinned) {
      CompletableFuture<Boolean> earlier = timeouts.getLast();
      client.take(1);
      earlier.complete(true);
    }
    assertEquals(List.of(), errors);
    assertEquals(0, client.responses().getLast().getRemainingBytes());
  }

  @Test
  void aClientThatHasReadJustBeforeTheTimeoutContinues() {
    client.setOnReadyHandler(() -> {});
    client.take(1);
    timeouts.getLast().complete(true);
    assertTrue(isPinned);
  }

  @Test
  void aCancelledCallFreesItsTimer() {
    stream.end();
    assertTrue(timeouts.getLast().isCancelled());
  }
}
