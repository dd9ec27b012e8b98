package io.raftkv.adapters.storage.value;

import io.raftkv.domain.key.Key;
import java.util.Locale;

/** The text of a key in messages about its value. */
public final class KeyText {
  private KeyText() {}

  /** Returns the key as in the path of a URL, so that no terminal acts on it. */
  public static String escaped(Key key) {
    StringBuilder text = new StringBuilder();
    for (byte b : key.toByteArray()) {
      boolean isPlain = b > 0 && (Character.isLetterOrDigit(b) || "/-._~".indexOf(b) >= 0);
      text.append(isPlain ? Character.toString(b) : String.format(Locale.ROOT, "%%%02X", b));
    }
    return text.toString();
  }
}
