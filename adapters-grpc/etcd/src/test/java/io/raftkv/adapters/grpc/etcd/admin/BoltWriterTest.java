package io.raftkv.adapters.grpc.etcd.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.admin.BoltWriter.Element;
import io.raftkv.adapters.grpc.etcd.admin.BoltWriter.Known;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A file of bbolt can be read back by its format. */
final class BoltWriterTest {
  private static ByteBuffer write(BoltWriter file) {
    ByteBuffer written = ByteBuffer.allocate((int) file.bytes()).order(ByteOrder.LITTLE_ENDIAN);
    for (Iterator<ByteString> parts = file.parts(); parts.hasNext(); ) {
      parts.next().copyTo(written);
    }
    assertTrue(!written.hasRemaining(), "the size was announced");
    return written;
  }

  /** Reads the elements below a page, as {@code key=size of the value}. */
  private static void read(ByteBuffer file, long page, List<String> into) {
    int at = (int) page * 4096;
    assertEquals(page, file.getLong(at));
    int kind = file.getShort(at + 8);
    int count = file.getShort(at + 10);
    for (int i = 0; i < count; i++) {
      int element = at + 16 + 16 * i;
      if (kind == 1) {
        read(file, file.getLong(element + 8), into);
      } else {
        byte[] key = new byte[file.getInt(element + 8)];
        file.get(element + file.getInt(element + 4), key);
        into.add(
            new String(key, java.nio.charset.StandardCharsets.UTF_8)
                + "="
                + file.getInt(element + 12));
      }
    }
  }

  @Test
  void manyAndLargeElementsAreFoundInOrder() {
    List<Element> elements = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      int size = i % 1_000 == 0 ? 10_000 : i % 50;
      String key = String.format(java.util.Locale.ROOT, "%08d", i);
      elements.add(new Known(ByteString.copyFromUtf8(key), ByteString.copyFrom(new byte[size])));
      expected.add(key + "=" + size);
    }
    ByteBuffer file = write(new BoltWriter(Map.of("key", elements, "empty", List.<Element>of())));
    List<String> buckets = new ArrayList<>();
    read(file, 3, buckets);
    assertEquals(List.of("empty=32", "key=16"), buckets);
    int element = 3 * 4096 + 16 + 16; // the second bucket
    int value = element + file.getInt(element + 4) + file.getInt(element + 8);
    List<String> found = new ArrayList<>();
    read(file, file.getLong(value), found);
    assertEquals(expected, found);
  }
}
