package io.raftkv.adapters.raft.log;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.BatchCipher;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.domain.command.LogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/** Reads the batches in Ratis's log from its files. Changes nothing. For one use. */
public final class BatchReader {
  private final BatchCodec codec;
  private final BatchCipher cipher;
  private final long after;
  private final Consumer<LogEntry> batches;
  private @Nullable MalformedBytesException error;
  private boolean hasTaken;

  /**
   * Creates a reader of batches in the codec's format.
   *
   * @param after the last entry to skip
   * @param batches receives each later batch
   */
  public BatchReader(BatchCodec codec, BatchCipher cipher, long after, Consumer<LogEntry> batches) {
    this.codec = codec;
    this.cipher = cipher;
    this.after = after;
    this.batches = batches;
  }

  /**
   * Reads the log in the folder, without damaged segments that have only skipped entries. An entry
   * whose checksum is right, but whose batch this version cannot read, counts as damage: the
   * entries after it cannot be applied.
   *
   * @throws UnreadableBytesException if a key is missing, or a later version has written an entry
   * @throws IOException if a file cannot be read
   */
  public LogScan.Result read(Path folder) throws IOException, UnreadableBytesException {
    LogScan scan = new LogScan(folder);
    LogScan.Result result = scan.runAfter(-1, entry -> take(entry, folder));
    if (result instanceof LogScan.Result.Damaged && !hasTaken) {
      result = scan.runAfter(after, entry -> take(entry, folder)); // as a start does
    }
    return switch (error) {
      case null -> result;
      case UnreadableBytesException unreadable -> throw unreadable;
      default -> new LogScan.Result.Damaged(folder + ": " + error.getMessage());
    };
  }

  /** Returns whether all batches were read. That may fail while a server writes the log. */
  public boolean tryRead(Path folder) {
    try {
      return !(read(folder) instanceof LogScan.Result.Damaged);
    } catch (IOException | UnreadableBytesException e) {
      return false;
    }
  }

  private void take(LogEntryProto entry, Path folder) {
    if (error != null || entry.getIndex() <= after || !entry.hasStateMachineLogEntry()) {
      return;
    }
    hasTaken = true;
    try {
      batches.accept(
          new LogEntry(
              entry.getTerm(),
              entry.getIndex(),
              codec.decode(cipher.decrypt(StoredEntries.batchOf(entry)))));
    } catch (UnreadableBytesException e) {
      error = e.in("entry " + entry.getIndex() + " in " + folder);
    } catch (MalformedBytesException e) {
      error =
          new MalformedBytesException(
              "entry " + entry.getIndex() + " is no batch of this version: " + e.getMessage());
    }
  }
}
