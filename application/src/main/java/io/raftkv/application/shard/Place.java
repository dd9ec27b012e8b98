package io.raftkv.application.shard;

import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Arrival;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A group to which requests can go, whether this node takes part in it or not. Thread-safe. */
sealed interface Place permits LocalPlace, DistantPlace {
  /** Returns the id of the shard; 0 for the first group. */
  long id();

  /**
   * Reads keys. The reply comes once this node knows every change of the users and their rights
   * that the group knew when it read. The caller is judged by that directory afterwards, so a
   * linearizable read obeys each revocation that was acknowledged before it.
   */
  <T> CompletableFuture<T> read(
      Sender sender,
      ReadConsistency consistency,
      Function<KeyValueStore, CompletableFuture<T>> read);

  /**
   * Writes keys, once the group has copies of the leases that the write names.
   *
   * @param leases the ids of the leases; 0 stands for none
   */
  <T> CompletableFuture<T> write(
      Sender sender,
      List<Long> leases,
      Function<KeyValueStore, CompletableFuture<T>> write,
      Outcomes<T> outcomes);

  /** Answers a write that the group has applied before, and does nothing otherwise. */
  <T> CompletableFuture<T> recall(
      Sender sender, Function<KeyValueStore, CompletableFuture<T>> write);

  /** Returns whether the group serves the key now. */
  CompletableFuture<VisitReply.Holds> holds(Key key);

  /** Returns keys that are attached to a lease; to any lease if the id is 0. */
  CompletableFuture<VisitReply.Keys> leased(long lease, KeyRanges within, int keysAtMost);

  /** Ends the copy of the lease, and returns the number of keys that left with it. */
  CompletableFuture<Integer> endCopy(Arrival.LeaseCopy lease);

  /**
   * Translates between a reply and the reason why a write was not done.
   *
   * @param <T> the reply
   */
  interface Outcomes<T> {
    /** The outcomes of writes whose reply is a {@link WriteReply}. */
    Outcomes<WriteReply> PLAIN =
        new Outcomes<>() {
          @Override
          public WriteReply failed(WriteReply why) {
            return why;
          }

          @Override
          public WriteReply failure(WriteReply reply) {
            return reply;
          }
        };

    /** Returns the reply to a write that failed like this. */
    T failed(WriteReply why);

    /** Returns why the write failed; null if it did not. */
    @Nullable WriteReply failure(T reply);
  }
}
