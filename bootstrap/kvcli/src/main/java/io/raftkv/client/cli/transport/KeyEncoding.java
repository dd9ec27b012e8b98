package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.client.ByteSequence;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.TerminalText;
import java.util.Base64;

/** The way in which a command's arguments and output spell keys and prefixes. */
public enum KeyEncoding {
  TEXT,
  BASE64;

  public static final String OPTION = "--base64-keys";
  public static final String HELP =
      "take and print keys and prefixes in base64, for those that are not text";

  public static KeyEncoding of(boolean base64) {
    return base64 ? BASE64 : TEXT;
  }

  /**
   * Returns the key that an argument names. Base64 may have either alphabet, and lack its padding.
   */
  public ByteSequence parse(String key) {
    if (this == TEXT) {
      return ByteSequence.utf8(key);
    }
    try {
      return ByteSequence.of(Base64.getDecoder().decode(key.replace('-', '+').replace('_', '/')));
    } catch (IllegalArgumentException _) {
      throw new CliException(
          CliException.USAGE,
          "'" + TerminalText.printable(key) + "' is not base64, which " + OPTION + " expects");
    }
  }

  public String format(ByteSequence key) {
    return this == TEXT ? key.utf8() : Base64.getEncoder().encodeToString(key.toByteArray());
  }

  /**
   * Returns a key of the server's JSON, which has the second form only for a key that is not UTF-8.
   */
  String format(JsonNode text, JsonNode base64) {
    return this == TEXT ? text.asText() : base64.asText(format(ByteSequence.utf8(text.asText())));
  }

  /** Returns a change from the server with its field {@code key} in this encoding. */
  public JsonNode recoded(JsonNode change) {
    if (this == TEXT || !change.has("key")) {
      return change;
    }
    ObjectNode copy = change.deepCopy();
    copy.remove("key_base64");
    return copy.put("key", format(change.path("key"), change.path("key_base64")));
  }

  /**
   * Returns a request's target with the key between two texts. The target has base64 only if the
   * key is no text.
   */
  public String target(String before, String key, String after) {
    byte[] bytes = parse(key).toByteArray();
    String text = TerminalText.utf8(bytes);
    return text == null
        ? exactTarget(before, key, after)
        : before + HttpTransport.escaped(text) + after;
  }

  /**
   * Works as {@link #target}, always in base64. The text after the key cannot be taken for a part
   * of it.
   */
  String exactTarget(String before, String key, String after) {
    byte[] bytes = parse(key).toByteArray();
    String target = before + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes) + after;
    return target + (target.contains("?") ? "&" : "?") + "key_encoding=base64url";
  }
}
