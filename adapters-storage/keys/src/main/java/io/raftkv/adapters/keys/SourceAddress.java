package io.raftkv.adapters.keys;

import io.raftkv.application.port.MasterKeys;

/** The address of one source of master keys. Its text contains no secret. */
interface SourceAddress {
  /** Returns the source, without any I/O. */
  MasterKeys open(KeyEnvironment variables);

  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException if the address is invalid; the message completes "must be"
   */
  static SourceAddress parse(String text) {
    int colon = text.indexOf(':');
    String kind = colon < 0 || text.contains(",") ? "" : text.substring(0, colon);
    String location = text.substring(colon + 1);
    // Addresses appear in messages, so a key must not pass for the name of a file or variable.
    if (LocalKey.parse(location.strip()).isPresent()) {
      throw new IllegalArgumentException(
          "the place of a key, such as file:PATH or env:NAME, and not the key itself");
    }
    return switch (kind) {
      case "file" -> KeyFile.parse(location);
      case "env" -> KeyVariable.parse(location);
      case "aws-kms" -> KmsAddress.parse(location);
      case "vault" -> VaultAddress.parse(location);
      default ->
          throw new IllegalArgumentException(
              "file:PATH, env:NAME, aws-kms:KEY or vault:URL, or several of them with commas");
    };
  }
}
