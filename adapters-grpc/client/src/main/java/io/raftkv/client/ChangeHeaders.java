package io.raftkv.client;

import io.grpc.Metadata;
import java.nio.charset.StandardCharsets;

/**
 * The headers that tell the store's history to which change a write belongs, and why it was made.
 *
 * @param id empty if each write is a change of its own
 */
record ChangeHeaders(String id, String message) {
  static final ChangeHeaders NONE = new ChangeHeaders("", "");

  private static final int MESSAGE_BYTES_MAX = 1_000;
  private static final Metadata.Key<String> CHANGE =
      Metadata.Key.of("raftkv-change", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<byte[]> MESSAGE =
      Metadata.Key.of("raftkv-message-bin", Metadata.BINARY_BYTE_MARSHALLER);

  ChangeHeaders {
    if (!id.isEmpty() && !id.matches("[0-9a-f-]{1,64}")) {
      throw new IllegalArgumentException("the id of a change must be one that the store issued");
    }
    if (message.getBytes(StandardCharsets.UTF_8).length > MESSAGE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the message of a change has at most " + MESSAGE_BYTES_MAX + " bytes");
    }
  }

  void addTo(Metadata headers) {
    if (!id.isEmpty()) {
      headers.put(CHANGE, id);
    }
    if (!message.isEmpty()) {
      headers.put(MESSAGE, message.getBytes(StandardCharsets.UTF_8));
    }
  }
}
