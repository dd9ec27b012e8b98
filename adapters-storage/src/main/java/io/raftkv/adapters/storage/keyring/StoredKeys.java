package io.raftkv.adapters.storage.keyring;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.cipher.FileHeader;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.UnreadableBytesException;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The encryption keys of a data folder, for the offline tools. All methods take null for the master
 * keys if none were given.
 *
 * @param keys keys that read the folder's files, and write new ones as its server would
 * @param status the state of the keyring; null if the folder is not encrypted
 * @param defects a line for each defect of the keyring that a start repairs
 */
public record StoredKeys(
    DataKeys keys, FolderEncryption.@Nullable Status status, List<String> defects) {
  /** The number of folders from a shard's snapshot up to the data folder. */
  private static final int LEVELS = 4;

  private static final int BEGINNING_BYTES = 64;

  public StoredKeys {
    defects = List.copyOf(defects);
  }

  /** Reads the keyring of a data folder, if it has one. Changes nothing. */
  public static StoredKeys of(Path dataFolder, @Nullable MasterKeys masters)
      throws IOException, UnreadableBytesException {
    KeyringFiles files = new KeyringFiles(NioFolder.existing(keyring(dataFolder)));
    KeyringFiles.Found found = Files.exists(keyring(dataFolder)) ? files.read() : null;
    DataKeys keys = new DataKeys(masters);
    if (found == null) {
      return new StoredKeys(keys, null, List.of());
    }
    Keyring keyring = Keyring.open(files, found.content(), masters, dataFolder.toString());
    keyring.fill(keys, true);
    return new StoredKeys(
        keys,
        new FolderEncryption.Status(keyring.masterKey(), keyring.isComplete()),
        found.defects());
  }

  /**
   * Returns the keys for a segment, snapshot or backup. If the file may need a keyring, that is the
   * one of the data folder around the file.
   */
  public static DataKeys forFile(Path file, @Nullable MasterKeys masters)
      throws IOException, UnreadableBytesException {
    if (Files.isDirectory(file) || (Files.isRegularFile(file) && mayNeedKeyring(file))) {
      Path folder = file.toAbsolutePath().getParent();
      for (int i = 0; i < LEVELS && folder != null; i++, folder = folder.getParent()) {
        if (Files.isDirectory(keyring(folder))) {
          return of(folder, masters).keys();
        }
      }
    }
    return new DataKeys(masters);
  }

  private static boolean mayNeedKeyring(Path file) throws IOException {
    try (BufferedInputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      FileHeader header = FileHeader.peek(in);
      return header == null
          ? SegmentFile.recognise("", ByteBuffer.wrap(in.readNBytes(BEGINNING_BYTES))) != null
          : !header.carriesKey();
    }
  }

  /**
   * Returns the keys for a folder without data, which is about to be restored. A keyring that is
   * there already is replaced.
   *
   * @param masters null for a folder without encryption
   */
  public static DataKeys create(Path dataFolder, @Nullable MasterKeys masters) throws IOException {
    DataKeys keys = new DataKeys(masters);
    if (masters == null && !Files.exists(keyring(dataFolder))) {
      return keys;
    }
    try (Closeable lock =
        NioFolder.at(dataFolder.resolve(DataDirectory.LOG)).tryLock(DataDirectory.LOCK)) {
      if (lock == null) {
        throw new IOException("it is in use by a server or another restore");
      }
      KeyringFiles files = new KeyringFiles(NioFolder.at(keyring(dataFolder)));
      if (masters == null) {
        files.delete();
      } else {
        Keyring.create(files, masters).fill(keys, true);
      }
    }
    return keys;
  }

  /** Copies the keyring of a folder, if it has one, into a data folder that was written with it. */
  public static void copy(Path from, Path dataFolder) throws IOException {
    if (Files.exists(keyring(from))) {
      Files.createDirectory(keyring(dataFolder));
      for (String name : KeyringFiles.NAMES) {
        Files.copy(keyring(from).resolve(name), keyring(dataFolder).resolve(name));
      }
    }
  }

  private static Path keyring(Path dataFolder) {
    return dataFolder.resolve(DataDirectory.KEYRING);
  }
}
