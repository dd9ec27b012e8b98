package io.raftkv.application.archive;

import io.raftkv.application.backup.port.Encryptor;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends the change log to a chain. It holds one file that awaits its upload, and the records of
 * the next. For one thread.
 */
final class ChainWriter {
  /** The size at which the buffer takes no further batch. */
  private static final long FULL_BYTES = 4 << 20;

  /** The same for the memory that a reader needs for the records. */
  private static final long FULL_DECODED_BYTES = 16 << 20;

  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** The interval of files without records, which prove that nothing has changed. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

  private final Chain chain;
  private final Encryptor encryptor;
  private final Environment environment;
  private ChangeCodec.BatchEncoder records;
  private long decodedBytes;
  private long latestMillis; // of the records
  private ChangePosition position;
  private ChangeBatch.End end = ChangeBatch.End.PARTIAL;
  private long completeMillis;
  private long storedMillis;
  private boolean hasRead;
  private @Nullable ChangeFile last;
  private ChangeBatch lastHeader;
  private byte @Nullable [] unsent; // a retry sends the same bytes, so that no file ever changes
  private long sealedNanos;

  /**
   * Creates a writer that continues at the end of a batch.
   *
   * @param last the file of that batch; null if the chain has no file yet
   */
  ChainWriter(
      Chain chain,
      @Nullable ChangeFile last,
      ChangeBatch header,
      Encryptor encryptor,
      Environment environment) {
    this.chain = chain;
    this.last = last;
    this.lastHeader = header;
    this.encryptor = encryptor;
    this.environment = environment;
    records = chain.format().codec().newEncoder();
    position = header.to();
    completeMillis = header.completeMillis();
    storedMillis = completeMillis;
    sealedNanos = environment.scheduler().nanoTime() - IDLE_INTERVAL.toNanos();
  }

  Chain chain() {
    return chain;
  }

  ChangePosition position() {
    return position;
  }

  boolean hasFiles() {
    return last != null;
  }

  /** Returns the last file; null if there is none, or if it awaits its upload. */
  @Nullable ChangeFile lastStored() {
    return unsent == null ? last : null;
  }

  boolean isFull() {
    return records.size() >= FULL_BYTES || decodedBytes >= FULL_DECODED_BYTES;
  }

  /** Returns a time such that the chain has every write that was acknowledged before it. */
  long storedMillis() {
    return unsent == null && records.size() == 0 ? completeMillis : storedMillis;
  }

  /** Adds the batch that begins at {@link #position}. */
  void add(ChangeBatch batch) {
    storedMillis = storedMillis();
    for (ChangeRecord record : batch.records()) {
      records.add(record);
      decodedBytes += record.approximateBytes();
      latestMillis = Math.max(latestMillis, record.atMillis());
    }
    position = batch.to();
    end = batch.end();
    completeMillis = batch.completeMillis() == 0 ? completeMillis : batch.completeMillis();
    hasRead = true;
  }

  /** Stores the buffer if a file is due, or if the caller forces it. Blocks. */
  void store(boolean force) throws IOException {
    send();
    Duration interval = records.size() == 0 ? IDLE_INTERVAL : INTERVAL;
    if (hasRead
        && (force
            || isFull()
            || (end == ChangeBatch.End.FINAL) != (lastHeader.end() == ChangeBatch.End.FINAL)
            || environment.scheduler().nanoTime() - sealedNanos >= interval.toNanos())) {
      seal();
      send();
    }
  }

  private void seal() throws IOException {
    ChangeBatch header =
        new ChangeBatch(
            lastHeader.storeId(), lastHeader.to(), position, completeMillis, end, List.of());
    unsent = chain.format().encode(header, records, encryptor);
    long millis = Math.max(completeMillis, latestMillis);
    int id = environment.secureRandom().nextInt();
    last =
        last == null
            ? new ChangeFile(0, id, 0, millis, unsent.length)
            : new ChangeFile(last.number() + 1, id, last.id(), millis, unsent.length);
    lastHeader = header;
    records = chain.format().codec().newEncoder();
    decodedBytes = 0;
    latestMillis = 0;
    hasRead = false;
    sealedNanos = environment.scheduler().nanoTime();
  }

  private void send() throws IOException {
    if (unsent != null) {
      chain.write(Objects.requireNonNull(last), unsent);
      unsent = null;
      storedMillis = lastHeader.completeMillis();
    }
  }
}
