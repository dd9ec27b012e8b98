package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.migrate.KeyState;
import org.jspecify.annotations.Nullable;

/**
 * The sizes that a RaftKV server takes in a request, in bytes.
 *
 * @param requestBytes the server's {@code performance.max_request_size}
 * @param keyBytes the server's {@code performance.max_key_size}
 * @param etcdBytes the size of a key with its value that {@code POST /import} takes in any case
 */
public record ImportLimits(int requestBytes, int keyBytes, int etcdBytes) {
  private static final byte[] NOTHING = {};
  private static final int REQUEST_BYTES_MAX = 8 << 20;
  private static final int KEY_BYTES_MAX = 65_535;
  private static final String REQUEST_SETTING = "performance.max_request_size";

  /** Asks the server, and writes nothing. */
  static ImportLimits of(RaftKvStore server) {
    return of(server.call("GET", "/import", NOTHING).orFail().json());
  }

  /** Parses the response to {@code GET /import}. */
  public static ImportLimits of(JsonNode json) {

    return new ImportLimits(
        json.path("max_request_size").asInt(),
        json.path("max_key_size").asInt(),
        json.path("etcd_request_size").asInt());
  }

  /** Returns whether {@code /keys/KEY} takes the write. It carries the value as it is. */
  boolean fitsPath(KeyState key) {
    return key.key().size() <= keyBytes
        && key.valueBytes() <= requestBytes
        && key.key().isValidUtf8();
  }

  /** Fails if the key or its value fits into no request, and names the remedy. */
  public void requireFit(KeyState key, String consequence) {
    String why = sizeReason(key);
    if (why != null) {
      throw new CliException(
          CliException.REFUSED, "the key " + key.name() + " " + why + consequence);
    }
  }

  private @Nullable String sizeReason(KeyState key) {
    int size = key.key().size();
    if (size > keyBytes && key.bytes() > etcdBytes) {
      return size > KEY_BYTES_MAX
          ? "has %s bytes, and performance.max_key_size can be at most %s; shorten the key, or set etcd.addr, which allows 1.5 MiB for key and value"
              .formatted(size, KEY_BYTES_MAX)
          : exceeds("has", size, "performance.max_key_size", keyBytes);
    }
    if (key.valueBytes() > requestBytes && key.bytes() > etcdBytes) {
      return key.valueBytes() > REQUEST_BYTES_MAX
          ? "has a value of %s bytes, and %s can be at most %s; split the value"
              .formatted(key.valueBytes(), REQUEST_SETTING, REQUEST_BYTES_MAX)
          : exceeds("has a value of", key.valueBytes(), REQUEST_SETTING, requestBytes);
    }

    return null;
  }

  private static String exceeds(String what, int bytes, String setting, int limit) {
    return "%s %s bytes, and the server's %s is %s; raise that setting"
        .formatted(what, bytes, setting, limit);
  }
}
