package io.raftkv.adapters.keys;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.application.port.MasterKeys.Wrapped;
import java.io.IOException;
import org.junit.jupiter.api.function.Executable;

/** Keys for the tests, and the message of an expected failure. */
final class Examples {
  static final String KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
  static final String KEY_IN_HEX =
      "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";
  static final String NAME = "local:19a98b7566e168d8";

  /** The bytes of "a data key", which another implementation of AES-GCM wrapped by the key. */
  static final Wrapped WRAPPED =
      new Wrapped(NAME, "AAECAwQFBgcICQoLJiKyerGE4nDoOHxQDGqr/8w432VjUDHpZIk=");

  static final String SECOND_KEY = "ab".repeat(32);
  static final String THIRD_KEY = "CD".repeat(32);

  private Examples() {}

  static String failure(Executable call) {
    return String.valueOf(assertThrows(IOException.class, call).getMessage());
  }
}
