package io.raftkv.adapters.storage.keyring;

import io.raftkv.adapters.storage.cipher.DataKey;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.MissingKeyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data keys of a node, unwrapped, and the files that keep them. Each change is on disk when its
 * method returns; after a failure, this object is as it was. For one thread.
 */
final class Keyring {
  private final KeyringFiles files;
  private List<DataKey> keys;
  private KeyringFiles.Content content;
  private boolean isInDoubt; // whether a write has failed, so that a file may say otherwise

  private Keyring(KeyringFiles files, List<DataKey> keys, KeyringFiles.Content content) {
    this.files = files;
    this.keys = keys;
    this.content = content;
  }

  /** Creates a keyring with one new data key, in place of any that is in the files. */
  static Keyring create(KeyringFiles files, MasterKeys masters) throws IOException {
    DataKey key = DataKey.random();
    KeyringFiles.Content content = new KeyringFiles.Content(List.of(key.wrap(masters)), false);
    files.write(content);
    return new Keyring(files, List.of(key), content);
  }

  /**
   * Unwraps all data keys. Changes nothing.
   *
   * @param masters null if no master key was given
   * @param what the data folder, for messages
   */
  static Keyring open(
      KeyringFiles files, KeyringFiles.Content content, @Nullable MasterKeys masters, String what)
      throws MissingKeyException {
    List<DataKey> keys = new ArrayList<>();
    for (MasterKeys.Wrapped wrapped : content.keys().reversed()) {
      keys.addFirst(DataKey.unwrap(wrapped, masters, what));
    }
    return new Keyring(files, keys, content);
  }

  /** Lets the keys read everything, and encrypt with the current data key if so wanted. */
  void fill(DataKeys into, boolean encrypts) {
    keys.forEach(into::add);
    if (encrypts) {
      into.use(keys.getLast());
    }
  }

  /** Returns the name of the master key that wraps the data keys. */
  String masterKey() {
    return content.masterKey();
  }

  /** Returns whether all files of the node have the current data key. */
  boolean isComplete() {
    return content.complete();
  }

  /** The result of a check of the master key. */
  enum MasterKeyChange {
    /** The master key decrypts all stored data keys. */
    NONE,
    /** Another master key is current. It wraps all data keys now, and a new one. */
    ROTATED,
    /** The master key has its old name, but did not decrypt the data keys. It wraps them again. */
    REPLACED
  }

  /**
   * Makes sure that the current master key decrypts all stored data keys, and wraps them again if
   * it does not.
   *
   * @throws IOException if the master key cannot both encrypt and decrypt, or the disk fails
   */
  MasterKeyChange follow(MasterKeys masters) throws IOException {
    DataKey next = DataKey.random();
    MasterKeys.Wrapped wrapped = next.wrap(masters);
    if (!isWrappedLike(wrapped)) {
      List<DataKey> all = new ArrayList<>(keys);
      List<MasterKeys.Wrapped> rewrapped = wrapAll(masters);
      all.add(next);
      rewrapped.add(wrapped);
      store(all, new KeyringFiles.Content(rewrapped, false));
      return MasterKeyChange.ROTATED;
    }
    if (!decryptsAll(masters)) {
      List<MasterKeys.Wrapped> rewrapped = wrapAll(masters);
      // The first failure may have been a lost connection, but the source has just worked.
      if (!decryptsAll(masters)) {
        store(keys, new KeyringFiles.Content(rewrapped, content.complete()));
        return MasterKeyChange.REPLACED;
      }
    }
    if (isInDoubt) {
      repair();
    }
    return MasterKeyChange.NONE;
  }

  /** Returns whether all data keys name the same master key as this one. */
  boolean isWrappedLike(MasterKeys.Wrapped other) {
    return content.keys().stream().allMatch(key -> key.masterKey().equals(other.masterKey()));
  }

  private boolean decryptsAll(MasterKeys masters) {
    try {
      for (int i = 0; i < keys.size(); i++) {
        keys.get(i).verify(content.keys().get(i), masters);
      }
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  private List<MasterKeys.Wrapped> wrapAll(MasterKeys masters) throws IOException {
    List<MasterKeys.Wrapped> wrapped = new ArrayList<>();
    for (DataKey key : keys) {
      wrapped.add(key.wrap(masters));
    }
    return wrapped;
  }

  /** Writes both files again as they should be. */
  void repair() throws IOException {
    store(keys, content);
  }

  /** Notes that files are about to be written without the current data key. */
  void markMixed() throws IOException {
    store(keys, new KeyringFiles.Content(content.keys(), false));
  }

  /** Forgets all data keys but the current one, which all files must have. */
  void markComplete() throws IOException {
    store(
        List.of(keys.getLast()), new KeyringFiles.Content(List.of(content.keys().getLast()), true));
  }

  /** Removes the keyring. No file may be encrypted. */
  void delete() throws IOException {
    files.delete();
  }

  private void store(List<DataKey> newKeys, KeyringFiles.Content newContent) throws IOException {
    isInDoubt = true;
    files.write(newContent);
    isInDoubt = false;
    keys = newKeys;
    content = newContent;
  }
}
