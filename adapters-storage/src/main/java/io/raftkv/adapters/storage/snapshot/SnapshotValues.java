package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder.Stored;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.KeyText;
import io.raftkv.adapters.storage.value.ValueFormat;
import io.raftkv.adapters.storage.value.ValuePlace;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * The value files in a folder of snapshots: finds those that the snapshots list, checks their
 * values, and removes the other files. For one thread at a time.
 */
public final class SnapshotValues {
  private final SnapshotFolder snapshots;
  private final Folder folder;
  private final GroupValues values;

  public SnapshotValues(SnapshotFolder snapshots) {
    this.snapshots = snapshots;
    this.folder = snapshots.files();
    this.values = snapshots.values();
  }

  /** A receiver of values that cannot be read. */
  @FunctionalInterface
  public interface Damage {
    /** Takes a phrase with the value's key or revisions, and the reason. */
    void found(String what, String why);
  }

  /**
   * Reads the values to which a sound snapshot refers, and decodes its history. A load does
   * neither.
   *
   * @param isNew takes the number of a file and an offset, and returns whether to read that value
   */
  public void check(Stored stored, BiPredicate<Long, Integer> isNew, Damage damage)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    if (!hasValueFiles() || snapshots.valueFiles(stored).isEmpty()) {
      return;
    }
    long keys = snapshots.beginning(stored).header().view().keys();
    StateCheck state =
        new HistoryCheck() {
          @Override
          protected boolean isWanted(HistoryPart part) {
            return !(part.value() instanceof StoredValue value
                    && value.location() instanceof ValuePlace place)
                || isNew.test(place.file(), place.offset());
          }

          @Override
          protected void damaged(String what, String why) {
            damage.found(what, why);
          }
        };
    var _ =
        snapshots.load(
            stored,
            state,
            files -> {
              EntryCodec.Values listed = snapshots.valuesIn(files);
              return (key, file, offset, size) -> {
                StoredValue value = listed.at(key, file, offset, size);
                if (key != null && isNew.test(file, offset)) {
                  try {
                    var _ = value.inMemory();
                  } catch (UnreadableValueException e) {
                    damage.found(
                        describe(key, state.keys() == keys), String.valueOf(e.getMessage()));
                  }
                }
                return value;
              };
            });
  }

  static String describe(Key key, boolean isOld) {
    return (isOld ? "an old value" : "the value") + " of the key " + KeyText.escaped(key);
  }

  /** Passes a snapshot of any name to the check. Returns false if its history has no blocks. */
  public boolean readHistory(String name, Consumer<SnapshotHeader> begun, HistoryCheck check)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    try (InputStream in = snapshots.read(name)) {
      SnapshotReader reader = new SnapshotReader(in);
      if (reader.contents().hasBlocks()) {
        begun.accept(reader.header());
        var _ = reader.open(snapshots::valuesIn).load(check);
      }
      return reader.contents().hasBlocks();
    }
  }

  /**
   * The value files that the snapshots list.
   *
   * @param unknown the snapshots whose lists cannot be read
   */
  record Listed(List<FileExtent> extents, List<Stored> unknown) {}

  private boolean hasValueFiles() throws IOException {
    return folder.list().stream().anyMatch(ValueFormat::isValueFile);
  }

  Listed list() throws IOException {
    Listed listed = new Listed(new ArrayList<>(), new ArrayList<>());
    // A new file must not get the number of a missing one, even if all are missing.
    if (values.writesFiles() || hasValueFiles()) {
      for (Stored stored : snapshots.newestFirst()) {
        try {
          listed.extents().addAll(snapshots.valueFiles(stored));
        } catch (IOException | MalformedBytesException reportedByItsLoad) {
          listed.unknown().add(stored);
        }
      }
    }
    return listed;
  }

  /**
   * Opens the value log. Call this before the state is recovered, which writes the values after the
   * snapshots again. Changes nothing.
   */
  public void open() throws IOException {
    Listed listed = list();
    snapshots.unknownAtStart = listed.unknown();
    values.open(folder, listed.extents());
  }

  /**
   * Returns whether the values that a start writes again may not fit beside their earlier copies.
   */
  public boolean lacksRoom() throws IOException {
    return values.hasUnused()
        && !snapshots.newestFirst().isEmpty()
        && folder.usableBytes() < 2 * values.unusedBytes();
  }

  /**
   * Removes the values that earlier processes wrote after their last snapshots. Call this once the
   * state is recovered. Beside a damaged snapshot they stay until the next snapshot.
   */
  public void removeUnlisted() throws IOException {
    if (snapshots.unknownAtStart.isEmpty()
        && folder.list().stream().noneMatch(SnapshotFolder::isSetAside)) {
      values.cutUnlisted();
      removeUnused();
    }
  }

  /** Removes the value files that neither the state, nor a snapshot, nor a reader needs. */
  void removeUnused() throws IOException {
    if (values.hasUnused()) {
      Listed listed = list();
      if (listed.unknown().isEmpty()) {
        values.removeUnused(listed.extents());
      }
    }
  }

  /**
   * Returns the index of the newest snapshot whose value files are all complete; -1 if there is
   * none.
   */
  public long newestWithAllFiles() throws IOException {
    for (Stored stored : snapshots.newestFirst()) {
      try {
        var _ = snapshots.valuesIn(snapshots.valueFiles(stored));
        return stored.index();
      } catch (MalformedBytesException reportedByItsLoad) {
        // An older snapshot may need other files.
      }
    }
    return -1;
  }
}
