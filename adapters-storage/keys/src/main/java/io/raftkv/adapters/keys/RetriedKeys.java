package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Master keys whose calls are retried after transient failures, with exponential backoff.
 *
 * @param firstBackoff the longest wait before the first retry
 * @param limit the time after a call's start from which no retry begins
 * @param log gets a line before each retry
 */
record RetriedKeys(MasterKeys keys, Duration firstBackoff, Duration limit, Consumer<String> log)
    implements MasterKeys {
  private static final int DOUBLINGS_MAX = 4;

  private interface Call<T> {
    T run() throws IOException;
  }

  @Override
  public Wrapped wrap(byte[] dataKey) throws IOException {
    return retried(() -> keys.wrap(dataKey));
  }

  @Override
  public Optional<byte[]> unwrap(Wrapped wrapped) throws IOException {
    return retried(() -> keys.unwrap(wrapped));
  }

  private <T> T retried(Call<T> call) throws IOException {
    long end = System.nanoTime() + limit.toNanos();
    for (int attempt = 1; ; attempt++) {
      try {
        return call.run();
      } catch (TransientException e) {
        // The wait is random, because the nodes of a cluster often start at the same time.
        long longest = firstBackoff.toNanos() << Math.min(attempt - 1, DOUBLINGS_MAX);
        long wait = ThreadLocalRandom.current().nextLong(longest / 2, longest);
        if (System.nanoTime() + wait - end >= 0) {
          throw new IOException(e.getMessage() + "; gave up after attempt " + attempt, e);
        }
        log.accept(
            "%s; attempt %s failed, retrying in %s ms"
                .formatted(e.getMessage(), attempt, TimeUnit.NANOSECONDS.toMillis(wait)));
        waitUntil(System.nanoTime() + wait);
      }
    }
  }

  private void waitUntil(long nanoTime) throws InterruptedIOException {
    while (!Thread.currentThread().isInterrupted()) {
      long left = nanoTime - System.nanoTime();
      if (left <= 0) {
        return;
      }
      LockSupport.parkNanos(left);
    }
    throw new InterruptedIOException(describe() + ": the call was interrupted");
  }

  @Override
  public String describe() {
    return keys.describe();
  }

  @Override
  public boolean isRemote() {
    return keys.isRemote();
  }
}
