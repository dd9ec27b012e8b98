package io.raftkv.testkit.backup;

import io.raftkv.application.port.backup.BackupStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * A backup store in memory. The test can make it fail, or store something else than it was given.
 */
public final class MemoryBackupStore implements BackupStore {
  private final NavigableMap<String, byte[]> files = new TreeMap<>();
  private long requests;
  private boolean broken;
  private boolean isLocked;
  private boolean corrupting;
  private boolean unresponsive;
  private boolean unreadable;
  private int cutDownloads;

  public MemoryBackupStore() {}

  /** Sets whether every call fails. */
  public synchronized void broken(boolean now) {
    broken = now;
  }

  /** Sets whether removals fail. */
  public synchronized void locked(boolean now) {
    isLocked = now;
  }

  /** Sets whether writes store the file with one bit changed. */
  public synchronized void corrupting(boolean now) {
    corrupting = now;
  }

  /**
   * Sets whether writes store the file and then fail, as if no response came. After such a failure
   * every call fails until {@link #broken} resets the store.
   */
  public synchronized void unresponsive(boolean now) {
    unresponsive = now;
  }

  /** Sets whether files can be listed and written, but not read. */
  public synchronized void unreadable(boolean now) {
    unreadable = now;
  }

  /** Lets this many of the next downloads fail after they have begun. */
  public synchronized void cutDownloads(int count) {
    cutDownloads = count;
  }

  /** Returns the names of all files. */
  public synchronized Set<String> names() {
    return Set.copyOf(files.keySet());
  }

  /** Adds an empty file without a call through the port. */
  public synchronized void plant(String name) {
    files.put(name, new byte[0]);
  }

  private void check() throws IOException {
    requests++;
    if (broken) {
      throw new IOException("the place does not answer");
    }
  }

  @Override
  public String describe() {
    return "memory";
  }

  @Override
  public List<Stored> list() throws IOException {
    return new Folder("").list();
  }

  @Override
  public BackupStore folder(String name) {
    return new Folder(name + "/");
  }

  @Override
  public List<String> names(String after) throws IOException {
    return new Folder("").names(after);
  }

  /** Returns the number of calls through the port so far. */
  public synchronized long requests() {
    return requests;
  }

  /** Returns the files of a folder, and the first file of each folder in it. */
  private synchronized List<Stored> below(String prefix) throws IOException {
    check();
    List<Stored> found = new ArrayList<>();
    var file = files.ceilingEntry(prefix);
    while (file != null && file.getKey().startsWith(prefix)) {
      String path = file.getKey();
      found.add(new Stored(path.substring(prefix.length()), file.getValue().length));
      int slash = path.indexOf('/', prefix.length());
      file =
          files.higherEntry(slash < 0 ? path : path.substring(0, slash + 1) + Character.MAX_VALUE);
    }
    return found;
  }

  @Override
  public synchronized void write(String name, Content content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    content.writeTo(out);
    check();
    byte[] bytes = out.toByteArray();
    if (corrupting) {
      bytes[bytes.length / 2] ^= 1;
    }
    files.put(name, bytes);
    if (unresponsive) {
      broken = true;
      throw new IOException("no answer came in time");
    }
  }

  @Override
  public synchronized InputStream read(String name) throws IOException {
    check();
    if (unreadable) {
      throw new IOException("nothing can be read here");
    }
    byte[] bytes = files.get(name);
    if (bytes == null) {
      throw new FileNotFoundException(name);
    }
    if (cutDownloads > 0) {
      cutDownloads--;
      InputStream cut = InputStream.nullInputStream();
      cut.close();
      return cut;
    }
    return new ByteArrayInputStream(bytes);
  }

  @Override
  public synchronized void remove(String name) throws IOException {
    check();
    if (isLocked) {
      throw new IOException("nothing may be removed");
    }
    files.remove(name);
  }

  /** The files whose names have one prefix. */
  private final class Folder implements BackupStore {
    private final String prefix;

    Folder(String prefix) {
      this.prefix = prefix;
    }

    @Override
    public String describe() {
      return "memory/" + prefix.replaceAll("/$", "");
    }

    @Override
    public List<Stored> list() throws IOException {
      return below(prefix).stream().filter(file -> !file.name().contains("/")).toList();
    }

    @Override
    public List<String> names(String after) throws IOException {
      return below(prefix).stream()
          .map(file -> file.name().split("/", 2)[0])
          .filter(name -> name.compareTo(after) > 0)
          .distinct()
          .sorted()
          .toList();
    }

    @Override
    public BackupStore folder(String name) {
      return new Folder(prefix + name + "/");
    }

    @Override
    public void write(String name, Content content) throws IOException {
      MemoryBackupStore.this.write(prefix + name, content);
    }

    @Override
    public InputStream read(String name) throws IOException {
      return MemoryBackupStore.this.read(prefix + name);
    }

    @Override
    public void remove(String name) throws IOException {
      MemoryBackupStore.this.remove(prefix + name);
    }
  }
}
