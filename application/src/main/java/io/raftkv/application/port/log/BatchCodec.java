package io.raftkv.application.port.log;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Outcome;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes batches and their outcomes. The disk and the network use the same encoding, which is
 * deterministic. Thread-safe.
 */
public interface BatchCodec {

  /** Returns the newest format that this version can read. */
  int newestFormat();

  /** Returns the {@link BatchFormat} of an encoded batch. */
  int formatOf(ByteBuffer encoded);

  /** Encodes the batch into a new buffer, from its position to its limit. */
  ByteBuffer encode(CommandBatch batch);

  /**
   * Decodes all of the buffer as a batch.
   *
   * @throws NewerFormatException if a later version has written the batch
   * @throws MalformedBytesException if the bytes are not a batch
   */
  CommandBatch decode(ByteBuffer bytes) throws MalformedBytesException;

  /** Encodes the outcomes into a new buffer, from its position to its limit. */
  ByteBuffer encodeOutcomes(List<Outcome> outcomes);

  /**
   * Decodes all of the buffer as outcomes.
   *
   * @throws MalformedBytesException if the bytes are not outcomes that this version knows
   */
  List<Outcome> decodeOutcomes(ByteBuffer bytes) throws MalformedBytesException;
}
