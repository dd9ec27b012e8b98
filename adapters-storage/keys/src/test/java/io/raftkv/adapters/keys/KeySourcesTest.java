package io.raftkv.adapters.keys;

import static io.raftkv.adapters.keys.Examples.failure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.MasterKeys;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeySourcesTest {
  private static final String ID = "1234abcd-12ab-34cd-56ef-1234567890ab";
  private static final byte[] DATA_KEY = "a data key".getBytes(UTF_8);
  private static final Map<String, String> KEYS =
      Map.of("OLD", Examples.KEY, "NEW", Examples.SECOND_KEY);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "file:/etc/raftkv/my keys",
        "env:RAFTKV_KEY,file:keys",
        "aws-kms:" + ID,
        "aws-kms:mrk-1234abcd12ab34cd56ef1234567890ab",
        "aws-kms:alias/prod/raftkv",
        "aws-kms:arn:aws:kms:eu-west-1:123456789012:key/" + ID,
        "aws-kms:arn:aws-us-gov:kms:us-gov-west-1:123456789012:alias/raftkv",
        "vault:https://vault.example:8200/v1/transit/keys/raftkv",
        "vault:https://vault.example/v1/team/keys/transit/keys/keys",
        "vault:http://localhost:8200/v1/transit/keys/raftkv",
        "vault:http://127.0.0.1:8200/v1/transit/keys/raftkv",
        "vault:http://[::1]:8200/v1/transit/keys/raftkv"
      })
  void printsWhatItParsed(String text) {
    KeySources sources = KeySources.parse(text);
    assertFalse(sources.isEmpty());
    assertEquals(text, sources.toString());
    assertEquals(sources, KeySources.parse(" " + text.replace(",", " , ") + " "));
    assertEquals(text.replace(",", ", "), sources.open(Map.of()).describe());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        Examples.KEY,
        "file:" + Examples.KEY,
        "env:" + Examples.KEY,
        "env:abababababababababababababababababababababababababababababababab",
        "/etc/secret",
        "secret:x",
        "file: secret",
        "file:secret\0x",
        "env:secret,",
        "env:secret-1",
        "aws-kms:secret",
        "aws-kms:arn:aws:s3:::secret",
        "vault:hvs.secret",
        "vault:https://me:secret@vault.example/v1/transit/keys/raftkv",
        "vault:https://vault.example/v1/transit/keys/raftkv?token=secret",
        "vault:https://vault.example/v1/transit/secret",
        "vault:https://vault.example/v1/../keys/secret",
        "vault:https://vault.example:99999/v1/transit/keys/secret",
        "vault:https://a secret/v1/transit/keys/raftkv",
        "vault:http://vault.example/v1/transit/keys/secret",
        "vault:http://127.0.0.1.example/v1/transit/keys/secret",
        "vault:http://192.0.2.1/v1/transit/keys/secret"
      })
  void refusesInvalidTextsWithoutRepeatingThem(String text) {
    IllegalArgumentException refusal =
        assertThrows(IllegalArgumentException.class, () -> KeySources.parse(text));
    assertFalse(refusal.toString().matches(".*(secret|AAEC|abab).*"), refusal::toString);
    assertNull(refusal.getCause());
  }

  @Test
  void anEmptyTextGivesNoSource() throws IOException {
    KeySources none = KeySources.parse(" ");
    assertTrue(none.isEmpty());
    assertEquals("", none.toString());
    MasterKeys keys = none.open(Map.of());
    assertEquals(Optional.empty(), keys.unwrap(Examples.WRAPPED));
    assertEquals("no source of master keys is set", failure(() -> keys.wrap(DATA_KEY)));
  }

  @Test
  void theFirstSourceWrapsAndAllUnwrap() throws IOException {
    MasterKeys keys = KeySources.parse("env:NEW,env:OLD").open(KEYS);
    assertArrayEquals(DATA_KEY, keys.unwrap(Examples.WRAPPED).orElseThrow());
    assertArrayEquals(
        DATA_KEY, KeySources.parse("env:NEW").open(KEYS).unwrap(keys.wrap(DATA_KEY)).orElseThrow());
  }

  @Test
  void aFailedSourceHidesNoLaterOneButIsNeverReplacedForWrapping() throws IOException {
    MasterKeys keys = KeySources.parse("env:UNSET,env:OLD").open(KEYS);
    assertArrayEquals(DATA_KEY, keys.unwrap(Examples.WRAPPED).orElseThrow());
    assertTrue(failure(() -> keys.wrap(DATA_KEY)).contains("UNSET"));
  }

  @Test
  void reportsAllFailuresIfNoSourceHasTheKey() {
    MasterKeys keys = KeySources.parse("env:UNSET,env:NEW,env:ABSENT").open(KEYS);
    String message = failure(() -> keys.unwrap(Examples.WRAPPED));
    assertTrue(message.matches(".*UNSET.*ABSENT.*"), message);
  }

  @Test
  void isRemoteIfTheFirstSourceIsAService() {
    String vault = "vault:http://127.0.0.1/v1/transit/keys/raftkv";
    assertTrue(KeySources.parse(vault + ",env:OLD").open(KEYS).isRemote());
    assertTrue(KeySources.parse("aws-kms:" + ID).open(KEYS).isRemote());
    assertFalse(KeySources.parse("env:OLD," + vault).open(KEYS).isRemote());
  }

  @Test
  void needsNoClassOfTheAwsSdkBeforeKmsIsCalled() throws IOException, ReflectiveOperationException {
    URL[] withoutLibraries = {location(KeySources.class), location(MasterKeys.class)};
    try (URLClassLoader loader = new URLClassLoader(withoutLibraries, null)) {
      Class<?> type = loader.loadClass(KeySources.class.getName());
      Object sources = type.getMethod("parse", String.class).invoke(null, "env:OLD,aws-kms:" + ID);
      Object keys = type.getMethod("open", Map.class).invoke(sources, KEYS);
      Method wrap = loader.loadClass(MasterKeys.class.getName()).getMethod("wrap", byte[].class);
      assertTrue(wrap.invoke(keys, (Object) DATA_KEY).toString().contains(Examples.NAME));
      assertThrows(
          ClassNotFoundException.class,
          () -> loader.loadClass("software.amazon.awssdk.core.SdkBytes"));
    }
  }

  private static URL location(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }
}
