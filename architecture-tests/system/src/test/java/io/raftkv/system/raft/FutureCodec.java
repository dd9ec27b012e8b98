package io.raftkv.system.raft;

import io.raftkv.adapters.storage.codec.StorageBatchCodec;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Outcome;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The codec of a later version. It has one more format, which only a new command needs. Here that
 * command is the one that sets a deadline.
 */
final class FutureCodec implements BatchCodec {
  static final int FORMAT = new StorageBatchCodec().newestFormat() + 1;

  private final BatchCodec known = new StorageBatchCodec();
  private final int newest;

  FutureCodec() {
    this(FORMAT);
  }

  /** Creates the codec of a version that reads no format above this one. */
  FutureCodec(int newest) {
    this.newest = newest;
  }

  @Override
  public int newestFormat() {
    return newest;
  }

  @Override
  public int formatOf(ByteBuffer encoded) {
    return known.formatOf(encoded);
  }

  @Override
  public ByteBuffer encode(CommandBatch batch) {
    ByteBuffer encoded = known.encode(batch);
    return batch.commands().stream().anyMatch(Command.SetDeadline.class::isInstance)
        ? encoded.put(0, (byte) FORMAT)
        : encoded;
  }

  @Override
  public CommandBatch decode(ByteBuffer bytes) throws MalformedBytesException {
    int format = formatOf(bytes);
    if (format > newest) {
      throw new NewerFormatException("the batch", format, newest);
    }
    ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate());
    return known.decode(copy.put(0, (byte) Math.min(format, known.newestFormat())).flip());
  }

  @Override
  public ByteBuffer encodeOutcomes(List<Outcome> outcomes) {
    return known.encodeOutcomes(outcomes);
  }

  @Override
  public List<Outcome> decodeOutcomes(ByteBuffer bytes) throws MalformedBytesException {
    return known.decodeOutcomes(bytes);
  }
}
