package io.raftkv.client.cli;

/** The failure of a watch whose next changes the server no longer has. */
final class CompactedFault extends CliFault {
  private static final long serialVersionUID = 1L;

  CompactedFault(String text) {
    super(REFUSED, text);
  }
}
