package io.raftkv.adapters.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackupLocationTest {
  @Test
  void parsesFoldersAndBuckets() {
    assertEquals(
        new BackupLocation.Folder(Path.of("/mnt/backups")), BackupLocation.parse("/mnt/backups"));
    assertEquals(
        new BackupLocation.Bucket("my-bucket", ""), BackupLocation.parse("s3://my-bucket"));
    assertEquals(
        new BackupLocation.Bucket("my-bucket", ""), BackupLocation.parse("s3://my-bucket/"));
    assertEquals(
        new BackupLocation.Bucket("my-bucket", "a/b"), BackupLocation.parse("s3://my-bucket/a/b/"));
    assertEquals("s3://my-bucket/a/b", BackupLocation.parse("s3://my-bucket/a/b/").toString());
  }

  @Test
  void refusesOtherAddresses() {
    for (String wrong :
        List.of(
            "",
            " ",
            "s3://",
            "s3:///x",
            "s3://A_B/x",
            "s3://minio:9000/x",
            "gs://bucket/x",
            "https://host/x")) {
      assertThrows(IllegalArgumentException.class, () -> BackupLocation.parse(wrong), wrong);
    }
  }

  @Test
  void acceptsTheBucketNamesOfOtherStorage() {
    for (String name : List.of("my_bucket", "tenant:bucket", "long.".repeat(40) + "example")) {
      assertEquals(
          new BackupLocation.Bucket(name, "x"), BackupLocation.parse("s3://" + name + "/x"));
    }
  }
}
