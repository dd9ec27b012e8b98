package io.raftkv.adapters.grpc.etcd.watch;

import io.raftkv.application.admission.CallerShards;
import io.raftkv.protocol.etcd.WatchResponse;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The responses to the progress requests on one stream of etcd's Watch service. Clients resume all
 * watches of the stream after the revision of such a response. So each watch must have sent all
 * events up to that revision, and none after it.
 *
 * <p>In a round, all watches are asked for their progress, also those that are created meanwhile.
 * If a watch has gone beyond the lowest reported revision by the end, another round follows. That
 * round begins on the thread of the watches, so watches that are up to date all report the same
 * revision.
 *
 * <p>The lock of the stream guards an object of this class.
 */
final class StreamProgress {
  /** The greatest number of requests that wait. Further ones get no response of their own. */
  private static final int REQUESTS_MAX = 100;

  /**
   * The number of rounds after which each watch reports for itself. Watches of a shard on other
   * nodes get their changes one by one, and may never agree while it is busy.
   */
  private static final int ROUNDS_MAX = 8;

  private final Collection<KeyWatch> watches;
  private final Consumer<WatchResponse> client;
  private final Set<KeyWatch> missing = new HashSet<>();
  private int waitingRequests;
  private int requests; // those that the current round is for; 0 between rounds
  private int rounds;
  private long leastRevision;
  private long newestSent;

  /**
   * Creates an object without requests.
   *
   * @param watches a live view of the stream's watches
   */
  StreamProgress(Collection<KeyWatch> watches, Consumer<WatchResponse> client) {
    this.watches = watches;
    this.client = client;
  }

  /** Notes a request. {@link #begin} handles it. */
  void request() {
    waitingRequests = Math.min(REQUESTS_MAX, waitingRequests + 1);
  }

  /** Begins a round for the waiting requests, unless one is under way. */
  void begin() {
    if (requests == 0 && waitingRequests > 0) {
      requests = waitingRequests;
      waitingRequests = 0;
      rounds = 0;
      startRound(true);
    }
  }

  private void startRound(boolean isFirst) {
    boolean isOneByOne = rounds++ >= ROUNDS_MAX || !shareRevisions();
    leastRevision = Long.MAX_VALUE;
    newestSent = watches.stream().mapToLong(KeyWatch::sent).max().orElse(0);
    if (isOneByOne) {
      requests = 0;
      watches.forEach(KeyWatch::wantOwnProgress);
    } else {
      missing.addAll(watches);
    }
    List.copyOf(watches).forEach(watch -> watch.requestProgress(isFirst));
  }

  /** Returns whether there are watches, and one revision can stand for all of them. */
  private boolean shareRevisions() {
    long[] groups = watches.stream().mapToLong(KeyWatch::group).distinct().limit(2).toArray();
    return groups.length == 1 && (groups[0] != CallerShards.SEVERAL || watches.size() == 1);
  }

  /** Includes a new watch in the current round. */
  void add(KeyWatch watch) {
    if (requests > 0) {
      resetRounds();
      missing.add(watch);
      watch.requestProgress(false);
    }
  }

  /**
   * Notes that a new watch or a slow client delays the round. The count of failed rounds restarts.
   */
  void resetRounds() {
    rounds = 0;
  }

  /** Notes that the client knows this revision from a response of one watch. */
  void sent(long revision) {
    newestSent = Math.max(newestSent, revision);
  }

  /** Takes the progress of a watch, and returns whether the round has waited for it. */
  boolean report(KeyWatch watch, long revision) {
    if (!missing.contains(watch)) {
      return false;
    }
    leastRevision = Math.min(leastRevision, revision);
    remove(watch);
    return true;
  }

  /** Stops waiting for a watch. */
  void remove(KeyWatch watch) {
    if (missing.remove(watch) && missing.isEmpty()) {
      endRound();
    }
  }

  private void endRound() {
    KeyWatch any = watches.stream().findAny().orElse(null);
    if (any == null) {
      requests = 0;
    } else if (leastRevision < Long.MAX_VALUE
        // A watch over several shards reports the shard that is furthest back.
        && (leastRevision >= newestSent
            || (watches.size() == 1 && any.group() == CallerShards.SEVERAL))) {
      WatchResponse response =
          WatchResponse.newBuilder()
              .setHeader(any.responseHeaders().at(leastRevision))
              .setWatchId(EtcdWatchStream.NO_WATCH)
              .build();
      for (; requests > 0; requests--) {
        client.accept(response);
      }
    } else {
      startRound(false);
    }
  }
}
