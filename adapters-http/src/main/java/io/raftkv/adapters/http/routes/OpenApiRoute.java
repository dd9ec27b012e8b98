package io.raftkv.adapters.http.routes;

import io.raftkv.adapters.http.call.HttpCall;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** {@code GET /openapi.json}: the description of this API as OpenAPI 3.1. */
final class OpenApiRoute {
  private static final String DOCUMENT = "openapi.json";

  /** Holds the document, which is read on the first request. */
  private static final class Read {
    static final byte[] BYTES = document();
  }

  private OpenApiRoute() {}

  static void get(HttpCall call) {
    call.send(200, "application/json", ByteBuffer.wrap(Read.BYTES));
  }

  private static byte[] document() {
    try (InputStream in = OpenApiRoute.class.getResourceAsStream(DOCUMENT)) {
      if (in == null) {
        throw new IllegalStateException(DOCUMENT + " is missing in the program");
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(DOCUMENT, e);
    }
  }
}
