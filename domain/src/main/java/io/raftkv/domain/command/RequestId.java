package io.raftkv.domain.command;

import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The id that a client gives to a request, so that the store recognizes a retry. The APIs call it
 * an idempotency key. It is not the id under which logs show the request.
 *
 * @param client the client's name, which it keeps as long as it runs: 1 to {@link
 *     #CLIENT_CHARS_MAX} letters, digits, or any of {@code . _ : -}
 * @param sequence the client's number for the request, from 1; a retry has the same number
 * @param fingerprint a hash of the request, by which the store tells a retry from another request
 *     under the same id; or {@link #NO_FINGERPRINT}
 */
public record RequestId(String client, long sequence, long fingerprint) {
  /** The fingerprint of a request that counts as a retry of any request of its kind. */
  public static final long NO_FINGERPRINT = 0;

  /** The longest name of a client, in characters. Each character is one byte. */
  public static final int CLIENT_CHARS_MAX = 64;

  private static final String SINGLE_USE = "uuid:";
  private static final Pattern UUID_TEXT =
      Pattern.compile("(\"?)(\\p{XDigit}{8}(?:-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12})\\1");
  private static final Pattern NUMBERED = Pattern.compile("([^/]+)/([1-9][0-9]{0,18})");

  /** Rejects an invalid name or number. */
  public RequestId {
    if (!isClient(client) || sequence < 1) {
      throw new IllegalArgumentException("not a request id: " + client + "/" + sequence);
    }
  }

  /** Creates an id without a fingerprint. */
  public RequestId(String client, long sequence) {
    this(client, sequence, NO_FINGERPRINT);
  }

  /** Returns the id that a UUID stands for, without a fingerprint. */
  public static RequestId of(UUID uuid) {
    return new RequestId(SINGLE_USE + uuid.toString().replace("-", ""), 1);
  }

  /** Returns the same id with another fingerprint. */
  public RequestId withFingerprint(long other) {
    return new RequestId(client, sequence, other);
  }

  /**
   * Parses an idempotency key: {@code client/sequence}, or a UUID, perhaps in quotes. A UUID stands
   * for a client with one request. Returns null for any other text.
   */
  public static @Nullable RequestId parse(String text) {
    Matcher uuid = UUID_TEXT.matcher(text);
    if (uuid.matches()) {
      byte[] bytes = HexFormat.of().parseHex(uuid.group(2).replace("-", ""));
      return new RequestId(SINGLE_USE + HexFormat.of().formatHex(bytes), 1);
    }
    Matcher parts = NUMBERED.matcher(text);
    long sequence = parts.matches() ? Long.parseUnsignedLong(parts.group(2)) : 0;
    return sequence > 0 && isClient(parts.group(1))
        ? new RequestId(parts.group(1), sequence)
        : null;
  }

  /** Returns whether this id was made from a UUID. */
  public boolean isSingleUse() {
    return isSingleUse(client, sequence);
  }

  /** Returns whether an id with this client and sequence number was made from a UUID. */
  public static boolean isSingleUse(String client, long sequence) {
    return sequence == 1
        && client.length() == SINGLE_USE.length() + 32
        && client.startsWith(SINGLE_USE);
  }

  /** Returns whether the text is a valid client name. */
  public static boolean isClient(String text) {
    if (text.isEmpty() || text.length() > CLIENT_CHARS_MAX) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      if (!isClientCharacter(text.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isClientCharacter(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == ':'
        || c == '-';
  }
}
