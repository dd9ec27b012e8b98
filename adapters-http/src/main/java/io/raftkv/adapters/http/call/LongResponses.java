package io.raftkv.adapters.http.call;

import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.message.ValueEncoding;
import io.raftkv.application.problem.Problems;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Sends JSON responses that may be long, and so need memory from the node's budget for responses.
 */
public final class LongResponses {
  private LongResponses() {}

  /**
   * Responds 200 with a JSON object.
   *
   * @param bytes the approximate length of the JSON
   * @throws RequestException 503 if that is more than the call has reserved, and the memory is
   *     taken
   */
  public static void json(HttpCall call, long bytes, Json.Fields fields) {
    reserve(call, bytes);
    ByteBuffer json =
        Json.object(Math.toIntExact(bytes), ValueEncoding.of(call.query()).applyTo(fields));
    if (json.remaining() > bytes) { // escaped text can be longer than base64
      call.reservation().force(json.remaining());
    }
    call.send(200, HttpCall.JSON, json);
  }

  /** Responds 200 with a JSON array in the same way. The callback writes its elements. */
  public static void jsonArray(HttpCall call, long bytes, Json.Fields elements) {
    reserve(call, bytes);
    call.send(200, HttpCall.JSON, Json.array(Math.toIntExact(bytes), elements));
  }

  /**
   * Reserves memory for the work on a response.
   *
   * @throws RequestException 503 if it is taken
   */
  public static void reserve(HttpCall call, long bytes) {
    if (!call.reservation().tryReserve(bytes)) {
      throw noMemory();
    }
  }

  /**
   * Returns the reply of a read or write that went through {@link HttpCall#reservation}.
   *
   * @throws RequestException 503 if the request was refused
   */
  public static <T> T granted(Optional<T> reply) {
    return reply.orElseThrow(LongResponses::noMemory);
  }

  private static RequestException noMemory() {
    return RequestException.of(Problems.noMemoryForResponse());
  }
}
