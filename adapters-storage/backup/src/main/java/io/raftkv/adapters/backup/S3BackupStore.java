package io.raftkv.adapters.backup;

import io.raftkv.application.port.backup.BackupStore;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Stores backups under one prefix of a bucket, in S3 or S3-compatible storage. */
final class S3BackupStore implements BackupStore {
  private static final int DENIED = 403;
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

  private final BackupLocation.Bucket bucket;
  private final S3Access access;
  private final Retries retries;
  private final String prefix;
  private final @Nullable S3BackupStore parent; // shares its client
  private @Nullable S3Client client; // guarded by this; created at first use

  S3BackupStore(BackupLocation.Bucket bucket, S3Access access) {
    this(bucket, access, Retries.DEFAULT, null);
  }

  S3BackupStore(
      BackupLocation.Bucket bucket,
      S3Access access,
      Retries retries,
      @Nullable S3BackupStore parent) {
    this.parent = parent;
    this.bucket = bucket;
    this.access = access;
    this.retries = retries;
    this.prefix = bucket.prefix().isEmpty() ? "" : bucket.prefix() + "/";
  }

  private synchronized S3Client client() {
    S3Client known = client;
    if (known == null) {
      known = parent == null ? access.client(retries) : parent.client();
      client = known;
    }
    return known;
  }

  @Override
  public String describe() {
    return bucket.toString();
  }

  @Override
  public List<Stored> list() throws IOException {
    return call(
        () -> {
          List<Stored> found = new ArrayList<>();
          for (S3Object object : pages(null).flatMap(page -> page.contents().stream()).toList()) {
            found.add(new Stored(object.key().substring(prefix.length()), object.size()));
          }
          found.removeIf(file -> file.name().contains("/")); // some servers ignore the delimiter
          return found;
        });
  }

  /** Lists the prefix. Another kind of server must not pass for an empty bucket. */
  private Stream<ListObjectsV2Response> pages(@Nullable String after) {
    return client()
        .listObjectsV2Paginator(
            list -> list.bucket(bucket.name()).prefix(prefix).delimiter("/").startAfter(after))
        .stream()
        .map(
            page -> {
              if (page.isTruncated() == null && page.name() == null && !page.hasContents()) {
                throw SdkClientException.create(WebPageGuard.NO_S3);
              }
              return page;
            });
  }

  @Override
  public BackupStore folder(String name) {
    return new S3BackupStore(
        new BackupLocation.Bucket(bucket.name(), prefix + name), access, retries, this);
  }

  @Override
  public List<String> names(String after) throws IOException {
    // S3 Express cannot begin a listing in the middle.
    String start =
        after.isEmpty() || bucket.name().endsWith(MultipartUpload.EXPRESS) ? null : prefix + after;
    return call(
        () ->
            pages(start)
                .flatMap(
                    page ->
                        Stream.concat(
                            page.contents().stream().map(S3Object::key),
                            page.commonPrefixes().stream().map(CommonPrefix::prefix)))
                .map(key -> key.substring(prefix.length()).split("/", 2)[0])
                .filter(name -> name.compareTo(after) > 0)
                .distinct()
                .sorted()
                .toList());
  }

  @Override
  public void write(String name, Content content) throws IOException {
    write(name, 0, content);
  }

  @Override
  public void write(String name, long expectedBytes, Content content) throws IOException {
    S3Client s3 = call(this::client);
    try (MultipartUpload upload =
        new MultipartUpload(
            s3, bucket.name(), prefix + name, expectedBytes, STALL_TIMEOUT, retries)) {
      content.writeTo(upload);
      upload.complete();
    } catch (SdkException e) {
      throw explained(e);
    }
  }

  @Override
  public InputStream read(String name) throws IOException {
    GetObjectRequest request =
        GetObjectRequest.builder().bucket(bucket.name()).key(prefix + name).build();
    return call(() -> new ResumingDownload(client(), request, retries, this::explained));
  }

  @Override
  public void remove(String name) throws IOException {
    try {
      var _ =
          call(
              () ->
                  client().deleteObject(delete -> delete.bucket(bucket.name()).key(prefix + name)));
    } catch (FileNotFoundException e) {
      // S3 reports success for a missing object, and Google Cloud Storage reports NoSuchKey.
    }
  }

  private <T> T call(Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (SdkException e) {
      throw explained(e);
    }
  }

  /** Returns an exception with a message of one line, and with advice if the cause is known. */
  private IOException explained(SdkException e) {
    String message = String.valueOf(e.getMessage());
    if (e instanceof NoSuchKeyException) {
      return new FileNotFoundException(bucket + ": there is no such object");
    }
    if (e instanceof S3Exception response && response.awsErrorDetails() != null) {
      String code = Objects.requireNonNullElse(response.awsErrorDetails().errorCode(), "an error");
      String text = response.awsErrorDetails().errorMessage(); // a server may send only the code
      message = (text == null || text.isBlank() ? code : text) + " (" + response.statusCode() + ")";
      if (code.equals("RequestTimeTooSkewed")) {
        message += "; correct this machine's clock";
      } else if (code.equals("InvalidObjectState")) {
        message += "; first bring the object back from its archival storage class";
      } else if (response.statusCode() == DENIED) {
        message += "; let these credentials list, read, write and delete there";
      }
    } else if (message.startsWith("Unable to load credentials")) {
      message =
          "no credentials were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the"
              + " machine a role. The SDK of AWS says: "
              + message;
    } else if (isFromUnknownAuthority(e)) {
      message += "; set AWS_CA_BUNDLE to the file of the storage's certificate authority";
    } else if (message.startsWith("Unable to load region")) {
      message = "its region is not known: name it, or set AWS_REGION";
    }
    return new IOException(bucket + ": " + message, e);
  }

  private static boolean isFromUnknownAuthority(Throwable error) {
    Throwable cause = error.getCause();
    return error instanceof CertPathBuilderException
        || (cause != null && isFromUnknownAuthority(cause));
  }
}
