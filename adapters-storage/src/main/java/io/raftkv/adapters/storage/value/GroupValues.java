package io.raftkv.adapters.storage.value;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.port.log.ValueReplicas;
import io.raftkv.domain.history.BlockStore;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.state.StateMachine;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The value log of one group. The state adds values to it, and the group's snapshots sync its files
 * and collect their garbage. Thread-safe, but snapshots come one at a time.
 */
public final class GroupValues implements ValueLog {
  private static final Logger LOG = LogManager.getLogger(GroupValues.class);

  private final ValueEnvironment environment;
  private final AtomicLong addedBytes = new AtomicLong();
  private final Queue<StoredValue> kept = new ConcurrentLinkedQueue<>();
  private volatile @Nullable Parts parts;
  private volatile @Nullable GroupScrub scrub;
  private volatile @Nullable Function<ValueFiles, GroupRepair> newRepair;
  private volatile @Nullable GroupRepair repair;

  private volatile long adoptedIndex = -1; // of the last snapshot from another node
  private volatile Set<Long> incomplete = Set.of(); // the numbers of accepted files
  private long addedAtCollection; // only used by the thread of the snapshots

  private record Parts(ValueFiles files, ValueQueue queue, ValueCollector collector) {}

  /** Creates a value log, which takes no values before it is opened. */
  public GroupValues(ValueEnvironment environment) {
    this.environment = environment;
  }

  /** Returns a value log that takes no values, and only removes the files of earlier runs. */
  public static GroupValues off() {
    return new GroupValues(ValueEnvironment.off());
  }

  /**
   * Finds the files, and changes nothing. The caller has locked the data folder.
   *
   * @param listed the extents that any of the snapshots lists
   */
  public void open(Folder folder, List<FileExtent> listed) throws IOException {
    ValueFiles files = new ValueFiles(folder, listed, environment);
    parts =
        new Parts(
            files, new ValueQueue(files, environment), new ValueCollector(files, environment));
  }

  /**
   * Lets snapshots load although some of their files are missing or too short. Their values count
   * as damaged.
   */
  public void acceptIncompleteFiles() {
    incomplete = parts().files().acceptIncomplete();
    incomplete.forEach(
        number ->
            LOG.error(
                "{} is missing or too short; its values are fetched from other members",
                ValueFormat.name(number)));
  }

  @Override
  public void repairFrom(
      ValueReplicas replicas, StateMachine state, BooleanSupplier replaceSnapshots) {
    newRepair = files -> new GroupRepair(files, state, replicas, replaceSnapshots);
  }

  /** Lets the node check and repair the values of the recovered state, until the files close. */
  public void scrub(ReplicatedState state) {
    GroupScrub added = new GroupScrub(parts().files(), state);
    scrub = added;
    environment.scrubber().add(added);
    Function<ValueFiles, GroupRepair> creates = newRepair;
    if (creates != null) {
      GroupRepair created = creates.apply(parts().files());
      repair = created;
      environment.repairer().add(created);
    }
    if (!incomplete.isEmpty()) { // the scrub may take hours to reach these files
      var _ =
          state.forEachStored(
              value -> {
                if (value.location() instanceof ValuePlace place
                    && incomplete.contains(place.file())) {
                  place.reportDamage();
                }
              });
    }
  }

  private Parts parts() {
    return Objects.requireNonNull(parts, "the value files are not open");
  }

  @Override
  public int thresholdBytes() {
    return environment.options.thresholdBytes();
  }

  /** Returns whether large values, and the blocks of the history, go to files. */
  public boolean writesFiles() {
    return !environment.options.equals(ValueOptions.OFF);
  }

  @Override
  public BlockStore blocks() {
    return writesFiles() ? new ValueBlocks(environment, () -> parts().queue()) : new HeapBlocks();
  }

  @Override
  public Value keep(Value value) {
    if (value.size() < thresholdBytes()) {
      return value.inMemory();
    }
    StoredValue stored =
        StoredValue.unwritten(value.unsafeArray(), environment.historyBytes(value.size()));
    addedBytes.addAndGet(value.size());
    kept.add(stored);
    return stored;
  }

  @Override
  public void writeKept() {
    for (StoredValue value = kept.poll(); value != null; value = kept.poll()) {
      parts().queue().add(value, true);
    }
  }

  @Override
  public void awaitRoom() {
    Parts open = parts;
    if (open != null) {
      open.queue().awaitRoom();
    }
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    Parts open = parts;
    return open == null ? null : open.queue().unavailableReason();
  }

  @Override
  public boolean isDiskLow() {
    return environment.isDiskLow;
  }

  @Override
  public long diskShortage() {
    return environment.diskShortage;
  }

  @Override
  public void markFiles() throws IOException {
    if (parts == null) {
      return; // all values lie in the heap
    }
    Parts open = parts();
    if (!environment.pinned.isEmpty()) { // later readers cannot pin what is compacted now
      throw new IOException("a client still reads a snapshot or a hash of all values");
    }
    // A running collection may still count compacted values as live, and copy them.
    open.files().listing.lock();
    try {
      open.queue().writeAll(); // a compacted value may still wait for its file
      open.files().markAll();
    } finally {
      open.files().listing.unlock();
    }
  }

  @Override
  public int markedFiles() {
    return parts == null ? 0 : parts().files().marked().size();
  }

  @Override
  public int unerasedFiles() {
    return parts == null ? 0 : parts().files().unerasedFiles();
  }

  @Override
  public void unmarkFiles() {
    if (parts != null) {
      ValueFiles files = parts().files();
      files.marked().forEach(files::unmark);
    }
  }

  /** Returns the bytes of all values that were added since the start. */
  public long addedBytes() {
    return addedBytes.get();
  }

  /**
   * Returns the values in the files of a snapshot.
   *
   * @throws MalformedBytesException if a file is missing or too short
   */
  public ListedValues listed(Folder folder, List<FileExtent> extents)
      throws IOException, MalformedBytesException {
    return new ListedValues(folder, extents, incomplete, environment);
  }

  /** Returns new files for the values in another node's snapshot. */
  public IncomingValues incoming() {
    return new IncomingValues(this, parts().files().newIncoming());
  }

  void takeOver(ValueFiles incoming, long index) {
    adoptedIndex = Math.max(adoptedIndex, index);
    // The snapshot that this makes due frees the files of the replaced state.
    incoming.inUse().forEach(extent -> addedBytes.addAndGet(extent.bytes()));
    parts().files().takeOver(incoming);
  }

  public ReadAhead readAhead() {
    return environment.readAhead;
  }

  /** Keeps the files until the result is closed, which must happen once. */
  public Closeable pin(List<FileExtent> extents) {
    Parts open = parts;
    return open == null ? () -> {} : open.files().pin(extents);
  }

  /** Returns whether there are full files, which {@link #collect} may empty. */
  public boolean hasFullFiles() {
    return !parts().files().sealed().isEmpty();
  }

  /**
   * Empties the files that are mostly garbage, before the image of a snapshot is taken. Moves at
   * most as many bytes as were added since the last call, or those of one file.
   */
  public void collect(ReplicatedState state) {
    if (state.view().appliedIndex() < adoptedIndex) {
      return; // the files of that snapshot look like garbage until it is installed
    }
    Parts open = parts();
    long added = addedBytes.get();
    long budget = Math.max(environment.options.fileBytes(), added - addedAtCollection);
    open.files().listing.lock();
    try {
      // A value is written only once it is a part of a state, so no walk from now on misses it.
      open.collector().collect(state, open.files().sealed(), budget);
      addedAtCollection = added;
    } catch (IOException e) {
      LOG.warn("values could not be moved out of old files; the next snapshot tries again", e);
    } finally {
      open.files().listing.unlock();
    }
  }

  /** Makes all values of the existing images durable, and returns the extents that hold them. */
  public List<FileExtent> sync() throws IOException {
    parts().queue().writeAll();
    return parts().files().sync();
  }

  /** Returns the lock that keeps repairs from moving values while a snapshot is written. */
  public Lock listing() {
    return parts().files().listing;
  }

  /** Returns the size of the files that the next snapshot lists. */
  public long bytesInUse() {
    return parts().files().inUse().stream().mapToLong(FileExtent::bytes).sum();
  }

  /** Returns whether some files wait for their removal. */
  public boolean hasUnused() {
    return parts().files().hasRetired();
  }

  /** Returns the size of the files that wait for their removal. */
  public long unusedBytes() {
    return parts().files().retiredBytes();
  }

  /**
   * Removes the files that neither the state, nor a snapshot, nor a reader needs.
   *
   * @param listed the extents that any of the snapshots lists
   */
  public void removeUnused(List<FileExtent> listed) throws IOException {
    parts().files().removeRetired(listed);
  }

  /** Cuts off what earlier processes have written after their last snapshots. */
  public void cutUnlisted() throws IOException {
    parts().files().cutUnlisted();
  }

  /** Closes the files. Their values stay readable. Idempotent. */
  public void close() throws IOException {
    close(false);
  }

  /** Closes the files after a start that has failed, and removes those that it has created. */
  public void discard() throws IOException {
    close(true);
  }

  private void close(boolean discards) throws IOException {
    GroupScrub added = scrub;
    if (added != null) {
      environment.scrubber().remove(added);
    }
    GroupRepair created = repair;
    if (created != null) {
      environment.repairer().remove(created);
    }
    Parts open = parts;
    if (open != null) {
      open.queue().close();
      open.files().close(discards);
    }
  }
}
