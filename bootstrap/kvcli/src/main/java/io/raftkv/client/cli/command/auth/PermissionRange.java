package io.raftkv.client.cli.command.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.cli.io.CliException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the keys of a permission. */
final class PermissionRange {
  @Option(names = "--prefix", description = "the keys that begin with this text")
  private @Nullable String prefix;

  // --key is the private key of a client certificate in every command.
  @Option(names = "--exact", paramLabel = "KEY", description = "only this key")
  private @Nullable String key;

  @Option(names = "--from", paramLabel = "KEY", description = "the keys from this one on")
  private @Nullable String from;

  @Option(names = "--to", paramLabel = "KEY", description = "the keys before this one")
  private @Nullable String to;

  @Option(names = "--all", description = "all keys")
  private boolean all;

  /** Returns the range as the server takes it. */
  ObjectNode json() {
    boolean isInterval = from != null || to != null;
    if (Stream.of(prefix != null, key != null, isInterval, all).filter(is -> is).count() != 1) {
      throw new CliException(
          CliException.USAGE, "give one of --prefix, --exact, --from with --to, --all");
    }
    ObjectNode range = JsonNodeFactory.instance.objectNode();
    if (key != null) {
      return range.put("key", key);
    }
    if (isInterval) {
      return range.put("from", bound(from)).put("to", bound(to));
    }
    return range.put("prefix", bound(prefix));
  }

  /** Returns the range of the keys with a prefix. */
  static ObjectNode ofPrefix(String prefix) {
    return JsonNodeFactory.instance.objectNode().put("prefix", bound(prefix));
  }

  /** Refuses an empty text, so that a script's unset variable does not open all keys. */
  private static String bound(@Nullable String given) {
    if (given != null && given.isEmpty()) {
      throw new CliException(
          CliException.USAGE,
          "a prefix or bound is empty; for all keys, use kvcli role grant --all");
    }
    return given == null ? "" : given;
  }

  /** Returns the range of a permission as text for people. */
  static String text(JsonNode permission) {
    if (permission.has("key")) {
      return "key " + permission.path("key").asText();
    }
    String prefix = permission.path("prefix").asText();
    String from = permission.path("from").asText();
    String to = permission.path("to").asText();
    if (from.isEmpty() && to.isEmpty()) {
      return prefix.isEmpty() ? "all keys" : "prefix " + prefix;
    }
    return "keys" + (from.isEmpty() ? "" : " from " + from) + (to.isEmpty() ? "" : " before " + to);
  }
}
