package io.raftkv.adapters.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;

/**
 * The pauses between failed attempts at one step of a transfer. The SDK gives up within a second,
 * which would let a restart of the storage end a transfer of hours.
 */
record Retries(Duration firstPause) {
  /** The usual pauses, which double and add up to about a minute. */
  static final Retries DEFAULT = new Retries(Duration.ofMillis(250));

  private static final int PAUSES_MAX = 8;
  private static final Set<Integer> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);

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
        && "RequestTimeout".equals(aws.awsErrorDetails().errorCode())) {
      return true; // S3 sends this code with the status 400
    }
    return e instanceof SdkServiceException response
        ? TRANSIENT.contains(response.statusCode())
        : e.getCause() instanceof IOException || e.getCause() instanceof UncheckedIOException;
  }
}
