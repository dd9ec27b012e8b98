package io.raftkv.bootstrap.tls;

import io.raftkv.bootstrap.problem.IoReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of a node.
 *
 * @param certificate the node's certificate, followed by any intermediate ones
 * @param key the certificate's private key
 * @param cas the trusted CAs; null if no other party shows a certificate
 */
record TlsFiles(Path certificate, Path key, @Nullable Path cas) {
  static final String CERTIFICATE = "tls.cert_file";
  static final String KEY = "tls.key_file";
  static final String CA_FILE = "tls.ca_file";

  /** The contents of the files at one moment. */
  record Texts(PemText certificate, PemText key, @Nullable PemText cas) {
    /** Returns no contents, since a log must not show the key. */
    @Override
    public String toString() {
      return "Texts[]";
    }
  }

  /**
   * Reads the files.
   *
   * @throws TlsException if a file cannot be read; the message names the file
   */
  Texts read() {
    return new Texts(
        read(CERTIFICATE, certificate), read(KEY, key), cas == null ? null : read(CA_FILE, cas));
  }

  private static PemText read(String setting, Path file) {
    try {
      return new PemText(
          setting, file, Files.readString(file, StandardCharsets.ISO_8859_1)); // PEM is ASCII
    } catch (IOException e) {
      throw new TlsException(
          setting,
          file,
          IoReason.alone(e)
              + "; let the user that runs the server read it, or name another file (make certs"
              + " creates some to try with)");
    }
  }
}
