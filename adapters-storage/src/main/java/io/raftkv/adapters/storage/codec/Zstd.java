package io.raftkv.adapters.storage.codec;

import io.airlift.compress.v3.zstd.ZstdCompressor;
import io.airlift.compress.v3.zstd.ZstdDecompressor;
import io.airlift.compress.v3.zstd.ZstdJavaCompressor;
import io.airlift.compress.v3.zstd.ZstdNativeCompressor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Zstandard, by its native library if that can be loaded, and otherwise in Java. Thread-safe. */
final class Zstd {
  private static final Logger LOG = LogManager.getLogger(Zstd.class);
  private static final String LIBRARY_FOLDER = "aircompressor.tmpdir";
  private static final int LEVEL = 1;
  private static final boolean IS_NATIVE = loadLibrary();

  private Zstd() {}

  /** Removes the unpacked library at once, since a killed process would leave it behind. */
  private static boolean loadLibrary() {
    if (System.getProperty(LIBRARY_FOLDER) == null) {
      try {
        Path folder = Files.createTempDirectory("raftkv-zstd");
        System.setProperty(LIBRARY_FOLDER, folder.toString());
        var _ = ZstdNativeCompressor.isEnabled();
        System.clearProperty(LIBRARY_FOLDER);
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.toList().reversed()) {
            Files.delete(file);
          }
        }
      } catch (IOException e) {
        LOG.debug("the temporary directory cannot be used for the native Zstandard", e);
      }
    }
    return ZstdNativeCompressor.isEnabled();
  }

  /** Returns the compressed bytes of the buffer, after an empty head of this size. */
  static byte[] compress(ByteBuffer plain, int headBytes) {
    ZstdCompressor compressor =
        IS_NATIVE ? new ZstdNativeCompressor(LEVEL) : new ZstdJavaCompressor();
    int room = compressor.maxCompressedLength(plain.remaining());
    byte[] out = new byte[headBytes + room];
    return Arrays.copyOf(
        out,
        headBytes
            + compressor.compress(
                plain.array(),
                plain.arrayOffset() + plain.position(),
                plain.remaining(),
                out,
                headBytes,
                room));
  }

  /**
   * Returns the plain bytes of the buffer.
   *
   * @throws IllegalArgumentException if the bytes are damaged, or have another size
   */
  static byte[] decompress(ByteBuffer packed, int size) {
    byte[] out = new byte[size];
    int written;
    try {
      written =
          ZstdDecompressor.create()
              .decompress(
                  packed.array(),
                  packed.arrayOffset() + packed.position(),
                  packed.remaining(),
                  out,
                  0,
                  size);
    } catch (RuntimeException e) { // the two implementations throw different ones
      throw new IllegalArgumentException("the bytes cannot be decompressed", e);
    }
    if (written != size) {
      throw new IllegalArgumentException("the decompressed bytes have another size");
    }
    return out;
  }
}
