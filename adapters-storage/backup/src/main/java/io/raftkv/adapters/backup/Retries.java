package io.raftkv.adapters.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;

/**
 * The pauses between failed attempts. The SDK repeats each request for a few seconds. A step of a
 * transfer is repeated for longer, or a restart of the storage would end a transfer of hours.
 */
record Retries(Duration firstPause) {
  /** The usual pauses, which double and add up to about a minute. */
  static final Retries DEFAULT = new Retries(Duration.ofMillis(250));

  private static final int PAUSES_MAX = 8;
  private static final Set<Integer> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);

  /** S3 also sends these with the status 400, or inside a 200. */
  private static final Set<String> TRANSIENT_CODES =
      Set.of("RequestTimeout", "InternalError", "SlowDown");

  /**
   * Returns the SDK's strategy, which outlasts a burst of errors; its default gives up within a
   * second. It has no circuit breaker, which would stop the retries for long after an outage.
   */
  RetryStrategy strategy() {
    BackoffStrategy pauses =
        firstPause.isZero()
            ? BackoffStrategy.retryImmediately()
            : BackoffStrategy.exponentialDelay(firstPause.dividedBy(2), firstPause.multipliedBy(8));
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .circuitBreakerEnabled(false)
        .maxAttempts(PAUSES_MAX)
        .backoffStrategy(pauses)
        .throttlingBackoffStrategy(pauses)
        .build();
  }

  /** Returns the result of the first attempt that succeeds, or throws the SDK's last failure. */
  <T> T run(Supplier<T> attempt) {
    for (int pauses = 0; ; pauses++) {
      try {
        return attempt.get();
      } catch (SdkException e) {
        if (pauses == PAUSES_MAX || !isTransient(e)) {
          throw e;
        }
      }
      try {
        Thread.sleep(firstPause.multipliedBy(1L << pauses));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw AbortedException.create("the transfer was interrupted", e);
      }
    }
  }

  private static boolean isTransient(SdkException e) {
    if (e instanceof AwsServiceException aws
        && aws.awsErrorDetails() != null
        && TRANSIENT_CODES.contains(String.valueOf(aws.awsErrorDetails().errorCode()))) {
      return true;
    }
    return e instanceof SdkServiceException response
        ? TRANSIENT.contains(response.statusCode())
        : e.getCause() instanceof IOException || e.getCause() instanceof UncheckedIOException;
  }
}
