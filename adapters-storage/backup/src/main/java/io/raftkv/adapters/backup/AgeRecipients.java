package io.raftkv.adapters.backup;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The public age keys, {@code age1...}, for which backups are encrypted. The secret key of any of
 * them decrypts a backup; the public keys decrypt nothing.
 *
 * @param keys the public keys, as text
 */
public record AgeRecipients(List<String> keys) {
  public AgeRecipients {
    keys = List.copyOf(keys);
  }

  /**
   * Parses public keys that are separated by commas. An empty text gives no keys.
   *
   * @throws IllegalArgumentException if a key is invalid; the message completes "must be"
   */
  public static AgeRecipients parse(String text) {
    AgeRecipients recipients =
        new AgeRecipients(Stream.of(text.split(",")).map(String::strip).toList());
    if (text.isBlank()) {
      return new AgeRecipients(List.of());
    }
    String expected =
        "public keys of age with commas between, age1..., as "
            + UnsupportedAgeKeys.COMMAND
            + " prints";
    for (String key : recipients.keys()) {
      Optional<String> kind = UnsupportedAgeKeys.kind(key);
      if (kind.isPresent()) {
        throw new IllegalArgumentException(expected + " (" + kind.get() + " are not supported)");
      }
    }
    try {
      var _ = recipients.writers();
      return recipients;
    } catch (GeneralSecurityException | RuntimeException e) { // the library throws many kinds
      // The message leaves out the text, which may be a secret key given by mistake.
      throw new IllegalArgumentException(expected, e);
    }
  }

  private List<RecipientStanzaWriter> writers() throws GeneralSecurityException {
    List<RecipientStanzaWriter> writers = new ArrayList<>();
    for (String key : keys) {
      writers.add(X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key));
    }
    return writers;
  }

  /**
   * Returns a stream that encrypts its bytes and writes them to {@code out}. The caller must close
   * the returned stream, which leaves {@code out} open.
   */
  public OutputStream encrypt(OutputStream out) throws IOException {
    OutputStream staysOpen =
        new FilterOutputStream(out) {
          @Override
          public void write(byte[] from, int offset, int length) throws IOException {
            out.write(from, offset, length);
          }

          @Override
          public void close() throws IOException {
            flush();
          }
        };
    try {
      return Channels.newOutputStream(
          new StandardEncryptingChannelFactory()
              .newEncryptingChannel(Channels.newChannel(staysOpen), writers()));
    } catch (GeneralSecurityException e) {
      throw new IOException("the backup cannot be encrypted: " + e.getMessage(), e);
    }
  }

  @Override
  public String toString() {
    return String.join(",", keys);
  }
}
