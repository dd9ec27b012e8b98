package io.raftkv.application.visit;

import io.raftkv.application.api.WatchQuery;
import io.raftkv.domain.access.DirectoryEntry;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Move;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A question about the group of a shard, to a node that has a replica of it.
 *
 * @param shard the id of the shard
 */
public record Visit(long shard, Question question) {
  /** A question. */
  public sealed interface Question {}

  /** Asks to do the call at the group, as one of its own clients. */
  public record Request(Sender sender, StoreCall call) implements Question {}

  /**
   * Asks for the reply to a write that the group has applied before. The group does nothing now.
   */
  public record Recall(Sender sender, StoreCall.Write call) implements Question {}

  /** Asks whether the group serves the key. */
  public record AskHolds(Key key) implements Question {}

  /**
   * Asks for keys that are attached to a lease.
   *
   * @param lease the id of the lease; 0 for all leases
   */
  public record AskLeased(long lease, KeyRanges within, int keysAtMost) implements Question {}

  /** Asks to end the copy of a lease that has ended. */
  public record EndCopy(Arrival.LeaseCopy lease) implements Question {}

  /** Asks to obey a directory from now on. */
  public record Obey(List<DirectoryEntry> directory) implements Question {
    /** Keeps its own copy of the list. */
    public Obey {
      directory = List.copyOf(directory);
    }
  }

  /** A question about a watch. */
  public sealed interface OfWatch extends Question {}

  /** Asks for the size and the leader of the group. */
  public record Describe() implements Question {}

  /**
   * Asks for a watch of keys.
   *
   * @param arrival the move with which the keys came, after which the watch goes on; null if it
   *     begins
   */
  public record Watch(WatchQuery query, @Nullable Move arrival) implements OfWatch {}

  /**
   * Asks for the next signals of a watch, and waits for a while if there are none.
   *
   * @param received the number of signals that have arrived so far, and need not come again
   */
  public record Listen(long watch, long received) implements OfWatch {}

  /** Asks a watch to report its progress. */
  public record AskProgress(long watch) implements OfWatch {}

  /** Ends a watch. */
  public record Unwatch(long watch) implements OfWatch {}
}
