package io.raftkv.application.node;

import io.raftkv.application.port.ServerLog;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node's erasures, which outlasts restarts. The lines of its file are {@link #last},
 * {@link #lastComplete}, and a word if an erasure is pending. Thread-safe.
 */
public final class ErasureState {

  private static final String PENDING = "pending";

  private final Storage file;
  private final ServerLog log;
  private final Queue<CompletableFuture<Boolean>> unsaved = new ConcurrentLinkedQueue<>();
  private volatile Executor saving = _ -> {};
  private volatile Instant last = Instant.EPOCH;
  private volatile Instant lastComplete = Instant.EPOCH;

  // The numbers of the newest request, and of the newest that an erasure has served.
  private long requested;
  private long served;

  /** The file of the state. The methods wait for the disk. */
  public interface Storage {
    /** Returns the text; null if the file does not exist. */
    @Nullable String read() throws IOException;

    /** Replaces the text, and syncs it. */
    void write(String text) throws IOException;

    /** Returns the paths of the node's files that have old values, and that no erasure rewrites. */
    default List<String> filesSetAside() throws IOException {
      return List.of();
    }
  }

  public ErasureState(Storage file, ServerLog log) {
    this.file = file;
    this.log = log;
  }

  /**
   * Reads the file, or creates it with a first interval that begins now. Without intervals, only a
   * request creates the file. Blocks.
   */
  public synchronized void load(Instant now, boolean hasIntervals) {
    last = now;
    try {
      String text = file.read();
      if (text == null) {
        if (hasIntervals) {
          write();
        }
        return;
      }
      List<String> lines = List.of(text.strip().split("\n", -1));
      last = Instant.parse(lines.getFirst());
      lastComplete = lines.size() > 1 ? Instant.parse(lines.get(1)) : Instant.EPOCH;
      requested = lines.contains(PENDING) ? 1 : 0;
    } catch (IOException | DateTimeParseException torn) {
      requested = 1; // the lost write may have been that of a request
    }
  }

  /** Works as {@link Storage#filesSetAside}. A folder that cannot be listed counts as one. */
  List<String> filesSetAside() {
    try {
      return file.filesSetAside();
    } catch (IOException e) {
      return List.of("those in a folder that cannot be listed (" + e.getMessage() + ")");
    }
  }

  /** Returns the beginning of the last erasure that has ended, or of the first interval. */
  Instant last() {
    return last;
  }

  /** Returns the beginning of the last erasure that has left no file; the epoch if none has. */
  public Instant lastComplete() {
    return lastComplete;
  }

  /**
   * Takes a request without blocking. The result is true once {@link #saveRequest} has synced it,
   * and fails if the disk does.
   */
  public CompletableFuture<Boolean> request() {
    CompletableFuture<Boolean> saved = new CompletableFuture<>();
    unsaved.add(saved);
    saveSoon();
    return saved;
  }

  /** Lets this thread save the waiting requests, and all later ones. */
  public void saveRequestsOn(Executor thread) {
    saving = thread;
    saveSoon();
  }

  private void saveSoon() {
    try {
      saving.execute(this::saveRequest);
    } catch (RejectedExecutionException stopped) {
      unsaved.forEach(saved -> saved.completeExceptionally(new IOException("the node stops")));
    }
  }

  /** Saves the requests that have come since the last call. Blocks. */
  public synchronized void saveRequest() {
    for (int left = unsaved.size(); left > 0; left--) {
      CompletableFuture<Boolean> saved = unsaved.remove();
      requested++;
      try {
        file.write(text());
        saved.complete(true);
      } catch (IOException e) {
        saved.completeExceptionally(
            new IOException(
                "the erasure begins, but a restart would end it: " + e.getMessage(), e));
      }
    }
  }

  /** Returns the number of the newest request, or 0 if an erasure has served it. */
  synchronized long pendingRequest() {
    return requested > served ? requested : 0;
  }

  /**
   * Notes the end of an erasure.
   *
   * @param request the {@link #pendingRequest} at its beginning; later requests stay pending
   */
  synchronized void end(Instant began, long request, boolean isComplete) {
    last = began;
    if (isComplete) {
      lastComplete = began;
    }
    served = Math.max(served, request);
    write();
  }

  private String text() {
    return last + "\n" + lastComplete + "\n" + (requested > served ? PENDING + "\n" : "");
  }

  private void write() {
    try {
      file.write(text());
    } catch (IOException e) {
      log.warn(getClass(), "the state of the erasure could not be saved: " + e.getMessage());
    }
  }
}
