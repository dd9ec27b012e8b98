package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import io.raftkv.application.port.backup.BackupStore;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Answers;
import org.mockito.InOrder;
import org.mockito.Mock;
import org.mockito.junit.jupiter.MockitoExtension;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

/**
 * Tests what is sent to S3 if an upload in parts fails. The upload must be aborted: otherwise S3
 * keeps its parts, and the bucket's owner pays for them.
 */
@ExtendWith(MockitoExtension.class)
final class FailedUploadTest {
  private static final int PART_BYTES = 8 << 20;
  private static final Retries AT_ONCE = new Retries(Duration.ZERO);
  private static final AbortMultipartUploadRequest ABORT =
      AbortMultipartUploadRequest.builder().bucket("backups").key("prod/a").uploadId("u").build();

  private final SdkClientException lost = SdkClientException.create("the connection broke");

  /**
   * A client that fails on each request for which a test sets no response. Strict stubs would also
   * refuse the methods that take a builder, which call those that take a request.
   */
  @Mock(answer = Answers.CALLS_REAL_METHODS, strictness = Mock.Strictness.LENIENT)
  private S3Client s3;

  @Mock private S3Access access;
  private BackupStore store;

  @BeforeEach
  void open() {
    store = new S3BackupStore(new BackupLocation.Bucket("backups", "prod"), access, AT_ONCE, null);
    when(access.client(AT_ONCE)).thenReturn(s3);
  }

  private void acceptParts() {
    doReturn(CreateMultipartUploadResponse.builder().uploadId("u").build())
        .when(s3)
        .createMultipartUpload(any(CreateMultipartUploadRequest.class));
    doThrow(NoSuchKeyException.builder().build()).when(s3).headObject(any(HeadObjectRequest.class));
    doReturn(UploadPartResponse.builder().eTag("tag").build())
        .when(s3)
        .uploadPart(any(UploadPartRequest.class), any(RequestBody.class));
  }

  private void acceptAbort() {
    doReturn(AbortMultipartUploadResponse.builder().build()).when(s3).abortMultipartUpload(ABORT);
  }

  private static UploadPartRequest part(int number) {
    return argThat(part -> part.uploadId().equals("u") && part.partNumber() == number);
  }

  /** Writes three parts, which must fail, and returns the message. */
  private String failure() {
    return String.valueOf(
        assertThrows(
                IOException.class,
                () -> store.write("a", out -> out.write(new byte[3 * PART_BYTES])))
            .getMessage());
  }

  @Test
  void aFailedPartAbortsTheUpload() {
    acceptParts();
    doThrow(lost).when(s3).uploadPart(part(2), any(RequestBody.class));
    acceptAbort();
    assertEquals("s3://backups/prod: the connection broke", failure());
    InOrder order = inOrder(s3);
    order.verify(s3).createMultipartUpload(any(CreateMultipartUploadRequest.class));
    order.verify(s3).uploadPart(part(1), any(RequestBody.class));
    order.verify(s3).uploadPart(part(2), any(RequestBody.class));
    order.verify(s3).abortMultipartUpload(ABORT);
    order.verifyNoMoreInteractions();
  }

  @Test
  void aFailedCompletionAbortsTheUpload() {
    acceptParts();
    doThrow(lost).when(s3).completeMultipartUpload(any(CompleteMultipartUploadRequest.class));
    acceptAbort();
    assertEquals(
        "s3://backups/prod: the completion of prod/a has got no valid response: the connection broke",
        failure());
    InOrder order = inOrder(s3);
    order.verify(s3).uploadPart(part(3), any(RequestBody.class));
    order.verify(s3, times(9)).completeMultipartUpload(any(CompleteMultipartUploadRequest.class));
    order.verify(s3).abortMultipartUpload(ABORT);
    order.verifyNoMoreInteractions();
  }

  @ParameterizedTest
  @CsvSource({"503, SlowDown", "400, RequestTimeout"})
  void theCompletionIsRepeatedAfterATransientError(int status, String code) throws IOException {
    acceptParts();
    doThrow(
            S3Exception.builder()
                .statusCode(status)
                .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).build())
                .build())
        .doReturn(CompleteMultipartUploadResponse.builder().eTag("tag").build())
        .when(s3)
        .completeMultipartUpload(any(CompleteMultipartUploadRequest.class));
    store.write("a", out -> out.write(new byte[2 * PART_BYTES]));
    verify(s3, times(2)).completeMultipartUpload(any(CompleteMultipartUploadRequest.class));
    verify(s3, never()).abortMultipartUpload(ABORT);
  }

  @Test
  void aFailedAbortDoesNotHideTheFirstFailure() {
    acceptParts();
    doThrow(lost).when(s3).uploadPart(part(1), any(RequestBody.class));
    doThrow(SdkClientException.create("still broken")).when(s3).abortMultipartUpload(ABORT);
    assertEquals("s3://backups/prod: the connection broke", failure());
  }

  @Test
  void nothingIsSentIfTheSourceFailsWithinTheFirstPart() {
    assertThrows(
        IOException.class,
        () ->
            store.write(
                "a",
                out -> {
                  out.write(new byte[PART_BYTES]);
                  throw new IOException("the source fails");
                }));
    verifyNoInteractions(s3);
  }
}
