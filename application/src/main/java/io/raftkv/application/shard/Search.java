package io.raftkv.application.shard;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request on its way to the group that serves its keys. While keys move, no group serves them
 * for some milliseconds. The request waits as long as its deadline allows.
 *
 * @param <T> the reply
 */
final class Search<T> {
  private static final Duration PAUSE = Duration.ofMillis(3);

  private final ScheduledExecutorService waiting;
  private final Supplier<@Nullable List<Place>> places;
  private final Function<Place, CompletableFuture<T>> request;
  private final Predicate<T> isElsewhere;
  private final T otherwise;
  private final long endNanos;

  /**
   * Creates a request.
   *
   * @param waiting continues the search after a pause
   * @param places returns the places that may serve the keys now; null ends the search
   * @param isElsewhere whether the reply only says that the group does not serve the keys
   * @param otherwise the reply if no group does in time
   */
  Search(
      ScheduledExecutorService waiting,
      Supplier<@Nullable List<Place>> places,
      Function<Place, CompletableFuture<T>> request,
      Predicate<T> isElsewhere,
      T otherwise,
      Duration patience) {
    this.waiting = waiting;
    this.places = places;
    this.request = request;
    this.isElsewhere = isElsewhere;
    this.otherwise = otherwise;
    this.endNanos = System.nanoTime() + patience.toNanos();
  }

  CompletableFuture<T> run() {
    return ask(places.get(), null);
  }

  private CompletableFuture<T> ask(@Nullable List<Place> left, @Nullable T last) {
    if (left == null) {
      return CompletableFuture.completedFuture(otherwise);
    }
    if (!left.isEmpty()) {
      return request
          .apply(left.getFirst())
          .thenCompose(
              reply ->
                  isElsewhere.test(reply)
                      ? ask(left.subList(1, left.size()), reply)
                      : CompletableFuture.completedFuture(reply));
    }
    return System.nanoTime() - endNanos > 0
        ? CompletableFuture.completedFuture(last == null ? otherwise : last)
        : later().thenCompose(_ -> ask(places.get(), last));
  }

  private CompletableFuture<?> later() {
    CompletableFuture<?> due = new CompletableFuture<>();
    var _ = waiting.schedule(() -> due.complete(null), PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    return due;
  }
}
