package io.raftkv.bootstrap.etcd.convert;

import java.io.IOException;

/** An entry of etcd's log whose effect in etcd cannot be known, or cannot be repeated here. */
final class InexactEntryException extends IOException {
  private static final long serialVersionUID = 1L;

  InexactEntryException(String message) {
    super(message);
  }
}
