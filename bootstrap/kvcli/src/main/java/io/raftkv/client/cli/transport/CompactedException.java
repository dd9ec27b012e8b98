package io.raftkv.client.cli.transport;

import io.raftkv.client.cli.io.CliException;

/** The failure of a watch whose next changes the server no longer has. */
public final class CompactedException extends CliException {
  private static final long serialVersionUID = 1L;

  CompactedException(String text) {
    super(REFUSED, text);
  }
}
