package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.JsonText;
import io.raftkv.client.cli.migrate.KeyState;
import io.raftkv.client.cli.transport.HttpTransport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The HTTP requests that write some keys in their order, each within the server's limits. */
final class WriteRequests {
  private static final byte[] BEGIN = "{\"operations\":[".getBytes(StandardCharsets.UTF_8);
  private static final byte[] END = "]}".getBytes(StandardCharsets.UTF_8);

  private final ImportLimits limits;
  private final List<Request> requests = new ArrayList<>();
  private final List<KeyState> batched = new ArrayList<>();
  private final ByteArrayOutputStream batch = new ByteArrayOutputStream();

  /** A request, and the keys that it writes. */
  record Request(String method, String target, ByteString body, List<KeyState> keys) {}

  private WriteRequests(ImportLimits limits) {
    this.limits = limits;
  }

  /**
   * Returns the requests for the keys.
   *
   * @throws CliException if the server would refuse a key
   */
  static List<Request> of(List<KeyState> keys, ImportLimits limits) {
    WriteRequests all = new WriteRequests(limits);
    keys.forEach(all::add);
    all.endBatch();
    return all.requests;
  }

  private void add(KeyState key) {
    limits.requireFit(key, "");
    byte[] operation = operation(key);
    boolean isBatched =
        key.key().size() <= limits.keyBytes()
            && BEGIN.length + operation.length + END.length <= limits.requestBytes();
    if (!isBatched || batch.size() + 1 + operation.length + END.length > limits.requestBytes()) {
      endBatch();
    }
    if (isBatched) {
      batch.writeBytes(batched.isEmpty() ? BEGIN : new byte[] {','});
      batch.writeBytes(operation);
      batched.add(key);
    } else if (limits.fitsPath(key)) {
      requests.add(byPath(key));
    } else {
      requests.add(new Request("POST", "/import", ByteString.copyFrom(operation), List.of(key)));
    }
  }

  private void endBatch() {
    if (!batched.isEmpty()) {
      batch.writeBytes(END);
      ByteString body = ByteString.copyFrom(batch.toByteArray());
      requests.add(new Request("POST", "/batch", body, List.copyOf(batched)));
      batch.reset();
      batched.clear();
    }
  }

  private static Request byPath(KeyState key) {
    String path = "/keys/" + HttpTransport.escaped(key.key().toStringUtf8());
    ByteString value = key.value();
    if (value == null) {
      return new Request("DELETE", path, ByteString.EMPTY, List.of(key));
    }
    List<String> parameters = new ArrayList<>();
    if (key.ttlMillis() > 0) {
      parameters.add("ttl=" + key.ttlMillis() + "ms");
    }
    if (key.lease() != 0) {
      parameters.add("lease=" + HexFormat.of().toHexDigits(key.lease()));
    }
    String query = parameters.isEmpty() ? "" : "?" + String.join("&", parameters);
    return new Request("PUT", path + query, value, List.of(key));
  }

  private static byte[] operation(KeyState key) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteString value = key.value();
    try (JsonGenerator json = JsonText.MAPPER.createGenerator(out)) {
      json.writeStartObject();
      json.writeStringField("op", value == null ? "delete" : "put");
      write(json, "key", key.key());
      if (value != null) {
        write(json, "value", value);
      }
      if (key.ttlMillis() > 0) {
        json.writeStringField("ttl", key.ttlMillis() + "ms");
      }
      if (key.lease() != 0) {
        json.writeStringField("lease", HexFormat.of().toHexDigits(key.lease()));
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e); // writing to memory does not fail
    }
    return out.toByteArray();
  }

  /** Writes text as it is, unless its escapes would make it longer than base64. */
  private static void write(JsonGenerator json, String name, ByteString bytes) throws IOException {
    if (bytes.isValidUtf8() && escapeBytes(bytes) <= bytes.size() / 3 + "_base64".length()) {
      json.writeStringField(name, bytes.toStringUtf8());
    } else {
      json.writeBinaryField(name + "_base64", bytes.toByteArray());
    }
  }

  /** Returns how many bytes the escapes of JSON add to a text, at most. */
  private static long escapeBytes(ByteString text) {
    long more = 0;
    for (ByteString.ByteIterator each = text.iterator(); each.hasNext(); ) {
      int next = Byte.toUnsignedInt(each.nextByte());
      if (next == '"' || next == '\\' || next == '\n') {
        more += 1;
      } else if (next < ' ') {
        more += 5;
      } else if (next >= 0xf0) {
        more += 8; // four bytes become two escaped surrogates
      }
    }
    return more;
  }
}
