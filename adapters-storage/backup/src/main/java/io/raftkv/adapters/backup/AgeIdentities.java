package io.raftkv.adapters.backup;

import com.exceptionfactory.jagged.PayloadException;
import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import io.raftkv.application.port.MalformedBytesException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The secret age keys in a file, which decrypt backups. */
public final class AgeIdentities {
  private static final byte[] MARK = "age-encryption.org/".getBytes(StandardCharsets.US_ASCII);
  private static final int FILE_BYTES_MAX = 1 << 20;

  /** The number of bytes that {@link #isEncrypted} examines. */
  public static final int MARK_BYTES = MARK.length;

  private final Path file;
  private final List<RecipientStanzaReader> readers;

  private AgeIdentities(Path file, List<RecipientStanzaReader> readers) {
    this.file = file;
    this.readers = readers;
  }

  /**
   * Reads a key file in the format of age-keygen.
   *
   * @throws IOException if the file cannot be read
   * @throws MalformedBytesException if the file holds anything but secret keys and comments
   */
  public static AgeIdentities read(Path file) throws IOException, MalformedBytesException {
    if (!Files.isRegularFile(file) || Files.size(file) > FILE_BYTES_MAX) {
      throw new MalformedBytesException(file + " is no file of age's secret keys");
    }
    List<RecipientStanzaReader> readers = new ArrayList<>();
    for (String line : text(Files.readAllBytes(file)).lines().toList()) {
      String key = line.strip();
      if (!key.isEmpty() && !key.startsWith("#")) {
        readers.add(reader(file, key));
      }
    }
    if (readers.isEmpty()) {
      throw new MalformedBytesException(file + " holds no secret key of age");
    }
    return new AgeIdentities(file, readers);
  }

  /**
   * Returns the text of a key file. Windows PowerShell writes UTF-16 with a byte-order mark if the
   * output of age-keygen is redirected.
   */
  private static String text(byte[] bytes) {
    boolean utf16 = bytes.length > 1 && (bytes[0] & 0xFF) + (bytes[1] & 0xFF) == 0xFE + 0xFF;
    return new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
  }

  private static RecipientStanzaReader reader(Path file, String key)
      throws MalformedBytesException {
    Optional<String> kind = UnsupportedAgeKeys.kind(key);
    if (kind.isPresent()) {
      throw new MalformedBytesException(
          file
              + ": "
              + kind.get()
              + " are not supported; decrypt the backup by age -d -i "
              + file
              + " -o PLAIN BACKUP, and use PLAIN; for new backups, create a key by "
              + UnsupportedAgeKeys.COMMAND);
    }
    try {
      return X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(key);
    } catch (GeneralSecurityException | RuntimeException e) { // the library throws many kinds
      throw new MalformedBytesException(
          file
              + " must hold AGE-SECRET-KEY-1... lines, as "
              + UnsupportedAgeKeys.COMMAND
              + " writes");
    }
  }

  /** Returns whether data that begins with these bytes is encrypted by age. */
  public static boolean isEncrypted(byte[] beginning) {
    return beginning.length >= MARK.length
        && Arrays.equals(beginning, 0, MARK.length, MARK, 0, MARK.length);
  }

  /**
   * Returns a stream of the decrypted content. Reading fails if the content was changed or cut off
   * after its encryption.
   *
   * @param name the name of the content, for error messages
   * @throws MalformedBytesException if none of the keys fits, or the header is damaged
   */
  public InputStream decrypt(InputStream in, String name)
      throws IOException, MalformedBytesException {
    try {
      return new Decrypted(
          Channels.newInputStream(
              new StandardDecryptingChannelFactory()
                  .newDecryptingChannel(Channels.newChannel(in), readers)),
          name);
    } catch (GeneralSecurityException
        | RuntimeException e) { // RuntimeException if the header is cut off
      throw new MalformedBytesException(
          name + " is not encrypted for a key in " + file + ", or its beginning is damaged");
    }
  }

  /** Replaces the library's messages about chunks and counters with a clear one. */
  private static final class Decrypted extends FilterInputStream {
    private final String name;

    Decrypted(InputStream in, String name) {
      super(in);
      this.name = name;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      try {
        return super.read(into, offset, length);
      } catch (PayloadException e) {
        throw new IOException(name + " was cut off or changed since it was encrypted", e);
      }
    }
  }
}
