package io.raftkv.domain.label;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A writer's note for the history: the change to which a write belongs, and its reason.
 *
 * @param id null for a write that is a change of its own
 * @param message a text for people; empty if there is none
 */
public record ChangeLabel(@Nullable ChangeId id, String message) {
  /** The longest message, in bytes of UTF-8. */
  public static final int MESSAGE_BYTES_MAX = 1_000;

  /** Rejects a message that is too long. */
  public ChangeLabel {
    if (message.getBytes(StandardCharsets.UTF_8).length > MESSAGE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the message of a change has at most " + MESSAGE_BYTES_MAX + " bytes");
    }
  }

  /** Returns the label; null if it would say nothing. */
  public static @Nullable ChangeLabel of(@Nullable ChangeId id, String message) {
    return id == null && message.isEmpty() ? null : new ChangeLabel(id, message);
  }

  /**
   * Returns the label that a request names; null if it names none.
   *
   * @throws IllegalArgumentException with words for the client, if the id or the message is invalid
   */
  public static @Nullable ChangeLabel parse(@Nullable String id, @Nullable String message) {
    ChangeId parsed = id == null ? null : ChangeId.parse(id);
    if (id != null && parsed == null) {
      throw new IllegalArgumentException("the id of a change must be one that the store issued");
    }
    return of(parsed, message == null ? "" : message);
  }

  /** Returns the approximate size in memory, and at least that in a file, in bytes. */
  public int approximateBytes() {
    return 64 + 3 * message.length();
  }
}
