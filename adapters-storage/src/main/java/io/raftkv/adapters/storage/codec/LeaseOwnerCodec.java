package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.key.Key;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the owner of a lease. The package description specifies the format. */
public final class LeaseOwnerCodec {
  private static final byte UNKNOWN = 0;
  private static final byte NO_ROOT = 1;
  private static final byte ROOT = 2;

  /** Comes before the holder, which the rest of the owner follows. */
  private static final byte HOLDER = 3;

  private static final int HOLDER_BYTES = 17;

  private LeaseOwnerCodec() {}

  /** Returns the number of bytes that {@link #encode} will write. */
  public static int size(@Nullable LeaseOwner owner) {
    return (owner == null || owner.holder() == null ? 0 : HOLDER_BYTES)
        + (owner == null || owner.root() == null ? 1 : 1 + KeyCodec.size(owner.root()));
  }

  /** Writes the owner at the buffer's position. */
  public static void encode(@Nullable LeaseOwner owner, ByteBuffer out) {
    if (owner != null && owner.holder() != null) {
      AuthStateCodec.put(owner.holder(), out.put(HOLDER));
    }
    if (owner == null || owner.root() == null) {
      out.put(owner == null ? UNKNOWN : NO_ROOT);
    } else {
      KeyCodec.encode(owner.root(), out.put(ROOT));
    }
  }

  /**
   * Reads the owner at the buffer's position; null if the lease has none.
   *
   * @throws IllegalArgumentException if the bytes are not an owner
   */
  public static @Nullable LeaseOwner decode(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case UNKNOWN -> null;
      case HOLDER -> {
        UUID holder = AuthStateCodec.id(in);
        yield new LeaseOwner(root(in.get(), in), holder);
      }
      default -> new LeaseOwner(root(tag, in), null);
    };
  }

  private static @Nullable Key root(byte tag, ByteBuffer in) {
    return switch (tag) {
      case NO_ROOT -> null;
      case ROOT -> KeyCodec.decode(in);
      default -> throw new IllegalArgumentException("unknown owner of a lease " + tag);
    };
  }
}
