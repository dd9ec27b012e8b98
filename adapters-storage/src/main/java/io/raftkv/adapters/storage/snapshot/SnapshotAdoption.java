package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.value.IncomingValues;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.UnreadableBytesException;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.UnaryOperator;

/** Checks a snapshot from elsewhere, and stores it in a folder of snapshots. For one thread. */
final class SnapshotAdoption {
  private static final String ADOPTED = SnapshotFolder.temporaryName("adopted");
  private static final String BLOCKS = SnapshotFolder.temporaryName("blocks");

  private final SnapshotFolder snapshots;
  private final Folder folder;

  SnapshotAdoption(SnapshotFolder snapshots, Folder folder) {
    this.snapshots = snapshots;
    this.folder = folder;
  }

  /** Works as {@link SnapshotFolder#adoptSeed}. */
  SnapshotFolder.Adopted ofSeed(SnapshotReader.Source from, boolean restored)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    SnapshotFolder.Adopted adopted =
        store(from, sink -> new SeedCopy(sink, restored), SnapshotReader.OF_BACKUP);
    folder.sync();
    return adopted;
  }

  /** Works as {@link SnapshotFolder#adopt}. */
  SnapshotFolder.Adopted ofPeer(SnapshotReader.Source from)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    SnapshotFolder.Adopted adopted =
        snapshots.values().keepsHistory()
            ? storeWithValueFiles(from)
            : store(from, sink -> sink, SnapshotReader::withoutFiles);
    folder.sync();
    return adopted;
  }

  private SnapshotFolder.Adopted storeWithValueFiles(SnapshotReader.Source from)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    snapshots.removeUnusedValues(); // those of a transfer that a crash has ended
    folder.delete(BLOCKS);
    try (IncomingValues files = snapshots.values().incoming();
        Closeable _ = () -> folder.delete(BLOCKS)) {
      ValueExtraction extraction = new ValueExtraction(from, files);
      try (DiskFile file = folder.create(BLOCKS);
          OutputStream out = snapshots.writing(file)) {
        extraction.writeBlocks(out);
      }
      try (InputStream blocks = snapshots.read(BLOCKS)) {
        SnapshotFolder.Adopted adopted =
            store(extraction.result(blocks), sink -> sink, snapshots::valuesIn);
        files.keep(adopted.stored().index()); // at once, since the snapshot has its name now
        return adopted;
      }
    }
  }

  /** Checks the bytes while it writes them, and names the file. The name is not durable yet. */
  private SnapshotFolder.Adopted store(
      SnapshotReader.Source from,
      UnaryOperator<SnapshotWriter.Sink> through,
      SnapshotReader.ValueSource values)
      throws IOException, MalformedSnapshotException, UnreadableBytesException {
    folder.delete(ADOPTED);
    StateCheck state = new StateCheck();
    SnapshotHeader header;
    long bytes;
    try (DiskFile file = folder.create(ADOPTED)) {
      try (OutputStream out = snapshots.writing(file)) {
        SnapshotWriter.Sink copy = through.apply(SnapshotWriter.Sink.of(out));
        SnapshotReader.Source copied =
            into -> {
              int start = into.position();
              from.read(into);
              copy.write(into.duplicate().flip().position(start));
            };
        header = SnapshotReader.load(copied, _ -> state, values);
      }
      bytes = file.size();
      file.sync();
    } catch (IOException | MalformedBytesException e) {
      snapshots.discard(ADOPTED, e);
      throw e;
    }
    long index = header.view().appliedIndex();
    var stored = new SnapshotFolder.Stored(SnapshotFolder.name(index), index);
    folder.rename(ADOPTED, stored.name());
    return new SnapshotFolder.Adopted(stored, header, bytes, state.authState());
  }
}
