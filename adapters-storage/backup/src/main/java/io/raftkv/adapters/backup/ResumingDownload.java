package io.raftkv.adapters.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The contents of an object. After a failure, the download resumes at the next byte. For one
 * thread.
 */
final class ResumingDownload extends InputStream {
  /** The rest that is cheaper to read than a new connection is to open. */
  private static final int DRAINED_BYTES_MAX = 16 << 10;

  private final S3Client s3;
  private final GetObjectRequest request;
  private final Retries retries;
  private final Function<SdkException, IOException> explanation;
  private final long size; // -1 if the server does not say it
  private @Nullable ResponseInputStream<GetObjectResponse> body;
  private long position;

  /** Opens the object, or throws an exception of the SDK. */
  ResumingDownload(
      S3Client s3,
      GetObjectRequest whole,
      Retries retries,
      Function<SdkException, IOException> explanation) {
    ResponseInputStream<GetObjectResponse> first = retries.run(() -> s3.getObject(whole));
    this.s3 = s3;
    this.request = whole.toBuilder().ifMatch(first.response().eTag()).build();
    this.retries = retries;
    this.explanation = explanation;
    this.size = Objects.requireNonNullElse(first.response().contentLength(), -1L);
    this.body = first;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    try {
      return length == 0 ? 0 : retries.run(() -> readOnce(into, offset, length));
    } catch (SdkException e) {
      throw explanation.apply(e);
    }
  }

  private int readOnce(byte[] into, int offset, int length) {
    if (position == size) {
      return -1;
    }
    try {
      if (body == null) {
        body = s3.getObject(request.toBuilder().range("bytes=" + position + "-").build());
        if (body.response().contentRange() == null) { // a server may ignore the range
          body.skipNBytes(position);
        }
      }
      int count = body.read(into, offset, length);
      if (count < 0 && position < size) {
        throw new EOFException("the connection has ended");
      }
      position += Math.max(0, count);
      return count;
    } catch (IOException e) {
      abort();
      throw SdkClientException.create(
          "the download of " + request.key() + " fails at byte " + position + ": " + e.getMessage(),
          e);
    }
  }

  private void abort() {
    if (body != null) {
      body.abort();
      body = null;
    }
  }

  @Override
  public void close() throws IOException {
    if (body != null && size >= 0 && size - position <= DRAINED_BYTES_MAX) {
      body.close();
    } else {
      abort();
    }
  }
}
