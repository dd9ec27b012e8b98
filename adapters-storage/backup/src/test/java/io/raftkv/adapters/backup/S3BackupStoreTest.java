package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.robothy.s3.rest.LocalS3;
import com.robothy.s3.rest.bootstrap.LocalS3Mode;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.testkit.backup.BackupStoreContract;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests {@link S3BackupStore} with a server for the S3 API on loopback. */
final class S3BackupStoreTest extends BackupStoreContract {
  private static final LocalS3 SERVER =
      LocalS3.builder().port(-1).mode(LocalS3Mode.IN_MEMORY).build();
  private static int buckets;

  @BeforeAll
  static void serve() {
    System.setProperty("aws.accessKeyId", "id");
    System.setProperty("aws.secretAccessKey", "secret");
    SERVER.start();
  }

  @AfterAll
  static void stop() {
    SERVER.shutdown();
    System.clearProperty("aws.accessKeyId");
    System.clearProperty("aws.secretAccessKey");
  }

  private static S3Access access() {
    return S3Access.of("http://127.0.0.1:" + SERVER.getPort(), "", Optional.empty());
  }

  private static String bucket() {
    buckets++;
    String bucket = "backups-" + buckets;
    var _ =
        access().client(new Retries(Duration.ZERO)).createBucket(create -> create.bucket(bucket));
    return bucket;
  }

  @Override
  protected BackupStore create() {
    return BackupLocation.parse("s3://" + bucket() + "/prod/raftkv/").open(access());
  }

  @Test
  void seesOnlyItsOwnPrefix() throws IOException {
    String bucket = bucket();
    BackupStore whole = BackupLocation.parse("s3://" + bucket).open(access());
    BackupStore part = BackupLocation.parse("s3://" + bucket + "/a").open(access());
    BackupStore other = BackupLocation.parse("s3://" + bucket + "/ab").open(access());
    whole.write("1", _ -> {});
    part.write("2", _ -> {});
    other.write("3", _ -> {});
    assertEquals(List.of(new BackupStore.Stored("1", 0)), whole.list());
    assertEquals(List.of(new BackupStore.Stored("2", 0)), part.list());
    part.remove("3");
    assertEquals(List.of(new BackupStore.Stored("3", 0)), other.list());
  }

  @Test
  void errorNamesTheBucketAndTheReason() {
    BackupStore store = BackupLocation.parse("s3://missing-bucket/x").open(access());
    String listing = String.valueOf(assertThrows(IOException.class, store::list).getMessage());
    assertTrue(listing.matches("s3://missing-bucket/x: .*missing-bucket.* \\(404\\)"), listing);
    IOException writing =
        assertThrows(IOException.class, () -> store.write("a", out -> out.write(1)));
    assertTrue(String.valueOf(writing.getMessage()).startsWith("s3://missing-bucket/x: "));
  }
}
