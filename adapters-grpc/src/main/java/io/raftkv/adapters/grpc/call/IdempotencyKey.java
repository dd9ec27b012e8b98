package io.raftkv.adapters.grpc.call;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Metadata;
import io.raftkv.domain.command.RequestId;
import org.jspecify.annotations.Nullable;

/** The id by which a retry is recognised, sent as metadata to {@code kvstore.KVStore}. */
public final class IdempotencyKey {
  /** The header's text. Not set if the call has no such header. */
  static final Context.Key<String> GIVEN = Context.key("idempotency-key");

  static final Metadata.Key<String> HEADER =
      Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER);

  private IdempotencyKey() {}

  /**
   * Returns the id of the current call, or null if the call has none.
   *
   * @throws CallException if the header is malformed
   */
  public static @Nullable RequestId ofCall(Message request) {
    String text = GIVEN.get();
    if (text == null) {
      return null;
    }
    RequestId id = RequestId.parse(text);
    return id == null
        ? Fields.id("?", 0, request) // which names the valid form
        : Fields.id(id.client(), id.sequence(), request);
  }
}
