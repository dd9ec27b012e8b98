package io.raftkv.client.testing;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.protocol.v1.KeyRange;
import io.raftkv.protocol.v1.RangeRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The server's limits for keys and values, which every request passes. Thread-safe. */
final class FakeLimits implements ServerInterceptor {
  /** The room that the name of a lock leaves for a slash and a lease. */
  private static final int LEASE_BYTES = 17;

  private static final int KEY_BYTES_MAX = 65_535;
  private static final int VALUE_BYTES_MAX = 8 << 20;
  private static final Set<String> KEY_FIELDS = Set.of("key", "prefix", "start", "end", "name");
  private static final Set<String> JOINING = Set.of("Lock", "Campaign");

  private volatile int keyBytes = 4096;
  private volatile int valueBytes = 1 << 20;

  void set(int maxKeySize, int maxRequestSize) {
    if (maxKeySize < 1
        || maxKeySize > KEY_BYTES_MAX
        || maxRequestSize < 1
        || maxRequestSize > VALUE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a server takes keys of 1 to 65535 bytes, and requests of 1 to 8388608");
    }
    keyBytes = maxKeySize;
    valueBytes = maxRequestSize;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    boolean joins = JOINING.contains(call.getMethodDescriptor().getBareMethodName());
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean isRefused;

      @Override
      public void onMessage(Q request) {
        try {
          check((Message) request, joins ? keyBytes - LEASE_BYTES : keyBytes);
        } catch (FakeRefusal refusal) {
          isRefused = true;
          StatusRuntimeException error = refusal.exception();
          call.close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
          return;
        }
        super.onMessage(request);
      }

      @Override
      public void onHalfClose() {
        if (!isRefused) {
          super.onHalfClose();
        }
      }
    };
  }

  private void check(Message request, int keyBytesMax) {
    // A page may begin after any key that the store has.
    boolean isPage =
        request instanceof RangeRequest range
            && range.getRange().getKeysCase() == KeyRange.KeysCase.INTERVAL;
    long bytes = valueBytesOf(request, isPage ? KEY_BYTES_MAX : keyBytesMax);
    if (bytes > valueBytes) {
      throw new FakeRefusal(
          Status.RESOURCE_EXHAUSTED,
          "request_too_large",
          "the values of a request have at most " + valueBytes + " bytes, not " + bytes,
          Map.of());
    }
  }

  /** Checks the keys in a message, and returns the size of its values. */
  private static long valueBytesOf(Message message, int keyBytesMax) {
    long bytes = 0;
    for (var field : message.getAllFields().entrySet()) {
      String name = field.getKey().getName();
      for (Object one : field.getValue() instanceof List<?> all ? all : List.of(field.getValue())) {
        if (one instanceof Message inner) {
          bytes += valueBytesOf(inner, keyBytesMax);
        } else if (one instanceof ByteString value && name.equals("value")) {
          bytes += value.size();
        } else if (one instanceof ByteString key
            && KEY_FIELDS.contains(name)
            && key.size() > keyBytesMax) {
          throw FakeRefusal.invalid(
              "key_too_large", "a key has at most " + keyBytesMax + " bytes, not " + key.size());
        }
      }
    }
    return bytes;
  }
}
