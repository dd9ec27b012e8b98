package io.raftkv.application.backup.port;

import io.raftkv.application.port.MalformedBytesException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.stream.Stream;

/** The format in which snapshots are kept as backups. Thread-safe. */
public interface BackupFormat {
  /** A kind of encryption, with the end of the names of such backups. */
  enum Encryption {
    /** The backup is a plain snapshot. */
    NONE(".rkv"),
    /** The backup is encrypted for public keys of age. The server cannot decrypt it. */
    AGE(".rkv.age"),
    /** The backup carries a data key, which the server's master key wraps. */
    MASTER_KEY(".rkv.enc");

    private final String suffix;

    Encryption(String suffix) {
      this.suffix = suffix;
    }

    /** Returns the end of a backup's name. */
    public String suffix() {
      return suffix;
    }

    /** Returns the encryption that the end of a name stands for; empty for other names. */
    public static Optional<Encryption> ofName(String name) {
      return Stream.of(values()).filter(kind -> name.endsWith(kind.suffix)).findFirst();
    }
  }

  /** Returns how backups are encrypted. */
  Encryption encryption();

  /**
   * Writes the snapshot as a backup, and verifies the whole snapshot meanwhile. Blocks.
   *
   * @param out the target, which stays open
   * @throws MalformedBytesException if the snapshot is damaged or incomplete; the bytes written so
   *     far are useless
   */
  void write(InputStream snapshot, OutputStream out) throws IOException, MalformedBytesException;
}
