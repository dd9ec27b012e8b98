package io.raftkv.adapters.keys;

import static io.raftkv.adapters.keys.Examples.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.MasterKeys;
import io.raftkv.testkit.keys.MasterKeysContract;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class KeyVariableTest extends MasterKeysContract {
  private static MasterKeys with(String value) {
    return KeySources.parse("env:KEYS").open(Map.of("KEYS", value));
  }

  @Override
  protected MasterKeys create() {
    return with(Examples.KEY);
  }

  @Override
  protected MasterKeys createOther() {
    return with(Examples.THIRD_KEY);
  }

  @Override
  protected MasterKeys rotate(MasterKeys keys) {
    return with(Examples.SECOND_KEY + "," + Examples.KEY);
  }

  @Test
  void separatesKeysByCommasAndWhiteSpace() {
    String text =
        with(Examples.KEY + " , " + Examples.SECOND_KEY + "\n" + Examples.THIRD_KEY).describe();
    assertTrue(
        text.matches("env:KEYS \\(which has " + Examples.NAME + "(, local:[0-9a-f]{16}){2}\\)"),
        text);
  }

  @Test
  void namesAnInvalidKeyButNotItsContent() {
    assertEquals(
        "key 2 of the variable KEYS must be " + LocalKey.FORM,
        failure(() -> with(Examples.KEY + ",password").wrap(dataKey(1))));
    assertEquals(
        "the variable KEYS is not set or has no key; a key is " + LocalKey.FORM,
        failure(() -> with(" , ").wrap(dataKey(1))));
  }
}
