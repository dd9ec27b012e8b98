package io.raftkv.client.cli.migrate.raftkv;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.raftkv.client.cli.io.TerminalText;
import io.raftkv.client.cli.migrate.KeyState;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a RaftKV server for this caller's writes. Sizes are in bytes.
 *
 * @param requestBytes the server's {@code performance.max_request_size}
 * @param keyBytes the server's {@code performance.max_key_size}
 * @param etcdBytes the size of a key with its value that {@code POST /import} takes in any case
 * @param rootBytes the size of the caller's root, which the store adds to each key
 */
public record ImportLimits(
    int requestBytes,
    int keyBytes,
    int etcdBytes,
    int rootBytes,
    Ranges writable,
    List<Quota> quotas) {
  private static final byte[] NOTHING = {};
  private static final int REQUEST_BYTES_MAX = 8 << 20;
  private static final int KEY_BYTES_MAX = 65_535;
  private static final String REQUEST_SETTING = "performance.max_request_size";

  /**
   * A limit for the memory of the keys in some ranges.
   *
   * @param heapOnly whether the limit leaves out the values on disk
   */
  record Quota(String name, long bytes, long usedBytes, Ranges keys, boolean heapOnly) {}

  /**
   * A set of keys.
   *
   * @param ends the key before which each range ends, by its first key; empty for no bound
   */
  record Ranges(NavigableMap<ByteString, ByteString> ends) {
    /** Parses ranges. A missing list stands for all keys. */
    static Ranges of(JsonNode list) {
      var ends =
          new TreeMap<ByteString, ByteString>(ByteString.unsignedLexicographicalComparator());
      if (!list.isArray()) {
        ends.put(ByteString.EMPTY, ByteString.EMPTY);
      }
      list.forEach(range -> ends.put(bound(range, "from_base64"), bound(range, "to_base64")));
      return new Ranges(ends);
    }

    private static ByteString bound(JsonNode range, String field) {
      return ByteString.copyFrom(Base64.getDecoder().decode(range.path(field).asText()));
    }

    boolean contains(ByteString key) {
      Map.Entry<ByteString, ByteString> range = ends.floorEntry(key);
      return range != null
          && (range.getValue().isEmpty()
              || ByteString.unsignedLexicographicalComparator().compare(key, range.getValue()) < 0);
    }
  }

  /** Asks the server, and writes nothing. */
  static ImportLimits of(RaftKvStore server) {
    return of(server.call("GET", "/import", NOTHING).orFail().json());
  }

  /** Parses the response to {@code GET /import}. */
  public static ImportLimits of(JsonNode json) {
    List<Quota> quotas = new ArrayList<>();
    for (JsonNode quota : json.path("quotas")) {
      quotas.add(quota(quota));
    }
    return new ImportLimits(
        json.path("max_request_size").asInt(),
        json.path("max_key_size").asInt(),
        json.path("etcd_request_size").asInt(),
        json.path("root_size").asInt(),
        Ranges.of(json.path("writable")),
        quotas);
  }

  private static Quota quota(JsonNode json) {
    return new Quota(
        TerminalText.printable(json.path("name").asText()),
        json.path("quota_bytes").asLong(),
        json.path("used_bytes").asLong(),
        Ranges.of(json.path("ranges")),
        json.path("heap_only").asBoolean());
  }

  /** Returns whether {@code /keys/KEY} takes the write. It carries the value as it is. */
  boolean fitsPath(KeyState key) {
    return key.key().size() <= keyBytes
        && key.valueBytes() <= requestBytes
        && key.key().isValidUtf8();
  }

  /** Returns why the server refuses to write the key, with the remedy; null if it does not. */
  @Nullable String rejectionReason(KeyState key) {
    String ofSize = sizeReason(key);
    return ofSize != null || writable.contains(key.key())
        ? ofSize
        : "is outside of the scopes and roles that you may write; use other credentials";
  }

  /** Works as {@link #rejectionReason}, for the sizes alone. */
  public @Nullable String sizeReason(KeyState key) {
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
