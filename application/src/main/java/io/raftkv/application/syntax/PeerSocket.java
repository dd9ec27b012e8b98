package io.raftkv.application.syntax;

import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of a node that listens to its peers on a Unix socket. Logs, settings and earlier
 * versions know only {@code host:port}. So the path is escaped into a host of the reserved domain
 * {@code invalid}: {@code unix://a/b} has the address {@code unix.a_2fb.invalid:1}. Data folders
 * hold this form, so it must never change.
 */
public final class PeerSocket {
  private static final Pattern URL = Pattern.compile("unix(s?):(?://)?+([^?#,\\p{Cntrl}]+)");
  private static final Pattern ADDRESS =
      Pattern.compile("unix\\.((?:[A-Za-z0-9.-]|_[2-9a-f][0-9a-f]){1,240})\\.invalid:1");

  private PeerSocket() {}

  /** Returns the path of the socket; null for an address of TCP. */
  public static @Nullable String pathOf(String address) {
    Matcher parts = ADDRESS.matcher(address);
    return parts.matches()
        ? URLDecoder.decode(parts.group(1).replace('_', '%'), StandardCharsets.UTF_8)
        : null;
  }

  /** Returns {@code http[s]://ADDRESS} for {@code unix[s]://PATH}, and any other URL unchanged. */
  public static String encode(String url) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      return url;
    }
    StringBuilder host = new StringBuilder();
    for (byte next : parts.group(2).getBytes(StandardCharsets.UTF_8)) {
      if (next == '.' || next == '-' || (next > 0 && Character.isLetterOrDigit(next))) {
        host.append((char) next);
      } else {
        host.append('_').append(HexFormat.of().toHexDigits(next));
      }
    }
    return "http" + parts.group(1) + "://unix." + host + ".invalid:1";
  }

  /** Reverses {@link #encode}. Returns a URL unchanged if it is no result of that method. */
  public static String decode(String url) {
    String path = pathOf(url.replaceFirst("^https?://", ""));
    String decoded = (url.startsWith("https:") ? "unixs://" : "unix://") + path;
    return path != null && encode(decoded).equals(url) ? decoded : url;
  }
}
