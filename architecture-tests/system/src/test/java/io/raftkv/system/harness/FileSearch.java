package io.raftkv.system.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.airlift.compress.v3.zstd.ZstdJavaDecompressor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Searches a file as somebody with the disk could: also in compressed blocks, even those that no
 * snapshot lists.
 */
public final class FileSearch {
  private static final String ZSTD_MAGIC = "(\u00b5/\u00fd";

  /** The format and the plain size, with which a block begins. */
  private static final int HEAD_BYTES = 5;

  /** The distance from a value's length to the value, in a value file. */
  private static final int RECORD_HEAD_BYTES = 21;

  private FileSearch() {}

  public static boolean contains(Path file, String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    String raw = new String(bytes.array(), ISO_8859_1);
    int back = HEAD_BYTES + (raw.startsWith("RKVVAL") ? RECORD_HEAD_BYTES : Integer.BYTES);
    for (int at = raw.indexOf(ZSTD_MAGIC, back); at >= 0; at = raw.indexOf(ZSTD_MAGIC, at + 1)) {
      int length = bytes.getInt(at - back) - HEAD_BYTES;
      if (bytes.get(at - HEAD_BYTES) == 2 && length > 0 && length <= raw.length() - at) {
        byte[] plain = new byte[bytes.getInt(at - Integer.BYTES)];
        var _ =
            new ZstdJavaDecompressor()
                .decompress(bytes.array(), at, length, plain, 0, plain.length);
        if (new String(plain, ISO_8859_1).contains(text)) {
          return true;
        }
      }
    }
    return raw.contains(text);
  }
}
