package io.raftkv.application.syntax;

import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Computes the {@linkplain RequestId#fingerprint fingerprint} of a request from its parts, as the
 * client has sent them. The command would not do: its deadlines differ in each attempt. Retries
 * cross versions, so the parts that an API adds must never change. Not thread-safe.
 */
public final class Fingerprint {
  private final RequestId id;
  private final MessageDigest sha256 = Sha256.create();

  /** Begins with the id, so that equal requests under two ids have different fingerprints. */
  public Fingerprint(RequestId id) {
    this.id = id;
    add(id.client() + "/" + id.sequence());
  }

  public Fingerprint add(String part) {
    return add(part.getBytes(StandardCharsets.UTF_8));
  }

  public Fingerprint add(byte[] part) {
    sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
    sha256.update(part);
    return this;
  }

  /** Returns the id with the fingerprint. Call this method once. */
  public RequestId id() {
    long bits = ByteBuffer.wrap(sha256.digest()).getLong();
    return id.withFingerprint(bits == RequestId.NO_FINGERPRINT ? 1 : bits);
  }
}
