package io.raftkv.domain.mvcc;

/**
 * The limits for the MVCC history. The oldest history is dropped as soon as one limit is exceeded.
 *
 * @param revisions the number of past revisions that can be read
 * @param bytes the approximate memory for superseded versions
 * @param imageBytes the approximate memory for superseded versions while an image of the state
 *     needs them; beyond it the image becomes void
 * @param blockBytes what the history's blocks may count as. It exceeds {@code bytes} while the
 *     node's keys and its other groups leave room
 */
public record Retention(long revisions, long bytes, long imageBytes, long blockBytes) {
  private static final long IMAGE_BYTES_LEAST = 64L << 20;

  /** Rejects negative limits, and an {@code imageBytes} below {@code bytes}. */
  public Retention {
    if (revisions < 0 || bytes < 0 || imageBytes < bytes) {
      throw new IllegalArgumentException(
          "limits must not be negative, nor lower for images: "
              + revisions
              + ", "
              + bytes
              + ", "
              + imageBytes);
    }
  }

  /** Creates limits that leave images 64 MiB, or {@code bytes} if that is more. */
  public Retention(long revisions, long bytes) {
    this(revisions, bytes, Math.max(bytes, IMAGE_BYTES_LEAST));
  }

  /** Creates the limits of a group that gets no room from others. */
  public Retention(long revisions, long bytes, long imageBytes) {
    this(revisions, bytes, imageBytes, bytes);
  }
}
