package io.raftkv.adapters.grpc.etcd.parity;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.raftkv.protocol.etcd.WatchCancelRequest;
import io.raftkv.protocol.etcd.WatchProgressRequest;
import io.raftkv.protocol.etcd.WatchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The responses on a stream of watches, by watch. Events count singly, since their grouping depends
 * on time.
 */
final class WatchTranscript {
  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  private final ParityClient.Call call;
  private final Map<Long, List<JsonElement>> entries = new TreeMap<>();
  private final Set<Long> open = new TreeSet<>();
  private int unanswered;
  private int size;
  private @Nullable JsonObject progress;

  /** Opens a stream, and waits until its watches are created or refused. */
  WatchTranscript(ParityClient client, List<Message> creations, String user, boolean asJson)
      throws InterruptedException {
    call = client.open(Rpc.WATCH, creations, user, asJson);
    unanswered = creations.size();
    readUntil(() -> unanswered == 0, () -> {});
  }

  /**
   * Reads all events so far. A server that is still sending history may ignore a progress request.
   */
  void catchUp() throws InterruptedException {
    readUntil(() -> open.isEmpty() || progress != null, () -> call.send.accept(PROGRESS));
  }

  /** Reads as much as another stream with the same watches has, and ends the stream. */
  Map<Long, List<JsonElement>> endLike(WatchTranscript other) throws InterruptedException {
    readUntil(() -> size >= other.size, () -> {});
    call.cancel.run();
    return entries;
  }

  /** Cancels the watches one by one, and ends the stream. */
  Map<Long, List<JsonElement>> end() throws InterruptedException {
    if (progress != null && !open.isEmpty()) {
      add(-1, progress);
    }
    for (long id : open) {
      call.send.accept(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
              .build());
    }
    readUntil(open::isEmpty, () -> {});
    call.cancel.run();
    return entries;
  }

  private void readUntil(BooleanSupplier isDone, Runnable whenQuiet) throws InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (!isDone.getAsBoolean()) {
      assertTrue(System.nanoTime() - deadline < 0, () -> "nothing follows " + entries);
      JsonObject response = call.responses.poll(5, TimeUnit.MILLISECONDS);
      if (response == null) {
        whenQuiet.run();
      } else {
        take(
            KnownDifferences.comparable(
                Rpc.WATCH,
                response.get("result") instanceof JsonObject result ? result : response));
      }
    }
  }

  private void take(JsonObject response) {
    assertTrue(response.has("header"), response::toString);
    long id = response.has("watch_id") ? response.get("watch_id").getAsLong() : 0;
    if (response.get("events") instanceof JsonArray events) {
      events.forEach(event -> add(id, event));
    } else if (response.has("created") || response.has("canceled")) {
      unanswered -= response.has("created") ? 1 : 0;
      var _ = response.has("canceled") ? open.remove(id) : open.add(id);
      add(id, response);
    } else {
      progress = response;
    }
  }

  private void add(long id, JsonElement entry) {
    entries.computeIfAbsent(id, _ -> new ArrayList<>()).add(entry);
    size++;
  }
}
