package io.raftkv.simulation.model;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.Objects;

/** A user of the simulated store. Keys of different owners have different letters, for traces. */
public enum SimulatedUser {
  ADMIN("admin", "", "k"),

  /** The user whose rights come and go. */
  GUEST("guest", "", "k"),

  TENANT_X("tx", "tx/", "x"),
  TENANT_Y("ty", "ty/", "y");

  private final String userName;
  private final String root;
  private final String letter;

  SimulatedUser(String userName, String root, String letter) {
    this.userName = userName;
    this.root = root;
    this.letter = letter;
  }

  public String userName() {
    return userName;
  }

  public String root() {
    return root;
  }

  public boolean isTenant() {
    return !root.isEmpty();
  }

  /** Returns the user's name for one of its ordinary keys. */
  public Key key(int number) {
    return Key.of(letter + (number < 10 ? "0" : "") + number);
  }

  /** Returns the store's name for a key of this user. */
  public Key toStore(Key key) {
    return isTenant() ? Key.of(root + key.utf8()) : key;
  }

  /** Returns the store's name for a range of this user. That of a tenant needs both bounds. */
  public KeyRange toStore(KeyRange range) {
    return isTenant()
        ? new KeyRange(
            toStore(Objects.requireNonNull(range.from())),
            range.fromInclusive(),
            toStore(Objects.requireNonNull(range.to())),
            range.toInclusive())
        : range;
  }
}
