package io.raftkv.application.batching;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows the event loop on which a request has come. Work that is given to the loop runs after the
 * loop has read all its sockets, so it sees all requests of that turn. Responses that the loop
 * writes itself share their system calls.
 */
public final class EventLoops {
  private static final Executor NONE = Runnable::run;

  /** Has no initial value, which would keep this class loaded by the threads of another program. */
  private static final ThreadLocal<@Nullable Executor> CURRENT = new ThreadLocal<>();

  private EventLoops() {}

  /**
   * Declares that the calling thread runs the loop's tasks. From now on, it must not wait for any
   * request.
   */
  public static void register(Executor loop) {
    CURRENT.set(loop);
  }

  /**
   * Returns the loop of the calling thread. For any other thread, the result runs its tasks at
   * once.
   */
  public static Executor current() {
    return Objects.requireNonNullElse(CURRENT.get(), NONE);
  }

  /** Runs the task on the loop, or at once if the loop has stopped. */
  public static void run(Executor loop, Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException stopped) {
      task.run();
    }
  }

  /** Runs the task on the loop, or on other threads if there is none. It never runs at once. */
  public static void runLater(Executor loop, Executor others, Runnable task) {
    try {
      (loop.equals(NONE) ? others : loop).execute(task);
    } catch (RejectedExecutionException stopped) {
      others.execute(task);
    }
  }

  /** Runs the action for the position of each request, in one task for each of their loops. */
  public static <T> void forEach(
      List<T> requests, Function<T, Executor> loopOf, IntConsumer action) {
    List<Executor> served = new ArrayList<>(2);
    for (T request : requests) {
      Executor loop = loopOf.apply(request);
      if (!served.contains(loop)) {
        served.add(loop);
        run(
            loop,
            () -> {
              for (int i = 0; i < requests.size(); i++) {
                if (loop.equals(loopOf.apply(requests.get(i)))) {
                  action.accept(i);
                }
              }
            });
      }
    }
  }
}
