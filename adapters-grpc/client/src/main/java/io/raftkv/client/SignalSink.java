package io.raftkv.client;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A receiver of a watch's signals, which come one after the other. */
interface SignalSink {
  /**
   * Takes a signal, without blocking.
   *
   * @param taken the callback for the end of the work on the signal. It gets null if the next
   *     signal may come, or the error that ends the watch
   */
  void accept(WatchSignal signal, Consumer<@Nullable Throwable> taken);

  /**
   * Creates a sink that calls a listener by an executor of the application, which may reject it.
   */
  static SignalSink of(WatchListener listener, Executor given, ClientThreads threads) {
    return (WatchSignal signal, Consumer<@Nullable Throwable> taken) ->
        of(listener, task -> threads.handOver(given, task, why -> taken.accept(new Rejected(why))))
            .accept(signal, taken);
  }

  /** The failure of a sink whose executor takes no more tasks. */
  final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1;

    Rejected(RuntimeException why) {
      super("the executor takes no more tasks", why);
    }
  }

  /** Creates a sink that calls a listener by an executor that neither blocks nor rejects. */
  static SignalSink of(WatchListener listener, Executor executor) {
    return (signal, taken) ->
        executor.execute(
            () -> {
              Throwable failure = null;
              try {
                deliver(listener, signal);
              } catch (Throwable thrown) {
                failure = thrown; // it fails the future of the watch
              }
              taken.accept(failure);
            });
  }

  private static void deliver(WatchListener listener, WatchSignal signal) {
    if (signal instanceof WatchSignal.Changes changes) {
      listener.changes(changes);
    } else if (signal instanceof WatchSignal.Progress progress) {
      listener.progress(progress);
    } else if (signal instanceof WatchSignal.Initial initial) {
      listener.initial(initial);
    } else if (signal instanceof WatchSignal.Opened opened) {
      listener.opened(opened);
    } else {
      listener.compacted((WatchSignal.Compacted) signal);
    }
  }
}
