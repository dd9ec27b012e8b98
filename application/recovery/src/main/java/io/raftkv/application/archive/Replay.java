package io.raftkv.application.archive;

import io.raftkv.application.backup.port.Decryptor;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.PositionTracker;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The way from a full backup to a later state. {@link RestorePoints} finds it. */
public final class Replay {
  private static final int AHEAD_FILES = 16;
  private static final long AHEAD_BYTES = 1 << 20;

  private final Chain chain;
  private final BaseBackup base;
  private final List<ChangeFile> files;
  private final Predicate<ChangeRecord> isWanted;
  private final int recordsOfLast;
  private final long millis;

  /**
   * Creates a replay of the wanted records of these files.
   *
   * @param recordsOfLast the number of records that count in the last file
   */
  Replay(
      Chain chain,
      BaseBackup base,
      List<ChangeFile> files,
      int recordsOfLast,
      Predicate<ChangeRecord> isWanted,
      long millis) {
    this.chain = chain;
    this.base = base;
    this.files = files;
    this.recordsOfLast = recordsOfLast;
    this.isWanted = isWanted;
    this.millis = millis;
  }

  public BaseBackup base() {
    return base;
  }

  /** Returns the time of the resulting state, in milliseconds since the epoch. */
  public long millis() {
    return millis;
  }

  /**
   * Returns whether no file follows those of this replay, so that a running store may still change
   * its result. Blocks.
   */
  public boolean endsWithNewestFile() throws IOException {
    return files.isEmpty() ? chain.last() == null : chain.filesAfter(files.getLast()).isEmpty();
  }

  /**
   * Passes the records that the backup lacks to the consumer, in order. Pieces come directly before
   * their record, and only if the replay reaches that record. Blocks.
   *
   * @param threads reads the next files ahead, since a day has up to 43,200 small ones
   * @throws IOException if a file is damaged or missing; the message names it
   */
  public void run(Decryptor decryptor, Consumer<ChangeRecord> consumer, Executor threads)
      throws IOException {
    Deque<CompletableFuture<ChangeBatch>> ahead = new ArrayDeque<>();
    Iterator<ChangeFile> unread = files.iterator();
    long aheadBytes = 0;
    Map<Long, List<Piece>> pieces = new HashMap<>(); // by group
    PositionTracker tracker = new PositionTracker(base.position());
    for (ChangeFile file : files) {
      while (unread.hasNext() && ahead.size() < AHEAD_FILES && aheadBytes < AHEAD_BYTES) {
        ChangeFile next = unread.next();
        ahead.add(CompletableFuture.supplyAsync(() -> read(next, decryptor), threads));
        aheadBytes += next.bytes();
      }
      ChangeBatch batch = await(ahead.remove());
      aheadBytes -= file.bytes();
      if (batch.storeId() != base.storeId() || !tracker.position().covers(batch.from())) {
        throw new BrokenChainException(chain.missingBefore(file));
      }
      if (batch.contradicts(base.position())) {
        throw new IOException(
            base.name().text()
                + " and the changes after it come from two histories, since the store's data folder was copied or rolled back; restore that backup by its name, or move it away");
      }
      int count =
          file.equals(files.getLast())
              ? Math.min(recordsOfLast, batch.records().size())
              : batch.records().size();
      for (int i = 0; i < count; i++) {
        ChangeRecord record = batch.records().get(i);
        if (!tracker.advance(record)) {
          continue;
        }
        if (record.isPiece()) {
          pieces.computeIfAbsent(record.group(), _ -> new ArrayList<>()).add(new Piece(file, i));
          continue;
        }
        List<Piece> earlier = Objects.requireNonNullElse(pieces.remove(record.group()), List.of());
        if (isWanted.test(record)) {
          readAgain(earlier, decryptor, consumer);
          consumer.accept(record);
        }
      }
      tracker.finish(batch);
    }
  }

  /** The place of a piece. Its keys stay in the file, since a record may have any size. */
  private record Piece(ChangeFile file, int index) {}

  private void readAgain(List<Piece> pieces, Decryptor decryptor, Consumer<ChangeRecord> consumer)
      throws IOException {
    ChangeFile file = null;
    List<ChangeRecord> records = List.of();
    for (Piece piece : pieces) {
      if (!piece.file().equals(file)) {
        file = piece.file();
        records = chain.read(file, decryptor).records();
      }
      consumer.accept(records.get(piece.index()));
    }
  }

  private ChangeBatch read(ChangeFile file, Decryptor decryptor) {
    try {
      return chain.read(file, decryptor);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private static ChangeBatch await(CompletableFuture<ChangeBatch> read) throws IOException {
    try {
      return read.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
