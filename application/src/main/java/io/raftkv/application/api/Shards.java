package io.raftkv.application.api;

import io.raftkv.application.api.Cluster.ChangeReply;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The shards of the store: ranges of keys that have a log and a leader of their own. All other keys
 * are in the first group.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally, on any thread.
 */
public interface Shards {
  /** The shards of a server without peers, which has none. */
  Shards ALONE =
      new Shards() {
        private static final Reply REFUSED =
            new Reply.Failed(
                new ChangeReply.Refused(
                    "standalone",
                    "a server without peers has no shards: they spread work over the nodes of a"
                        + " cluster"));

        @Override
        public List<View> list() {
          return List.of();
        }

        @Override
        public CompletableFuture<Reply> split(KeyRange range) {
          return CompletableFuture.completedFuture(REFUSED);
        }

        @Override
        public CompletableFuture<Reply> merge(long id) {
          return CompletableFuture.completedFuture(REFUSED);
        }
      };

  /** The greatest number of shards. */
  int SHARDS_MAX = 50;

  /** Returns the first group and all shards, by ascending id, as this node knows them. */
  List<View> list();

  /**
   * Gives the keys of the range a group of their own. They stay readable and writable meanwhile.
   */
  CompletableFuture<Reply> split(KeyRange range);

  /** Returns the keys of a shard to the first group. */
  CompletableFuture<Reply> merge(long id);

  /**
   * A group of keys.
   *
   * @param id 0 for the first group
   * @param range null for the first group, which has all keys that no shard has
   * @param stage null for the first group
   * @param sinceMillis when the stage began, in milliseconds since the epoch
   * @param memoryBytes what the keys take in memory
   * @param leader the node that leads the group; null while none is known
   * @param nodes the nodes that have the keys, or are to have them, in ascending order
   */
  record View(
      long id,
      @Nullable KeyRange range,
      Shard.@Nullable Stage stage,
      long sinceMillis,
      long keys,
      long memoryBytes,
      long revision,
      @Nullable String leader,
      List<String> nodes) {
    /** Keeps its own copy of the list. */
    public View {
      nodes = List.copyOf(nodes);
    }
  }

  /** The reply to a change of the shards. */
  sealed interface Reply {
    /** The keys of this shard begin to move. */
    record Begun(long id) implements Reply {}

    /** The change was not made, or perhaps not. It is never {@code Done}. */
    record Failed(ChangeReply why) implements Reply {}
  }
}
