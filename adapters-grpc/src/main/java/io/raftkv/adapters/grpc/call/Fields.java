package io.raftkv.adapters.grpc.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.application.syntax.Fingerprint;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Converts message fields that several gRPC services have in common. Methods throw {@link
 * CallException}.
 */
public final class Fields {
  private Fields() {}

  public static Key key(ByteString bytes, int maxBytes) {
    if (bytes.isEmpty()) {
      throw CallException.invalid("invalid_key", "a key has at least one byte");
    }
    return Key.wrap(bound(bytes, "a key", maxBytes));
  }

  /** Returns a bound of a range, which may be empty. */
  public static byte[] bound(ByteString bytes, String name, int maxBytes) {
    if (bytes.size() > maxBytes || bytes.size() > Key.MAX_BYTES) {
      throw CallException.invalid(
          "key_too_large", name + " has at most " + maxBytes + " bytes, not " + bytes.size());
    }
    return bytes.toByteArray();
  }

  /** Refuses values that are together longer than a request's values may be, as HTTP does. */
  public static void checkValues(long bytes, int maxBytes) {
    if (bytes > maxBytes) {
      throw new CallException(
          new Problem(
              Problem.Kind.TOO_LARGE,
              "request_too_large",
              "the values of a request have at most " + maxBytes + " bytes, not " + bytes));
    }
  }

  public static Value value(ByteString bytes, int maxBytes) {
    checkValues(bytes.size(), maxBytes);
    return value(bytes);
  }

  public static Value value(ByteString bytes) {
    return Value.wrap(bytes.toByteArray());
  }

  /** Returns a time to live, or null if the amount is 0. */
  public static @Nullable Duration timeToLive(Duration amount) {
    if (amount.isNegative()) {
      throw CallException.invalid("invalid_ttl", "a time to live is positive, or 0 for none");
    }
    return amount.isZero() ? null : amount;
  }

  /** Returns the id by which a retry is recognised, or null if the request has none. */
  public static @Nullable RequestId id(String client, long sequence, Message request) {
    if (client.isEmpty() && sequence == 0) {
      return null;
    }
    if (!RequestId.isClient(client) || sequence < 1) {
      throw CallException.invalid(
          "invalid_idempotency_key",
          "a request id is a client, of up to "
              + RequestId.CLIENT_CHARS_MAX
              + " letters, digits, dots, dashes, colons or underscores, and a sequence from 1");
    }
    return new Fingerprint(new RequestId(client, sequence))
        .add(request.getDescriptorForType().getFullName())
        .add(request.toByteArray())
        .id();
  }

  /** Returns the outcome of a write that was applied. */
  public static <T extends Outcome> T applied(WriteReply reply, Class<T> kind) {
    if (reply instanceof WriteReply.Applied(Outcome outcome) && kind.isInstance(outcome)) {
      return kind.cast(outcome);
    }
    throw new CallException(Problems.of(reply));
  }

  public static ByteString bytes(Key key) {
    return ByteString.copyFrom(key.asReadOnlyBuffer());
  }

  public static ByteString bytes(Value value) {
    return UnsafeByteOperations.unsafeWrap(value.unsafeArray());
  }
}
