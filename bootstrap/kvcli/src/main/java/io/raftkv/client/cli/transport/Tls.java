package io.raftkv.client.cli.transport;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.FileErrors;
import io.raftkv.trust.CaTrust;
import io.raftkv.trust.PemText;
import io.raftkv.trust.TlsContexts;
import io.raftkv.trust.TlsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The TLS settings of a client, read from PEM files. */
public final class Tls {
  /** The content of pipes, which give it only once. Each new connection needs it again. */
  private static final Map<Path, byte[]> PIPES = new ConcurrentHashMap<>();

  private Tls() {}

  /**
   * Returns the TLS settings of all connections. Connections check the server's name in any case.
   *
   * @param caCert the CAs to trust, or null for the default of Java
   * @param cert the client's certificate with any intermediate certificates, or null
   * @param key the private key of {@code cert}, or null if there is no certificate
   * @throws CliException if a file cannot be used; the message names the file
   */
  public static SSLContext context(@Nullable Path caCert, @Nullable Path cert, @Nullable Path key) {
    return load("--", caCert, cert, key, TlsContexts::ofClient);
  }

  /** Fails as {@link #context} does, without the time that the JDK takes to create a context. */
  public static void check(@Nullable Path caCert, @Nullable Path cert, @Nullable Path key) {
    var _ = load("--", caCert, cert, key, Tls::credentials);
  }

  /** Works as {@link #context} for the connection to etcd, whose flags the messages name. */
  public static ChannelCredentials ofEtcd(
      @Nullable Path caCert, @Nullable Path cert, @Nullable Path key) {
    return load("--etcd-", caCert, cert, key, Tls::credentials);
  }

  private static ChannelCredentials credentials(
      @Nullable PemText cas, @Nullable PemText chain, @Nullable PemText key) {
    TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
    if (chain != null && key != null) {
      tls.keyManager(chain.keyManager(key));
    }
    return (cas == null ? tls : tls.trustManager(CaTrust.of(cas.certificates()))).build();
  }

  private interface Loader<T> {
    T load(@Nullable PemText cas, @Nullable PemText chain, @Nullable PemText key);
  }

  private static <T> T load(
      String prefix,
      @Nullable Path caCert,
      @Nullable Path cert,
      @Nullable Path key,
      Loader<T> loader) {
    if ((cert == null) != (key == null)) {
      throw new CliException(
          CliException.USAGE, prefix + "cert and " + prefix + "key go together; give both");
    }
    try {
      return loader.load(
          text(prefix + "ca-cert", caCert), text(prefix + "cert", cert), text(prefix + "key", key));
    } catch (TlsException e) {
      throw new CliException(CliException.USAGE, String.valueOf(e.getMessage()));
    }
  }

  private static @Nullable PemText text(String flag, @Nullable Path file) {
    return file == null ? null : new PemText(flag, file.toString(), read(flag, file));
  }

  /**
   * Returns the content of the files, so that a change of a file can be noticed.
   *
   * @throws CliException if a file cannot be read; the message names the file
   */
  public static List<ByteBuffer> contents(
      @Nullable Path caCert, @Nullable Path cert, @Nullable Path key) {
    return List.of(content("--ca-cert", caCert), content("--cert", cert), content("--key", key));
  }

  private static ByteBuffer content(String flag, @Nullable Path file) {
    return ByteBuffer.wrap(file == null ? new byte[0] : read(flag, file));
  }

  /**
   * Returns the content of a file or pipe.
   *
   * @throws CliException if it cannot be read; the message names the flag and the file
   */
  public static byte[] read(String flag, Path file) {
    return Files.isRegularFile(file)
        ? readNow(flag, file)
        : PIPES.computeIfAbsent(file, _ -> readNow(flag, file));
  }

  /**
   * Refuses a pipe for a client that opens the file by itself.
   *
   * @throws CliException if the file is a pipe
   */
  public static void requireFile(String flag, @Nullable Path file) {
    if (file != null && !Files.isRegularFile(file)) {
      throw badFile(flag, file, "--protocol grpc needs a regular file, not a pipe");
    }
  }

  private static byte[] readNow(String flag, Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw badFile(flag, file, FileErrors.reason(e));
    }
  }

  private static CliException badFile(String flag, Path file, String why) {
    return new CliException(CliException.USAGE, flag + " " + file + ": " + why);
  }
}
