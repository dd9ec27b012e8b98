package io.raftkv.testkit.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.backup.BackupStore.Stored;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The tests that every {@link BackupStore} must pass. */
public abstract class BackupStoreContract {
  private static final String NAME = "raftkv-0a1b2c3d-20261217T192302Z-r12.rkv";

  protected BackupStoreContract() {}

  /** Returns an empty backup store. */
  protected abstract BackupStore create() throws IOException;

  private static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static byte[] read(BackupStore place, String name) throws IOException {
    try (InputStream in = place.read(name)) {
      return in.readAllBytes();
    }
  }

  private static List<Stored> listed(BackupStore place) throws IOException {
    return place.list().stream().sorted(Comparator.comparing(Stored::name)).toList();
  }

  @Test
  void filesCanBeListedReadReplacedAndRemoved() throws IOException {
    BackupStore place = create();
    assertEquals(List.of(), place.list());
    place.write(NAME, out -> out.write(bytes(100_000)));
    place.write("b", _ -> {});
    assertEquals(List.of(new Stored("b", 0), new Stored(NAME, 100_000)), listed(place));
    assertArrayEquals(bytes(100_000), read(place, NAME));
    place.write(NAME, out -> out.write(bytes(7)));
    assertArrayEquals(bytes(7), read(place, NAME));
    place.remove(NAME);
    place.remove(NAME);
    assertEquals(List.of(new Stored("b", 0)), place.list());
    assertThrows(FileNotFoundException.class, () -> place.read(NAME).close());
  }

  /** The file is larger than one part of an upload, and is written in pieces of odd sizes. */
  @Test
  void storesALargeFile() throws IOException {
    BackupStore place = create();
    byte[] large = bytes((17 << 20) + 1);
    place.write(
        NAME,
        out -> {
          out.write(large[0]);
          out.write(large, 1, 9_000_000);
          out.write(large, 9_000_001, large.length - 9_000_001);
        });
    assertArrayEquals(large, read(place, NAME));
  }

  @Test
  void storesNothingIfTheSourceFails() throws IOException {
    BackupStore place = create();
    for (int length : new int[] {10, 9 << 20}) {
      assertThrows(
          IOException.class,
          () ->
              place.write(
                  NAME,
                  out -> {
                    out.write(bytes(length));
                    throw new IOException("the source fails");
                  }));
      assertEquals(List.of(), place.list());
    }
  }
}
