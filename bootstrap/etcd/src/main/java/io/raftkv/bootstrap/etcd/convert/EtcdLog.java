package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.adapters.raft.swap.EtcdPosition;
import io.raftkv.adapters.storage.directory.EtcdFiles;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.bootstrap.tools.context.ToolException;
import io.raftkv.protocol.etcd.WalEntry;
import io.raftkv.protocol.etcd.WalMetadata;
import io.raftkv.protocol.etcd.WalRecord;
import io.raftkv.protocol.etcd.WalSnapshot;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A reader of etcd's write-ahead log, which holds one record in memory at a time. For one thread.
 *
 * <p>The name of a file has its number and its first index, in hexadecimal. Each record follows its
 * length of 8 bytes, little-endian, and is padded to a multiple of 8 bytes. Zeros fill the rest of
 * the file.
 */
final class EtcdLog {
  private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal");
  private static final long LENGTH_MASK = (1L << 56) - 1;
  private static final int RECORD_BYTES_MAX = 64 << 20;
  private static final int RECORD_FIELDS = 3;

  private static final int METADATA = 1;
  private static final int ENTRY = 2;
  private static final int VOTE = 3;
  private static final int EARLIER_CRC = 4;
  private static final int SNAPSHOT = 5;

  // These are numbers of fields: in the metadata, in both entries and snapshots, and in votes.
  private static final int CLUSTER_ID = 2;
  private static final int TERM = 2;
  private static final int COMMIT = 3;

  private static final int POLYNOMIAL = 0x82F63B78;

  /** The unit in which a disk writes, so that a crash leaves whole ones of zeros. */
  private static final int SECTOR_BYTES = 512;

  private final Path folder;
  private final List<Path> files;

  /** The terms of the entries that were read, by the first index of each term. */
  private final NavigableMap<Long, Long> terms = new TreeMap<>();

  /** The terms of the recorded snapshots, by index. */
  private final NavigableMap<Long, Long> snapshots = new TreeMap<>();

  private long lastEntry;
  private long lastSkipped; // the last index that the entries leave out
  private long clusterId;
  private final CRC32C crc = new CRC32C();
  private long memberId;
  private long lastIndex;
  private long commit;

  /** A receiver of entries. An entry replaces all earlier ones with the same or a higher index. */
  interface Entries {
    void add(WalEntry entry) throws IOException;
  }

  private EtcdLog(Path folder) throws IOException {
    this.folder = folder;
    try (Stream<Path> all = Files.notExists(folder) ? Stream.empty() : Files.list(folder)) {
      files =
          all.filter(file -> NAME.matcher(file.getFileName().toString()).matches())
              .sorted()
              .toList();
    }
    if (files.isEmpty()) {
      throw new ToolException(
          ToolException.FAILED,
          folder
              + " has no log of etcd, so writes could be missing; name the log's folder with --wal-dir");
    }
  }

  /**
   * Opens the log of a data folder, and fails if etcd runs.
   *
   * @param walFolder the log's folder if the data folder has none
   */
  static EtcdLog ofStopped(EtcdFiles files, @Nullable Path walFolder) throws IOException {
    EtcdLog log =
        new EtcdLog(walFolder != null && Files.notExists(files.log()) ? walFolder : files.log());
    if (log.isInUse()) {
      throw new ToolException(
          ToolException.FAILED,
          "etcd is running with " + files.dataFolder() + "; stop it with SIGTERM first");
    }
    return log;
  }

  /** Returns whether etcd runs. It locks the files that it still needs. */
  private boolean isInUse() throws IOException {
    try (FileChannel last = FileChannel.open(files.getLast())) {
      return last.tryLock(0, Long.MAX_VALUE, true) == null;
    } catch (OverlappingFileLockException e) {
      return true;
    }
  }

  /** Returns the id of the member that wrote the log, once the log is read. */
  long memberId() {
    return memberId;
  }

  /** Returns the id of the member's cluster, once the log is read. */
  long clusterId() {
    return clusterId;
  }

  /** Returns the last snapshot that the files that were read record; 0 if there is none. */
  long lastSnapshot() {
    return snapshots.isEmpty() ? 0 : snapshots.lastKey();
  }

  /** Returns whether etcd has deleted files with entries after this index. */
  boolean isPurgedAfter(long index) {
    return firstIndex(files.getFirst()) > index + 1;
  }

  /**
   * Returns whether the files that were read record this snapshot, and have all later entries. A
   * later snapshot from a leader stands for entries that are missing here, or are of another term.
   */
  boolean continues(long index, long term) {
    return Objects.equals(snapshots.get(index), term)
        && lastSkipped <= index
        && snapshots.tailMap(index, false).entrySet().stream()
            .allMatch(
                later -> later.getKey() <= lastEntry && termAt(later.getKey()) == later.getValue());
  }

  private long termAt(long index) {
    var first = terms.floorEntry(index);
    return first == null ? 0 : first.getValue();
  }

  /**
   * Reads the files that have the entries from an index on.
   *
   * @throws DamagedFileException if the log is damaged, or lacks entries after that index
   */
  void read(long from, Entries into) throws IOException {
    int first = files.size() - 1;
    while (first > 0 && firstIndex(files.get(first)) > from) {
      first--;
    }
    if (isPurgedAfter(from)) {
      throw new DamagedFileException("its database is older than all of " + folder);
    }
    lastIndex = firstIndex(files.get(first)) - 1;
    lastEntry = 0;
    lastSkipped = 0;
    crc.reset();
    terms.clear();
    snapshots.clear();
    for (Path file : files.subList(first, files.size())) {
      try {
        read(file, into);
      } catch (InvalidProtocolBufferException e) {
        throw damaged(file);
      }
    }
  }

  private static long firstIndex(Path file) {
    return Long.parseUnsignedLong(file.getFileName().toString(), 17, 33, 16);
  }

  private void read(Path file, Entries into) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 64 << 10)) {
      for (long at = 0, size = Files.size(file); at < size; ) {
        byte[] head = Arrays.copyOf(in.readNBytes(Long.BYTES), Long.BYTES);
        long length = Long.reverseBytes(ByteBuffer.wrap(head).getLong()) & LENGTH_MASK;
        at += Long.BYTES;
        if (length == 0) {
          // A crash may have left out the sector with which the last record begins.
          if (hasOnlyZeros(in) || (file.equals(files.getLast()) && isHoleAtEnd(file, at))) {
            return;
          }
          throw damaged(file);
        }
        byte[] bytes = in.readNBytes((int) Math.min(length, RECORD_BYTES_MAX));
        if (bytes.length < length || !take(bytes, into)) {
          boolean isTorn = bytes.length < length ? isCutOff(bytes) : hasEmptySector(bytes, at);
          // etcd has acknowledged no record that a crash has left unfinished, and cuts it off too.
          if (isTorn && file.equals(files.getLast()) && hasOnlyZeros(in)) {
            return;
          }
          throw damaged(file);
        }
        at += length + in.readNBytes(Math.floorMod(-length, Long.BYTES)).length;
      }
    }
  }

  /** Returns whether the sector is empty from an offset on, and no whole record follows. */
  private static boolean isHoleAtEnd(Path file, long offset) throws IOException {
    try (FileChannel channel = FileChannel.open(file);
        Arena arena = Arena.ofConfined()) {
      long size = Math.min(channel.size() - offset, Integer.MAX_VALUE);
      ByteBuffer rest =
          channel
              .map(MapMode.READ_ONLY, offset, size, arena)
              .asByteBuffer()
              .order(ByteOrder.LITTLE_ENDIAN);
      int empty = Math.floorMod(-offset, SECTOR_BYTES);
      for (int at = 0; at + Long.BYTES <= rest.limit(); at += Long.BYTES) {
        long length = rest.getLong(at) & LENGTH_MASK;
        if (length != 0 && (at < empty || isRecord(rest, at + Long.BYTES, length))) {
          return false;
        }
      }
      return true;
    }
  }

  private static boolean isRecord(ByteBuffer bytes, int at, long length) {
    try {
      return length <= bytes.limit() - at
          && WalRecord.parseFrom(bytes.slice(at, (int) length)).getType() != 0;
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  /** A record that is whole before its stated end has a damaged length. */
  private static boolean isCutOff(byte[] bytes) throws IOException {
    CodedInputStream fields = CodedInputStream.newInstance(bytes);
    try {
      for (int field = 0; field < RECORD_FIELDS && !fields.isAtEnd(); field++) {
        var _ = fields.skipField(fields.readTag());
      }
      return fields.isAtEnd();
    } catch (InvalidProtocolBufferException endsWithinField) {
      return true;
    }
  }

  private static boolean hasEmptySector(byte[] record, long offset) {
    byte[] zeros = new byte[SECTOR_BYTES];
    for (int from = 0, to; from < record.length; from = to) {
      to = (int) Math.min(record.length, from + SECTOR_BYTES - (offset + from) % SECTOR_BYTES);
      if (Arrays.equals(record, from, to, zeros, 0, to - from)) {
        return true;
      }
    }
    return false;
  }

  /** Takes a record, and returns whether it is sound. */
  private boolean take(byte[] bytes, Entries into) throws IOException {
    WalRecord record;
    try {
      record = WalRecord.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
    if (record.getType() == EARLIER_CRC && crc.getValue() == 0) {
      continueChecksum(record.getCrc());
    }
    crc.update(record.getData().toByteArray());
    if ((int) crc.getValue() != record.getCrc()) {
      return false;
    }
    switch ((int) record.getType()) {
      case METADATA -> {
        memberId = WalMetadata.parseFrom(record.getData()).getMemberId();
        clusterId = ProtoFields.of(record.getData()).number(CLUSTER_ID);
      }
      case ENTRY -> {
        WalEntry entry = WalEntry.parseFrom(record.getData());
        advanceTo(entry.getIndex(), new ProtoFields(entry.getUnknownFields()).number(TERM));
        into.add(entry);
      }
      case SNAPSHOT -> {
        long index = WalSnapshot.parseFrom(record.getData()).getIndex();
        long term = ProtoFields.of(record.getData()).number(TERM);
        snapshots.put(index, term);
        if (index > lastIndex || (termAt(index) != 0 && termAt(index) != term)) {
          lastIndex = index; // a leader's snapshot replaces the whole log
        }
      }
      case VOTE -> commit = ProtoFields.of(record.getData()).number(COMMIT);
      case EARLIER_CRC -> {}
      default -> {
        return false;
      }
    }
    return true;
  }

  private void advanceTo(long index, long term) {
    if (index > lastEntry + 1 || index <= lastSkipped) {
      lastSkipped = index - 1;
    }
    lastEntry = index;
    lastIndex = index;
    terms.tailMap(index).clear();
    if (termAt(index) != term) {
      terms.put(index, term);
    }
  }

  /** Returns the index of the last entry, once the log is read. */
  long lastIndex() {
    return lastIndex;
  }

  /** Returns the term of the last entry, once the log is read. */
  long lastTerm() {
    return termOf(lastIndex);
  }

  /** Returns the last entry that is known to be committed, once the log is read. */
  EtcdPosition committed() {
    long index = Math.min(commit, lastIndex);
    return new EtcdPosition(termOf(index), index, 0);
  }

  private long termOf(long index) {
    return Math.max(termAt(index), snapshots.getOrDefault(index, 0L));
  }

  private static boolean hasOnlyZeros(InputStream in) throws IOException {
    byte[] zeros = new byte[64 << 10];
    byte[] part = new byte[zeros.length];
    for (int count = in.read(part); count >= 0; count = in.read(part)) {
      if (!Arrays.equals(part, 0, count, zeros, 0, count)) {
        return false;
      }
    }
    return true;
  }

  private static DamagedFileException damaged(Path file) {
    return new DamagedFileException(file + " has a damaged or unfinished record");
  }

  /** The JDK's class takes no initial value, so it gets the four bytes that have this checksum. */
  private void continueChecksum(int earlier) {
    int state = ~earlier;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      state = state < 0 ? ((state ^ POLYNOMIAL) << 1) | 1 : state << 1;
    }
    crc.reset();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(Integer.reverseBytes(~state)).array());
  }
}
