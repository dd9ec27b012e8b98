package io.raftkv.adapters.storage.codec;

import io.raftkv.application.port.MalformedBytesException;

/** Thrown when bytes are not an encoded batch. */
public final class MalformedBatchException extends MalformedBytesException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a description of the error and its position in the batch. */
  MalformedBatchException(String what, int position) {
    super(what + " at byte " + position + " of the batch");
  }
}
