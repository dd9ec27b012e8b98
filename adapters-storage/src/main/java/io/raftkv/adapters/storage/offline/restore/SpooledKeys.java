package io.raftkv.adapters.storage.offline.restore;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.application.port.MissingKeyException;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.OwnedKeys;
import io.raftkv.domain.mvcc.VersionedValue;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one range in a temporary, encrypted file. They are added in order, and can be read
 * once the file is closed. Disk errors are thrown as {@link UncheckedIOException}. For one thread.
 */
final class SpooledKeys implements OwnedKeys {
  static final Comparator<SpooledKeys> BY_RANGE =
      Comparator.comparing(
          file -> file.range().from(), Comparator.nullsFirst(Comparator.<Key>naturalOrder()));

  private final Path file;
  private final KeyRange range;
  private final long revision;
  private final Set<Long> leases = new HashSet<>();
  private final DataKeys cipher = DataKeys.temporary(); // also notices damage
  private @Nullable DataOutputStream out;
  private long count;
  private int longestKeyBytes;

  SpooledKeys(WorkFolder folder, KeyRange range, long revision) {
    this.file = folder.path().resolve(UUID.randomUUID().toString());
    this.range = range;
    this.revision = revision;
  }

  void add(Key key, VersionedValue versioned) {
    try {
      if (out == null) {
        out =
            new DataOutputStream(
                new BufferedOutputStream(cipher.encrypt(Files.newOutputStream(file))));
      }
      out.writeInt(key.size());
      out.write(key.toByteArray());
      out.writeInt(versioned.value().size());
      out.write(versioned.value().toByteArray());
      out.writeLong(versioned.version());
      out.writeLong(versioned.createRevision());
      out.writeLong(versioned.modRevision());
      out.writeLong(versioned.deadlineMillis());
      out.writeLong(versioned.lease());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    count++;
    leases.add(versioned.lease());
    longestKeyBytes = Math.max(longestKeyBytes, key.size());
  }

  KeyRange range() {
    return range;
  }

  /** Returns whether a key is attached to the lease. */
  boolean uses(Lease lease) {
    return leases.contains(lease.id());
  }

  @Override
  public KeyRanges ownedRanges() {
    return KeyRanges.of(List.of(range));
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public int longestKeyBytes() {
    return longestKeyBytes;
  }

  @Override
  public boolean isVoid() {
    return false;
  }

  @Override
  public void scan(KeyRange wanted, Predicate<KeyEntry> visitor) {
    try (Cursor keys = open()) {
      for (KeyEntry entry = keys.next(); entry != null; entry = keys.next()) {
        if (wanted.contains(entry.key()) && !visitor.test(entry)) {
          return;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Cursor open() throws IOException {
    try {
      return new Cursor(
          count == 0
              ? InputStream.nullInputStream()
              : cipher.decrypt(Files.newInputStream(file), file.toString()),
          count);
    } catch (MissingKeyException e) {
      throw new IOException(file + " holds other data than were written", e);
    }
  }

  /** Frees the space on the disk. The keys can no longer be read. */
  void remove() throws IOException {
    Files.deleteIfExists(file);
  }

  /** A reader of the keys, in order. */
  static final class Cursor implements Closeable {
    private final DataInputStream in;
    private long left;

    private Cursor(InputStream plain, long count) {
      in = new DataInputStream(new BufferedInputStream(plain));
      left = count;
    }

    /** Returns the next key; null after the last. */
    @Nullable KeyEntry next() throws IOException {
      if (left == 0) {
        return null;
      }
      left--;
      Key key = Key.wrap(in.readNBytes(in.readInt()));
      Value value = Value.wrap(in.readNBytes(in.readInt()));
      return new KeyEntry(
          key,
          VersionedValue.copy(
              value, in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong()));
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  @Override
  public void close() {
    try (DataOutputStream _ = out) {
      out = null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
