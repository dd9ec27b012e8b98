package io.raftkv.adapters.storage.member;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.recovery.HistoryReplay;
import io.raftkv.adapters.storage.recovery.RecoveryTarget;
import io.raftkv.adapters.storage.snapshot.MalformedSnapshotException;
import io.raftkv.adapters.storage.snapshot.SnapshotAdoption;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotHeader;
import io.raftkv.adapters.storage.snapshot.SnapshotValues;
import io.raftkv.adapters.storage.snapshot.Snapshotter;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.application.port.log.LogPrefix;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotObserver;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.snapshot.StateLoader;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** The snapshots in the data folder of a cluster node. */
public final class MemberSnapshots implements SnapshotStore {
  private static final Logger LOG = LogManager.getLogger(MemberSnapshots.class);
  private static final long END_SECONDS = 5;
  private static final long NONE = -1;

  private final Path dataFolder;
  private final DataKeys keys;
  private final GroupValues values;
  private final long every;
  private final IntSupplier groups;
  private final SnapshotObserver observer;
  private final ExecutorService executor =
      Executors.newSingleThreadExecutor(
          task -> Thread.ofPlatform().name("raftkv-snapshots").daemon().unstarted(task));

  /** Held while a thread writes to the folder of the snapshots, or must find it unchanged. */
  private final ReentrantLock writing = new ReentrantLock();

  private final Object gate =
      new Object(); // guards the snapshotter, which is for one thread at a time
  private @Nullable Parts parts; // guarded by gate
  private boolean closed; // guarded by gate
  private volatile @Nullable AppliedState newest;
  private volatile long oldest = NONE;
  private final AtomicBoolean isChecking = new AtomicBoolean();
  private volatile boolean isConfirmed;
  private volatile boolean allowsMissingValues;

  /** Only the thread that starts the group uses this list. */
  private final List<Skipped> skipped = new ArrayList<>();

  private record Parts(SnapshotFolder folder, Snapshotter snapshotter, Closeable lock) {}

  /**
   * Creates the store in a data folder. Opening the store creates the folder if need be; nothing is
   * touched before.
   *
   * @param values the value log, in which the state keeps its large values
   * @param every the least number of writes between two snapshots; 0 to go by the size of the log
   * @param groups supplies the number of groups on this node, which share that size
   */
  public MemberSnapshots(
      Path dataFolder,
      DataKeys keys,
      GroupValues values,
      long every,
      IntSupplier groups,
      SnapshotObserver observer) {
    this.values = values;
    this.dataFolder = dataFolder;
    this.keys = keys;
    this.every = every;
    this.groups = groups;
    this.observer = observer;
  }

  /** Returns the path of the file that names the cluster and the node of the data folder. */
  public static Path memberFile(Path dataFolder) {
    return dataFolder.resolve(DataDirectory.MEMBER);
  }

  @Override
  public Opened open(ReplicatedState state, LogPrefix entries, Listener listener)
      throws IOException {
    Folder log = NioFolder.at(dataFolder.resolve(DataDirectory.LOG));
    Closeable lock = log.tryLock(DataDirectory.LOCK);
    if (lock == null) {
      return new Opened.Refused(dataFolder + " is in use by another process; stop that one first");
    }
    boolean opened = false;
    try {
      DataDirectory found = DataDirectory.read(dataFolder);
      if (Plan.of(found, Purpose.OPEN_REPLICA) instanceof Plan.Refused no) {
        return new Opened.Refused(no.reason());
      }
      boolean isMember = found.has(DataDirectory.MEMBER);
      SnapshotFolder folder =
          new SnapshotFolder(
              NioFolder.at(dataFolder.resolve(DataDirectory.SNAPSHOTS), keys), values);
      if (!isMember) { // no log could replace the snapshot of a restored folder
        var _ = RecoveryTarget.CHECK.loadNewest(folder, skipped);
        if (!skipped.isEmpty()) {
          return new Opened.Refused(
              skipped.getFirst().reason()
                  + "; nothing was changed: restore another backup into a new folder");
        }
      }
      openValues(folder, entries, isMember);
      SnapshotHeader reached = new HistoryReplay(folder, state, entries).run();
      // Whether the log reaches back to an older snapshot is checked later.
      SnapshotHeader header = RecoveryTarget.of(state, reached).loadNewest(folder, skipped);
      AppliedState loaded = header == null ? null : header.view();
      newest = loaded;
      Snapshotter snapshotter =
          new Snapshotter(
              folder,
              compactableLog(listener),
              every,
              groups,
              observer,
              state,
              this::run,
              this::end);
      values.scrub(state);
      synchronized (gate) {
        parts = new Parts(folder, snapshotter, lock);
      }
      opened = true;
      return new Opened.Loaded(loaded);
    } catch (UnreadableBytesException e) {
      return new Opened.Refused(String.valueOf(e.getMessage()));
    } catch (UncheckedIOException | UnreadableValueException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      if (!opened) {
        try (lock) {
          values.discard();
        }
      }
    }
  }

  private void openValues(SnapshotFolder folder, LogPrefix entries, boolean isMember)
      throws IOException {
    SnapshotValues files = new SnapshotValues(folder);
    files.open();
    List<SnapshotFolder.Stored> stored = folder.newestFirst();
    if (stored.isEmpty()) {
      return;
    }
    long last = stored.getFirst().index();
    if (allowsMissingValues && values.writesFiles()) {
      long complete = files.newestWithAllFiles();
      // The node's own log is the safer source, since the other members may lack the same file.
      if (complete < last && !entries.reachBackTo(complete + 1, last, Long.MAX_VALUE)) {
        values.acceptIncompleteFiles();
      }
    }
    // Only a snapshot that holds its values needs room for them before the start is confirmed.
    if (files.lacksRoom()
        && !values.hasFullFiles()
        && (!isMember || entries.reachBackTo(last + 1, last + 1, Long.MAX_VALUE))) {
      files.removeUnlisted();
    }
  }

  @Override
  public void allowMissingValues() {
    allowsMissingValues = true;
  }

  @Override
  public List<Skipped> skipped() {
    return List.copyOf(skipped);
  }

  @Override
  public void confirmStart() throws IOException {
    SnapshotFolder folder = folder();
    isConfirmed = true;
    writing.lock();
    try {
      skipped.forEach(bad -> LOG.error("{}; the start used older data instead", bad.reason()));
      folder.setAside(skipped);
      folder.removeUnfinished();
      if (newest != null) {
        new SnapshotValues(folder).removeUnlisted();
      }
      synchronized (gate) {
        Objects.requireNonNull(parts).snapshotter().recovered(0, 0);
      }
    } finally {
      writing.unlock();
    }
  }

  private Snapshotter.CompactableLog compactableLog(Listener listener) {
    return new Snapshotter.CompactableLog() {
      @Override
      public void snapshotTaken(AppliedState view) {
        AppliedState known = newest;
        if (known == null || view.appliedIndex() > known.appliedIndex()) {
          newest = view;
        }
      }

      @Override
      public void compact(long index) {
        oldest = index;
        listener.taken(index);
      }
    };
  }

  private void run(Runnable task) {
    executor.execute(
        () -> {
          writing.lock();
          try {
            task.run();
          } finally {
            writing.unlock();
          }
        });
  }

  private void end() {
    synchronized (gate) {
      if (parts != null && !closed) {
        parts.snapshotter().snapshotEnded();
      }
    }
  }

  @Override
  public void applied(long writes, long logBytes) {
    synchronized (gate) {
      if (parts != null && !closed) {
        parts.snapshotter().applied(writes, logBytes);
      }
    }
  }

  @Override
  public void request(CompletableFuture<SnapshotReply> reply) {
    synchronized (gate) {
      if (parts != null && !closed) {
        parts.snapshotter().request(reply);
        return;
      }
    }
    reply.complete(new SnapshotReply.Refused(Refusal.SHUTTING_DOWN));
  }

  @Override
  public @Nullable AppliedState newest() {
    return newest;
  }

  @Override
  public long oldest() {
    return oldest;
  }

  private SnapshotFolder folder() throws IOException {
    synchronized (gate) {
      if (parts == null) {
        throw new IOException("the snapshots are not open");
      }
      return parts.folder();
    }
  }

  @Override
  public @Nullable Refusal valuesUnavailableReason() {
    return values.unavailableReason();
  }

  @Override
  public long valueFileBytes() {
    return values.bytesInUse();
  }

  @Override
  public InputStream read(boolean withHistory) throws IOException {
    SnapshotFolder folder = folder();
    if (!executor.isShutdown() && isChecking.compareAndSet(false, true)) {
      executor.execute(() -> replaceNewestIfDamaged(folder));
    }
    writing.lock(); // or the newest snapshot could be replaced before it is opened
    try {

      return folder.open(newestIn(folder), withHistory);
    } finally {
      writing.unlock();
    }
  }

  private SnapshotFolder.Stored newestIn(SnapshotFolder folder) throws IOException {
    return folder.newestFirst().stream()
        .findFirst()
        .orElseThrow(() -> new FileNotFoundException("there is no snapshot in " + dataFolder));
  }

  /**
   * Takes a new snapshot if the newest one is damaged or gone. Its receiver would else ask for the
   * same file until enough writes have come.
   */
  private void replaceNewestIfDamaged(SnapshotFolder folder) {
    try {
      AppliedState expected = newest;
      String damage = expected == null ? null : setAsideIfDamaged(folder, expected.appliedIndex());
      if (damage != null) {
        LOG.error("{}; taking a new snapshot. Check the disk", damage);
        synchronized (gate) {
          Objects.requireNonNull(parts).snapshotter().forgetNewest();
        }
        request(new CompletableFuture<>());
      }
    } catch (IOException | UnreadableBytesException e) {
      LOG.debug("the newest snapshot could not be checked", e);
    } finally {
      isChecking.set(false);
    }
  }

  /** Returns what is wrong with the snapshot of this entry; null if it is sound. */
  private @Nullable String setAsideIfDamaged(SnapshotFolder folder, long index)
      throws IOException, UnreadableBytesException {
    List<SnapshotFolder.Stored> stored = folder.newestFirst();
    if (stored.isEmpty() || stored.getFirst().index() < index) {
      return "the snapshot of entry " + index + " is missing in " + dataFolder;
    }
    try {
      var _ = folder.verify(stored.getFirst());
      return null;
    } catch (MalformedSnapshotException e) {
      String damage = folder.describe(stored.getFirst()) + " is corrupt " + e.getMessage();
      folder.setAside(List.of(new Skipped(stored.getFirst().index(), damage)));
      return damage;
    }
  }

  @Override
  public AppliedState adopt(InputStream from) throws IOException, MalformedBytesException {
    SnapshotFolder folder = folder();

    writing.lock();
    try {
      AppliedState view = new SnapshotAdoption(folder).ofPeer(from).header().view();
      newest = view;
      oldest = NONE;
      return view;
    } finally {
      writing.unlock();
    }
  }

  @Override
  public AppliedState load(StateLoader into) throws IOException, MalformedBytesException {
    SnapshotFolder folder = folder();
    writing.lock();
    try {

      return folder.load(newestIn(folder), into).view();
    } catch (UncheckedIOException | UnreadableValueException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      writing.unlock();
    }
  }

  @Override
  public void close() throws IOException {
    Parts open;
    synchronized (gate) {
      if (closed) {
        return;
      }
      closed = true;
      open = parts;
      if (open != null) {
        open.snapshotter().close();
      }
    }
    executor.shutdownNow();
    try {
      if (executor.awaitTermination(END_SECONDS, TimeUnit.SECONDS)
          && writing.tryLock(END_SECONDS, TimeUnit.SECONDS)) {
        writing.unlock(); // an interrupted fetch has removed its files by now
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (open != null) {
      open.snapshotter().refuseUnstarted();
      try (Closeable _ = open.lock()) {
        if (isConfirmed) {
          values.close();
        } else {
          values.discard();
        }
      }
    }
  }
}
