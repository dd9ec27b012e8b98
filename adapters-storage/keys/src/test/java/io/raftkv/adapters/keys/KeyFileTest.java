package io.raftkv.adapters.keys;

import static io.raftkv.adapters.keys.Examples.failure;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.port.MasterKeys;
import io.raftkv.application.port.MasterKeys.Wrapped;
import io.raftkv.testkit.keys.MasterKeysContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyFileTest extends MasterKeysContract {
  private static final String FORM =
      "32 bytes in base64 (openssl rand -base64 32) or 64 hex digits";

  @TempDir Path folder;

  private Path file() {
    return folder.resolve("keys");
  }

  private static MasterKeys open(Path file) {
    return KeySources.parse("file:" + file).open(Map.of());
  }

  private MasterKeys with(String content) throws IOException {
    return open(Files.writeString(file(), content));
  }

  @Override
  protected MasterKeys create() throws IOException {
    return with(Examples.KEY + "\n");
  }

  @Override
  protected MasterKeys createOther() throws IOException {
    return open(Files.writeString(folder.resolve("other"), Examples.THIRD_KEY));
  }

  @Override
  protected MasterKeys rotate(MasterKeys keys) throws IOException {
    Files.writeString(file(), Examples.SECOND_KEY + "\n" + Examples.KEY);
    return keys;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        Examples.KEY,
        Examples.KEY_IN_HEX,
        "\uFEFF" + Examples.KEY + "\r\n",
        "# the current key\r\n\r\n \t" + Examples.KEY + "  # since May\r\n#\n"
      })
  void readsEverySpellingOfTheSameKey(String content) throws IOException {
    MasterKeys keys = with(content);
    assertArrayEquals("a data key".getBytes(UTF_8), keys.unwrap(Examples.WRAPPED).orElseThrow());
    assertEquals("file:" + file() + " (which has " + Examples.NAME + ")", keys.describe());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a password",
        "AAECAwQFBgcICQoLDA0ODw==",
        "000102030405060708090a0b0c0d0e0f",
        Examples.KEY_IN_HEX + "00",
        Examples.KEY + " " + Examples.KEY
      })
  void namesAnInvalidLineButNotItsContent(String line) throws IOException {
    MasterKeys keys = with(Examples.KEY + "\n\n" + line);
    assertEquals(
        "line 3 of the key file " + file() + " must be " + FORM,
        failure(() -> keys.wrap(dataKey(1))));
    assertEquals("file:" + file(), keys.describe());
  }

  @Test
  void saysWhyAFileIsOfNoUse() throws IOException {
    MasterKeys keys = open(file());
    Executable wrap = () -> keys.wrap(dataKey(1));
    String subject = "the key file " + file();
    assertEquals(subject + " does not exist", failure(wrap));
    Files.writeString(file(), "# no key yet\n");
    assertEquals(subject + " has no key; a key is " + FORM, failure(wrap));
    Files.write(file(), new byte[] {(byte) 0xff, 0, (byte) 0xc3});
    assertEquals("line 1 of " + subject + " must be " + FORM, failure(wrap));
    Files.writeString(file(), Examples.KEY + "\n".repeat(1 << 20));
    assertEquals(subject + " cannot be read: it is larger than 1 MiB", failure(wrap));
    Files.delete(file());
    Files.createDirectory(file());
    assertEquals(subject + " cannot be read: it is not a regular file", failure(wrap));
  }

  @Test
  void followsALinkThatIsSwapped() throws IOException {
    Files.createSymbolicLink(file(), Files.writeString(folder.resolve("1"), Examples.THIRD_KEY));
    MasterKeys keys = open(file());
    Wrapped before = keys.wrap(dataKey(1));
    Files.delete(file());
    Files.createSymbolicLink(file(), Files.writeString(folder.resolve("2"), Examples.KEY));
    assertEquals(Examples.NAME, keys.wrap(dataKey(1)).masterKey());
    assertEquals(Optional.empty(), keys.unwrap(before));
  }
}
