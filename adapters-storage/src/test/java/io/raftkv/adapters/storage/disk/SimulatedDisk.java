package io.raftkv.adapters.storage.disk;

import io.raftkv.adapters.storage.cipher.DataKeys;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory whose power can fail between any two operations. A power loss keeps a random
 * subset of the sectors and folder entries that were not synced. Single operations can be made to
 * fail, too. For one thread at a time.
 */
public final class SimulatedDisk {
  private static final int SECTOR_BYTES = 512;

  private final SplittableRandom random;
  private final Map<String, SimulatedFolder> folders = new HashMap<>();
  private final TreeSet<String> locks = new TreeSet<>();
  private final TreeMap<String, Integer> shares = new TreeMap<>();
  private DataKeys keys = DataKeys.none();
  private long operations;
  private long writtenBytes;
  private long powerFailsAt = Long.MAX_VALUE;
  private long syncFailsAt = Long.MAX_VALUE;
  private long writesBeforeDamage = -1;
  private long capacityBytes = Long.MAX_VALUE;
  private boolean copyOnWrite;
  private boolean off;

  /** Creates an empty disk. The random numbers decide what a power loss leaves. */
  public SimulatedDisk(SplittableRandom random) {
    this.random = random;
  }

  /** Returns the keys of all folders. There are none until a test adds some. */
  public DataKeys keys() {
    return keys;
  }

  /** Replaces the keys of all folders, as a new process does. */
  public void keys(DataKeys others) {
    keys = others;
  }

  /** Returns the folder with this name. */
  public Folder folder(String name) {
    return folders.computeIfAbsent(name, SimulatedFolder::new);
  }

  /** Returns the number of operations so far. */
  public long operations() {
    return operations;
  }

  /** Returns the number of bytes written so far, to all files. */
  public long writtenBytes() {
    return writtenBytes;
  }

  /** Lets this many more operations succeed, and then turns the power off. */
  public void failPowerAfter(long more) {
    powerFailsAt = operations + more;
  }

  /** Lets this many more operations succeed, and then makes the next sync fail. */
  public void failSyncAfter(long more) {
    syncFailsAt = operations + more;
  }

  /** Lets this many more writes succeed, and silently flips a bit of the next; -1 for none. */
  public void damageWriteAfter(long more) {
    writesBeforeDamage = more;
  }

  /** Returns whether the write of {@link #damageWriteAfter} is still to come. */
  public boolean willDamageWrite() {
    return writesBeforeDamage >= 0;
  }

  /** Limits the total size of all files. */
  public void capacity(long bytes) {
    capacityBytes = bytes;
  }

  /**
   * Sets whether the disk copies on write, as btrfs and ZFS do. Overwriting a file or changing a
   * name then needs free space.
   */
  public void copyOnWrite(boolean copies) {
    copyOnWrite = copies;
  }

  /** Returns whether the disk copies on write. */
  public boolean copiesOnWrite() {
    return copyOnWrite;
  }

  /** Returns the total size of all files. */
  public long usedBytes() {
    return folders.values().stream()
        .flatMap(folder -> folder.entries.values().stream())
        .mapToLong(content -> content.current.length)
        .sum();
  }

  /** Returns the current content of each file in the folder, by name. */
  public Map<String, byte[]> contents(String folder) {
    Map<String, byte[]> contents = new TreeMap<>();
    SimulatedFolder found = folders.get(folder);
    if (found != null) {
      found.entries.forEach((name, content) -> contents.put(name, content.current.clone()));
    }
    return contents;
  }

  /** Replaces all files of the folder, durably. */
  public void replace(String folder, Map<String, byte[]> contents) {
    SimulatedFolder replaced = new SimulatedFolder(folder);
    contents.forEach(
        (name, bytes) -> {
          SimulatedContent content = new SimulatedContent();
          content.current = bytes.clone();
          content.durable = bytes.clone();
          replaced.entries.put(name, content);
        });
    replaced.durable.putAll(replaced.entries);
    folders.put(folder, replaced);
  }

  /** Returns whether the power is off. */
  public boolean isOff() {
    return off;
  }

  /** Turns the power off and on again. All synced data survives, and a random part of the rest. */
  public void losePowerAndReturn() {
    folders.values().forEach(SimulatedFolder::losePower);
    endProcess();
  }

  /** Ends the process. Its locks are released, but everything that it wrote is still there. */
  public void endProcess() {
    locks.clear();
    shares.clear();
    off = false;
    powerFailsAt = Long.MAX_VALUE;
    syncFailsAt = Long.MAX_VALUE;
  }

  private void operation() throws IOException {
    operations++;
    if (operations > powerFailsAt) {
      off = true;
    }
    if (off) {
      throw new IOException("the power is off");
    }
  }

  /** Counts a sync, and returns whether it succeeds. */
  private boolean syncOperation() throws IOException {
    operation();
    if (operations > syncFailsAt) {
      syncFailsAt = Long.MAX_VALUE;
      return false;
    }
    return true;
  }

  /** A change of a folder's entries that is not durable yet, such as a rename. */
  private record Change(
      List<String> removed, @Nullable String added, @Nullable SimulatedContent content) {}

  private final class SimulatedFolder implements Folder {
    private final String path;
    private final TreeMap<String, SimulatedContent> entries = new TreeMap<>();
    private final TreeMap<String, SimulatedContent> durable = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();

    SimulatedFolder(String path) {
      this.path = path;
    }

    private static void apply(Change change, Map<String, SimulatedContent> to) {
      change.removed().forEach(to::remove);
      if (change.added() != null && change.content() != null) {
        to.put(change.added(), change.content());
      }
    }

    private void change(Change change) {
      apply(change, entries);
      changes.add(change);
    }

    void losePower() {
      for (Change change : changes) {
        if (random.nextBoolean()) {
          apply(change, durable);
        }
      }
      changes.clear();
      entries.clear();
      entries.putAll(durable);
      entries.values().stream().distinct().forEach(content -> content.losePower(random));
    }

    private void takeRoomForNames() throws NoSpaceException {
      if (copyOnWrite && usedBytes() >= capacityBytes) {
        throw new NoSpaceException("No space left on device");
      }
    }

    private SimulatedContent content(String name) throws IOException {
      SimulatedContent content = entries.get(name);
      if (content == null) {
        throw new NoSuchFileException(describe(name));
      }
      return content;
    }

    @Override
    public List<String> list() throws IOException {
      operation();
      return List.copyOf(entries.keySet());
    }

    @Override
    public DiskFile create(String name) throws IOException {
      operation();
      if (entries.containsKey(name)) {
        throw new FileAlreadyExistsException(describe(name));
      }
      SimulatedContent content = new SimulatedContent();
      change(new Change(List.of(), name, content));
      return new SimulatedFile(content);
    }

    @Override
    public DiskFile open(String name) throws IOException {
      operation();
      return new SimulatedFile(content(name));
    }

    @Override
    public DiskFile openToRead(String name) throws IOException {
      return open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
      operation();
      takeRoomForNames();
      change(new Change(List.of(from), to, content(from)));
    }

    @Override
    public void delete(String name) throws IOException {
      operation();
      takeRoomForNames();
      if (entries.containsKey(name)) {
        change(new Change(List.of(name), null, null));
      }
    }

    @Override
    public void sync() throws IOException {
      if (!syncOperation()) {
        throw new IOException("Input/output error");
      }
      durable.clear();
      durable.putAll(entries);
      changes.clear();
    }

    @Override
    public long usableBytes() throws IOException {
      operation();
      return Math.max(0, capacityBytes - usedBytes());
    }

    @Override
    public @Nullable Closeable tryLock(String name) throws IOException {
      operation();
      String lock = describe(name);
      return !shares.containsKey(lock) && locks.add(lock) ? () -> locks.remove(lock) : null;
    }

    @Override
    public @Nullable Closeable tryShare(String name) throws IOException {
      operation();
      String lock = describe(name);
      if (locks.contains(lock)) {
        return null;
      }
      shares.merge(lock, 1, Integer::sum);
      return () -> shares.computeIfPresent(lock, (_, count) -> count == 1 ? null : count - 1);
    }

    @Override
    public DataKeys keys() {
      return keys;
    }

    @Override
    public String describe(String name) {
      return path + "/" + name;
    }
  }

  private final class SimulatedFile implements DiskFile {
    private final SimulatedContent content;

    SimulatedFile(SimulatedContent content) {
      this.content = content;
    }

    @Override
    public long size() throws IOException {
      operation();
      return content.current.length;
    }

    @Override
    public void write(ByteBuffer bytes, long position) throws IOException {
      if (writesBeforeDamage >= 0 && bytes.hasRemaining() && writesBeforeDamage-- == 0) {
        ByteBuffer damaged = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
        int at = random.nextInt(damaged.limit());
        write(damaged.put(at, (byte) (damaged.get(at) ^ 1)), position);
        return;
      }
      operation();
      long growth =
          copyOnWrite
              ? bytes.remaining()
              : Math.max(0, position + bytes.remaining() - content.current.length);
      long room = capacityBytes - usedBytes();
      if (growth > room) {
        // A file system cuts a write off at a page boundary, never within a sector.
        long fitting = bytes.remaining() - (growth - Math.max(0, room));
        long end = (position + fitting) / SECTOR_BYTES * SECTOR_BYTES;
        if (end > position) {
          writtenBytes += end - position;
          content.write(bytes.slice(bytes.position(), (int) (end - position)), position);
        }
        throw new NoSpaceException("No space left on device");
      }
      writtenBytes += bytes.remaining();
      content.write(bytes, position);
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      operation();
      int from = (int) Math.min(position, content.current.length);
      int count = Math.min(into.remaining(), content.current.length - from);
      into.put(content.current, from, count);
      return count;
    }

    @Override
    public void sync() throws IOException {
      if (!syncOperation()) {
        content.failSync(random);
        throw new IOException("Input/output error");
      }
      content.sync();
    }

    @Override
    public void truncate(long size) throws IOException {
      operation();
      content.truncate(size);
    }

    @Override
    public void close() {}
  }
}
