package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.migrate.ChangeStream;
import io.raftkv.client.cli.transport.CompactedException;
import io.raftkv.client.cli.transport.HttpTransport;
import io.raftkv.client.cli.transport.SseWatch;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** A watch of RaftKV over HTTP, which a thread reads until it is closed. */
final class RaftKvChanges implements ChangeStream {
  /** The number of changes that may wait for the reader. */
  private static final int WAITING_MAX = 4096;

  private final Consumer<Object> events;
  private final Semaphore room = new Semaphore(WAITING_MAX);
  private final Thread watch;

  /**
   * Begins to watch.
   *
   * @param server is closed with the watch
   */
  RaftKvChanges(HttpTransport server, String prefix, long revision, Consumer<Object> events) {
    this.events = events;
    // The end of a copy waits for the next report of progress.
    String target =
        "/watch?progress=1s&start_revision="
            + revision
            + "&prefix="
            + HttpTransport.escaped(prefix);
    watch = Thread.ofPlatform().name("watch").daemon().start(() -> read(server, target));
  }

  private void read(HttpTransport server, String target) {
    try (server) {
      new SseWatch(server, target, false, this::take, _ -> {}).run();
    } catch (CompactedException old) {
      CliException why =
          new CliException(
              CliException.REFUSED,
              "RaftKV no longer has all changes that were not copied yet; delete the copied keys,"
                  + " let RaftKV keep more history (storage.history_retention,"
                  + " storage.history_revisions, storage.history_bytes or storage.disk_quota_bytes,"
                  + " whichever ends it), and start again. Do not compact during the copy."
                  + " Keys in several shards cannot be followed: copy one shard's prefix at a time");
      events.accept(new Ended(this, why));
    } catch (CliException why) {
      events.accept(new Ended(this, why));
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean take(String type, JsonNode data) {
    try {
      room.acquire();
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
      return false;
    }
    long revision = data.path("revision").asLong();
    events.accept(
        type.equals("watch")
            // More changes of the same revision may follow.
            ? new Changes(this, List.of(RaftKvStore.state(data)), revision)
            : new Changes(this, List.of(), revision + 1));
    return true;
  }

  @Override
  public void takeNext() {
    room.release();
  }

  @Override
  public void requestProgress() {
    // RaftKV reports progress every second.
  }

  @Override
  public void close() {
    watch.interrupt();
  }
}
