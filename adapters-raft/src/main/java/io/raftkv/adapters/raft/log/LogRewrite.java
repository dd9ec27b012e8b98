package io.raftkv.adapters.raft.log;

import io.raftkv.adapters.raft.support.DurableFiles;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.BatchCipher;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentRecords;
import org.jspecify.annotations.Nullable;

/**
 * Writes the segments of Ratis's log again with the node's current key, or without encryption,
 * while no server uses the log. The entries stay the same. After a crash each segment has its old
 * or its new form. For one thread.
 */
public final class LogRewrite {
  private static final int BUFFER_BYTES = 128 * 1024;

  private final Path folder;
  private final Path temporary;
  private final BatchCipher cipher;

  /** Creates a rewrite of the folder that holds the segments. */
  public LogRewrite(Path folder, BatchCipher cipher) {
    this.folder = folder;
    this.temporary = folder.resolveSibling("rewritten.tmp");
    this.cipher = cipher;
  }

  /**
   * Returns a line for each damaged segment, which stays as it is for the check at the next start.
   */
  public List<String> run() throws IOException, UnreadableBytesException {
    List<String> damage = new ArrayList<>();
    try (Closeable _ = lock()) {
      Files.deleteIfExists(temporary);
      for (LogSegment segment : LogSegment.listAll(folder)) {
        String damaged = rewrite(segment);
        if (damaged != null) {
          damage.add(damaged);
        }
      }
      DurableFiles.sync(folder);
    }
    return damage;
  }

  /** Takes Ratis's lock, since a wrong setting may name the log of a running node. */
  private Closeable lock() throws IOException {
    FileChannel file =
        FileChannel.open(
            folder.resolveSibling("in_use.lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE);
    if (file.tryLock() == null) {
      file.close();
      throw new IOException(folder + " is in use by another process");
    }
    return file;
  }

  private @Nullable String rewrite(LogSegment segment)
      throws IOException, UnreadableBytesException {
    List<LogEntryProto> entries = new ArrayList<>();
    LogScan.Result read = LogScan.read(segment, entries::add);
    if (read instanceof LogScan.Result.Damaged(String what)) {
      return what;
    }
    if (entries.stream().allMatch(this::isCurrent)) {
      return null;
    }
    for (int i = 0; i < entries.size(); i++) {
      LogEntryProto entry = entries.get(i);
      String position = "entry " + entry.getIndex() + " in " + segment.file();
      try {
        entries.set(i, isCurrent(entry) ? entry : current(entry));
      } catch (UnreadableBytesException e) {
        throw e.in(position);
      } catch (MalformedBytesException e) {
        return position + " cannot be read: " + e.getMessage();
      }
    }
    try {
      write(temporary, entries, read instanceof LogScan.Result.Sound sound ? sound.torn() : null);
      List<LogEntryProto> written = new ArrayList<>();
      var _ =
          LogScan.read(
              new LogSegment(temporary, segment.first(), segment.last(), segment.open()),
              written::add);
      if (!written.equals(entries)) {
        throw new IOException(temporary + " holds other entries than were written");
      }
      DurableFiles.rename(temporary, segment.file());
    } finally {
      Files.deleteIfExists(temporary);
    }
    return null;
  }

  private boolean isCurrent(LogEntryProto entry) {
    return !entry.hasStateMachineLogEntry() || cipher.isCurrent(StoredEntries.batchOf(entry));
  }

  private LogEntryProto current(LogEntryProto entry) throws MalformedBytesException {
    return StoredEntries.with(entry, cipher.encrypt(cipher.decrypt(StoredEntries.batchOf(entry))));
  }

  /** Writes a new segment. A torn end is copied, so that the start checks it as it always does. */
  static void write(Path path, List<LogEntryProto> entries, LogScan.@Nullable Torn torn)
      throws IOException {
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      DataOutputStream out =
          new DataOutputStream(
              new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
      out.write(SegmentRecords.header());
      for (LogEntryProto entry : entries) {
        SegmentRecords.write(entry, out);
      }
      if (torn != null) {
        try (InputStream old = Files.newInputStream(torn.file())) {
          old.skipNBytes(torn.length());
          old.transferTo(out);
        }
      }
      out.flush();
      file.force(true);
    }
  }
}
