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

  private static byte[] read(BackupStore store, String name) throws IOException {
    try (InputStream in = store.read(name)) {
      return in.readAllBytes();
    }
  }

  private static List<Stored> listed(BackupStore store) throws IOException {
    return store.list().stream().sorted(Comparator.comparing(Stored::name)).toList();
  }

  @Test
  void filesCanBeListedReadReplacedAndRemoved() throws IOException {
    BackupStore store = create();
    assertEquals(List.of(), store.list());
    store.write(NAME, out -> out.write(bytes(100_000)));
    store.write("b", _ -> {});
    assertEquals(List.of(new Stored("b", 0), new Stored(NAME, 100_000)), listed(store));
    assertArrayEquals(bytes(100_000), read(store, NAME));
    store.write(NAME, out -> out.write(bytes(7)));
    assertArrayEquals(bytes(7), read(store, NAME));
    store.remove(NAME);
    store.remove(NAME);
    assertEquals(List.of(new Stored("b", 0)), store.list());
    assertThrows(FileNotFoundException.class, () -> store.read(NAME).close());
  }

  /** The file is larger than one part of an upload, and is written in pieces of odd sizes. */
  @Test
  void storesALargeFile() throws IOException {
    BackupStore store = create();
    byte[] large = bytes((17 << 20) + 1);
    store.write(
        NAME,
        out -> {
          out.write(large[0]);
          out.write(large, 1, 9_000_000);
          out.write(large, 9_000_001, large.length - 9_000_001);
        });
    assertArrayEquals(large, read(store, NAME));
  }

  @Test
  void storesNothingIfTheSourceFails() throws IOException {
    BackupStore store = create();
    for (int length : new int[] {10, 9 << 20}) {
      assertThrows(
          IOException.class,
          () ->
              store.write(
                  NAME,
                  out -> {
                    out.write(bytes(length));
                    throw new IOException("the source fails");
                  }));
      assertEquals(List.of(), store.list());
    }
  }

  @Test
  void foldersAreListedByNameAndHideTheirFiles() throws IOException {
    BackupStore store = create();
    BackupStore inner = store.folder("a").folder("b");
    assertEquals(List.of(), inner.names(""));
    for (String name : List.of("3-x", "1-x", "2-x")) {
      inner.write(name, out -> out.write(bytes(3)));
    }
    store.write("z", _ -> {});
    assertEquals(List.of(new Stored("z", 0)), store.list());
    assertEquals(List.of("a", "z"), store.names(""));
    assertEquals(List.of("2-x", "3-x"), inner.names("2"));
    assertArrayEquals(bytes(3), read(inner, "1-x"));
    for (String name : inner.names("")) {
      inner.remove(name);
    }
    store.folder("a").remove("b");
    assertEquals(List.of(), store.folder("a").names(""));
  }
}
