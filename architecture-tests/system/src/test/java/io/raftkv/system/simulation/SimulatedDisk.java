package io.raftkv.system.simulation;

import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.application.port.Stored;
import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The disk below a node's log, vote file and flush mark. The real files stand for the page cache.
 * This class keeps the contents and names that were synced, and puts them back after a power cut.
 * Snapshots stay as they are. Thread-safe.
 */
final class SimulatedDisk {
  private static final String LOG_FOLDER = "current";
  private static final int SEGMENT_HEADER_BYTES = 8;
  private static final int CHECKSUM_BYTES = 4;

  /** The largest part of a write that reaches the disk without a sync: a few entries. */
  private static final int UNSYNCED_BYTES_MAX = 300;

  private final Trace trace;
  private final Random random;
  private final Hold syncs = new Hold();
  private final Map<Object, Inode> inodes = new HashMap<>(); // by the file system's key
  private final Map<Path, Inode> names = new HashMap<>();
  private final Set<TermIndex> entries = new HashSet<>(); // all that were ever synced
  private final Set<Vote> votes = new HashSet<>(); // all that were ever synced
  private @Nullable Path log;
  private FlushMark.@Nullable Content mark;
  private boolean off;

  record Vote(long term, String candidate) {}

  /** The synced content of a file. */
  private static final class Inode {
    byte[] bytes = new byte[0];
    boolean preallocated; // whether the file was longer at its last sync
    int parsed = SEGMENT_HEADER_BYTES;
  }

  SimulatedDisk(Trace trace, Random random) {
    this.trace = trace;
    this.random = random;
  }

  /** Returns the fault that makes all syncs wait. */
  Hold syncs() {
    return syncs;
  }

  synchronized boolean hasSynced(TermIndex entry) {
    return entries.contains(entry);
  }

  synchronized boolean hasSynced(Vote vote) {
    return votes.contains(vote);
  }

  /** Returns the channel through which the node is to use a file that it has opened. */
  synchronized FileChannel open(Path file, FileChannel channel) throws IOException {
    if (channel.size() == 0) {
      inodes.remove(keyOf(file)); // the file system reuses the keys of deleted files
    }
    Inode inode = inodeOf(file);
    return new InterceptedChannel(
        channel,
        () -> {
          syncs.await();
          sync(file, inode, channel);
        });
  }

  private synchronized void sync(Path file, Inode inode, FileChannel channel) throws IOException {
    if (off) {
      trace.count(Event.SYNC_LOST_IN_POWER_CUT);
    }
    requirePower();
    if (!isInLog(file)) {
      noteMarkSynced();
      return;
    }
    if (random.nextInt(4) == 0) {
      noteMarkSynced(); // the system writes it back whenever it likes
    }
    // Ratis only appends to a file, or opens it in order to cut it.
    int length = Math.toIntExact(channel.position() > 0 ? channel.position() : channel.size());
    if (length < inode.parsed && length > 0 && isSegment(file)) {
      trace.count(Event.LOG_TRUNCATED);
      inode.parsed = length;
    }
    inode.preallocated = channel.size() > length;
    inode.bytes = read(file, length);
    if (inode.equals(names.get(file))) {
      parse(file, inode);
    }
  }

  /** Notes that the folder was synced after the file was created, renamed or deleted. */
  synchronized void noteNameSynced(Path file) throws IOException {
    requirePower();
    if (isInLog(file)) {
      log = file.getParent();
      names.remove(file);
      if (Files.exists(file)) {
        Inode inode = inodeOf(file);
        names.values().remove(inode);
        names.put(file, inode);
        parse(file, inode);
      }
    }
  }

  /** Notes that the flush mark is on disk as it is now. */
  synchronized void noteMarkSynced() throws IOException {
    // A mark is invalid while it is being created or written.
    if (FlushMark.read(group()) instanceof Stored.Valid(FlushMark.Content now)) {
      mark = now;
    }
  }

  private void parse(Path file, Inode inode) throws IOException {
    if (file.endsWith("raft-meta")) {
      Properties vote = new Properties();
      vote.load(new ByteArrayInputStream(inode.bytes));
      votes.add(
          new Vote(
              Long.parseLong(vote.getProperty("term", "0")), vote.getProperty("votedFor", "")));
    }
    try {
      while (isSegment(file)
          && inode.parsed < inode.bytes.length
          && inode.bytes[inode.parsed] != 0) {
        var in =
            CodedInputStream.newInstance(
                inode.bytes, inode.parsed, inode.bytes.length - inode.parsed);
        LogEntryProto entry = LogEntryProto.parseFrom(in.readByteArray());
        in.skipRawBytes(CHECKSUM_BYTES);
        entries.add(TermIndex.valueOf(entry));
        inode.parsed += in.getTotalBytesRead();
      }
    } catch (InvalidProtocolBufferException e) {
      trace.add(file.getFileName() + " ends within an entry");
    }
  }

  /** Fails all further syncs, and decides how much of the unsynced writes survives. */
  synchronized void cutPower() throws IOException {
    off = true;
    syncs.end();
    if (random.nextBoolean()) {
      noteMarkSynced();
    }
    for (Map.Entry<Path, Inode> file : names.entrySet()) {
      Inode inode = file.getValue();
      if (inode.preallocated && random.nextBoolean()) {
        int synced = inode.bytes.length;
        try {
          byte[] cached = read(file.getKey(), synced + random.nextInt(UNSYNCED_BYTES_MAX));
          if (Arrays.equals(cached, 0, synced, inode.bytes, 0, synced)) {
            inode.bytes = cached;
          }
        } catch (FileNotFoundException e) {
          trace.add("the new name of " + file.getKey().getFileName() + " is lost");
        }
      }
    }
  }

  /** Replaces the real files by the synced ones. The node must be closed. */
  synchronized void restorePower() throws IOException {
    try (Stream<Path> files = Files.list(log())) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    inodes.clear();
    for (Map.Entry<Path, Inode> file : names.entrySet()) {
      Files.write(file.getKey(), file.getValue().bytes);
      inodes.put(keyOf(file.getKey()), file.getValue());
      parse(file.getKey(), file.getValue());
    }
    FlushMark.Content synced = Objects.requireNonNull(mark, "the node has no flush mark");
    FlushMark.create(group(), synced.flushed(), synced.required()).close();
    off = false;
  }

  /** Returns the last entry that the synced flush mark shows as acknowledged. */
  synchronized long markedIndex() {
    FlushMark.Content synced = Objects.requireNonNull(mark, "the node has no flush mark");
    return Math.max(synced.flushed().index(), synced.required().index());
  }

  /** Returns the folder of the log. */
  synchronized Path log() {
    return Objects.requireNonNull(log, "the node has no log yet");
  }

  private Path group() {
    return Objects.requireNonNull(log().getParent());
  }

  private void requirePower() throws IOException {
    if (off) {
      throw new IOException("the power is off");
    }
  }

  private Inode inodeOf(Path file) throws IOException {
    return inodes.computeIfAbsent(keyOf(file), _ -> new Inode());
  }

  private static Object keyOf(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  private static boolean isInLog(Path file) {
    return Objects.requireNonNull(file.getParent()).endsWith(LOG_FOLDER);
  }

  private static boolean isSegment(Path file) {
    return String.valueOf(file.getFileName()).startsWith("log_");
  }

  /** Returns the first bytes of the file, with zeros beyond its end. Ignores interrupts. */
  private static byte[] read(Path file, int length) throws IOException {
    try (InputStream in = new FileInputStream(file.toFile())) {
      return Arrays.copyOf(in.readNBytes(length), length);
    }
  }
}
