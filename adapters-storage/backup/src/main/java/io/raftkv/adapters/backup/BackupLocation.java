package io.raftkv.adapters.backup;

import io.raftkv.application.port.backup.BackupStore;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The address of a backup store: a folder, or {@code s3://bucket/prefix}. */
public sealed interface BackupLocation {
  /** The prefix of all bucket addresses. */
  String S3 = "s3://";

  /** A folder of this machine, which may be on a mounted file system. */
  record Folder(Path path) implements BackupLocation {
    @Override
    public String toString() {
      return path.toString();
    }
  }

  /**
   * A bucket, or the objects of a bucket under one prefix.
   *
   * @param prefix the prefix without the slash that follows it; empty for the whole bucket
   */
  record Bucket(String name, String prefix) implements BackupLocation {
    // Google Cloud Storage allows underscores and longer names. Ceph has "tenant:bucket", which
    // must not match "host:port".
    private static final Pattern FORM =
        Pattern.compile(
            "s3://((?:\\w+:(?![0-9]+(?:/|$)))?[a-z0-9][a-z0-9._-]{1,220}[a-z0-9])(?:/+(.*?)/*)?");

    @Override
    public String toString() {
      return S3 + name + (prefix.isEmpty() ? "" : "/" + prefix);
    }
  }

  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException if the address is invalid; the message completes "must be"
   */
  static BackupLocation parse(String text) {
    if (text.startsWith(S3)) {
      Matcher parts = Bucket.FORM.matcher(text);
      if (parts.matches()) {
        return new Bucket(parts.group(1), parts.group(2) == null ? "" : parts.group(2));
      }
    } else if (!text.isBlank() && !text.matches("[a-zA-Z0-9+]+://.*")) {
      try {
        return new Folder(Path.of(text));
      } catch (InvalidPathException e) {
        throw new IllegalArgumentException("a path that the system knows", e);
      }
    }
    throw new IllegalArgumentException("a folder, or s3://bucket/prefix");
  }

  /**
   * Returns the backup store at this location. The store connects to nothing before its first use.
   *
   * @param access the settings for S3, which a folder ignores
   */
  default BackupStore open(S3Access access) {
    return switch (this) {
      case Folder(Path path) -> new FolderBackupStore(path);
      case Bucket bucket -> new S3BackupStore(bucket, access);
    };
  }
}
