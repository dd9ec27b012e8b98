package io.raftkv.adapters.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.exception.SdkServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/**
 * A stream that uploads an object to a bucket part by part, so an object of any size needs little
 * memory. The object exists once {@link #complete} returns. Closing the stream earlier discards the
 * upload.
 */
final class MultipartUpload extends OutputStream {
  /** An object can have 10,000 parts. The others are left for the overhead of encryption. */
  private static final int PLANNED_PARTS = 9_800;

  /** The end of the name of each S3 Express bucket. Such buckets have neither MD5 nor locks. */
  static final String EXPRESS = "--x-s3";

  /** The entry of an object's metadata that tells which upload has made it. */
  private static final String MARK = "upload";

  private final S3Client s3;
  private final String bucket;
  private final String key;
  private final Duration stallTimeout;
  private final Retries retries;
  private final String mark = UUID.randomUUID().toString();
  private final List<CompletedPart> parts = new ArrayList<>();
  private final long partBytes;
  private final PartBuffer part = new PartBuffer();
  private @Nullable String id;
  private boolean complete;

  MultipartUpload(
      S3Client s3,
      String bucket,
      String key,
      long expectedBytes,
      Duration stallTimeout,
      Retries retries) {
    this.retries = retries;
    this.partBytes = Math.max(PartBuffer.MEMORY_BYTES, expectedBytes / PLANNED_PARTS);
    this.s3 = s3;
    this.bucket = bucket;
    this.key = key;
    this.stallTimeout = stallTimeout;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (part.size() == partBytes) {
        sendPart();
      }
      int count = (int) Math.min(length - done, partBytes - part.size());
      part.add(from, offset + done, count);
      done += count;
    }
  }

  private <T> T send(Function<RequestBody, T> request) {
    return new PartSender(part, stallTimeout).send(request);
  }

  /**
   * Returns the checksum of the current part for the header Content-MD5, or null if the bucket
   * takes none. A bucket with Object Lock refuses an upload without a checksum. Servers of all ages
   * know this one, and compare it with the bytes that arrived.
   */
  private @Nullable String checksum() throws IOException {
    if (bucket.endsWith(EXPRESS)) {
      return null;
    }
    try {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      part.open(() -> {}).transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), md5));
      return Base64.getEncoder().encodeToString(md5.digest());
    } catch (NoSuchAlgorithmException restricted) { // a JDK that follows FIPS 140
      return null;
    }
  }

  private void sendPart() throws IOException {
    if (id == null) {
      id =
          retries
              .run(
                  () ->
                      s3.createMultipartUpload(
                          begin -> begin.bucket(bucket).key(key).metadata(Map.of(MARK, mark))))
              .uploadId();
    }
    int number = parts.size() + 1;
    UploadPartRequest request =
        UploadPartRequest.builder()
            .bucket(bucket)
            .key(key)
            .uploadId(id)
            .partNumber(number)
            .contentMD5(checksum())
            .build();
    String tag = retries.run(() -> send(body -> s3.uploadPart(request, body))).eTag();
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    part.clear();
  }

  /** Completes the upload, which makes the object visible. */
  void complete() throws IOException {
    if (id == null) {
      String md5 = checksum();
      var _ = send(body -> s3.putObject(put -> put.bucket(bucket).key(key).contentMD5(md5), body));
    } else {
      sendPart();
      var _ = retries.run(this::joinParts);
    }
    complete = true;
  }

  /**
   * Completes the upload, and returns the object's tag. A response may be lost, or end after its
   * status 200, and a repeated request then finds no upload. So only the object can tell.
   */
  private String joinParts() {
    SdkException failure;
    try {
      String tag =
          s3.completeMultipartUpload(
                  end ->
                      end.bucket(bucket)
                          .key(key)
                          .uploadId(id)
                          .multipartUpload(all -> all.parts(parts)))
              .eTag();
      if (tag != null) {
        return tag;
      }
      failure = unanswered(null);
    } catch (SdkServiceException e) {
      failure = e;
    } catch (AbortedException e) {
      throw e;
    } catch (SdkException e) {
      failure = unanswered(e);
    }
    try {
      HeadObjectResponse object = s3.headObject(head -> head.bucket(bucket).key(key));
      if (mark.equals(object.metadata().get(MARK))) {
        return String.valueOf(object.eTag());
      }
    } catch (NoSuchKeyException _) {
      // The failure stands.
    }
    throw failure;
  }

  private SdkException unanswered(@Nullable SdkException cause) {
    String message =
        "the completion of "
            + key
            + " has got no valid response"
            + (cause == null ? "" : ": " + cause.getMessage());
    return SdkClientException.create(message, new IOException(message, cause));
  }

  @Override
  public void close() throws IOException {
    part.close();
    if (!complete && id != null) {
      String upload = id;
      var _ = s3.abortMultipartUpload(end -> end.bucket(bucket).key(key).uploadId(upload));
    }
  }
}
