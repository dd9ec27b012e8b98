package io.raftkv.application.port.changelog;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import java.nio.ByteBuffer;

/**
 * Encodes positions and batches of the change log, for files and for other clusters. Thread-safe.
 */
public interface ChangeCodec {
  /**
   * Encodes one batch while its records arrive, so that nobody has to keep them. For one thread.
   */
  interface BatchEncoder {
    void add(ChangeRecord record);

    /** Returns the size of the encoded records, in bytes. */
    int size();

    /** Returns the encoded batch, with the added records in place of those of the header. */
    byte[] finish(ChangeBatch header);
  }

  byte[] encode(ChangePosition position);

  default byte[] encode(ChangeBatch batch) {
    BatchEncoder encoder = newEncoder();
    batch.records().forEach(encoder::add);
    return encoder.finish(batch);
  }

  BatchEncoder newEncoder();

  /** Decodes all of the buffer as a position. */
  ChangePosition decodePosition(ByteBuffer bytes) throws MalformedBytesException;

  /** Decodes all of the buffer as a batch. */
  ChangeBatch decodeBatch(ByteBuffer bytes) throws MalformedBytesException;
}
