package io.raftkv.application.port.changelog;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import java.nio.ByteBuffer;

/**
 * Encodes positions and batches of the change log, for files and for other clusters. Thread-safe.
 */
public interface ChangeCodec {
  byte[] encode(ChangePosition position);

  byte[] encode(ChangeBatch batch);

  /** Decodes all of the buffer as a position. */
  ChangePosition decodePosition(ByteBuffer bytes) throws MalformedBytesException;

  /** Decodes all of the buffer as a batch. */
  ChangeBatch decodeBatch(ByteBuffer bytes) throws MalformedBytesException;
}
