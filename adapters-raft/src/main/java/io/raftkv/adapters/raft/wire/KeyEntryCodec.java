package io.raftkv.adapters.raft.wire;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The codec of a {@link KeyEntry}, which travels as a record. */
final class KeyEntryCodec implements TypeCodec {
  private final TypeCodec components = new RecordTypeCodec(Components.class);

  /** The record in place of an entry. */
  public record Components(Key key, VersionedValue versioned) {
    public Components {
      Objects.requireNonNull(key, "an entry without a key");
    }
  }

  @Override
  public void write(@Nullable Object value, GrowableBuffer out) {
    components.write(
        value instanceof KeyEntry entry ? new Components(entry.key(), entry.versioned()) : null,
        out);
  }

  @Override
  public @Nullable Object read(ByteBuffer in, int depth) {
    return components.read(in, depth) instanceof Components(Key key, VersionedValue versioned)
        ? new KeyEntry(key, versioned)
        : null;
  }
}
