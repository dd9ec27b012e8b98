package io.raftkv.bootstrap.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.keys.KeySources;
import io.raftkv.adapters.storage.keyring.StoredKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EncryptionCheckTest {
  private static final Map<String, String> KEYS =
      Map.of("RIGHT", "ab".repeat(32), "WRONG", "cd".repeat(32));

  @TempDir Path data;

  private List<Finding> check(String... flags) {
    String[] all =
        Stream.concat(Stream.of("--storage.data-dir=" + data), Stream.of(flags))
            .toArray(String[]::new);
    return new EncryptionCheck(Checked.configuration(all), KEYS).check();
  }

  private void assertFinding(String level, String text, String... flags) {
    List<Finding> findings = check(flags);
    assertEquals(level + " encryption.key", Checked.brief(findings));
    assertTrue(findings.getFirst().text().contains(text), findings::toString);
  }

  @Test
  void aPlainFolderNeedsAWorkingKeyOnlyIfOneIsSet() {
    assertEquals(List.of(), check());
    assertFinding("OK", "the next start encrypts", "--encryption.key=env:RIGHT");
    assertFinding("FAIL", "UNSET", "--encryption.key=env:UNSET");
  }

  @Test
  void anEncryptedFolderNeedsItsKey() throws IOException {
    var _ = StoredKeys.create(data, KeySources.parse("env:RIGHT").open(KEYS));
    assertFinding("OK", "is encrypted with it", "--encryption.key=env:RIGHT");
    assertFinding("OK", "is encrypted with local:", "--encryption.key=env:WRONG,env:RIGHT");
    assertFinding("FAIL", "which is not in env:WRONG", "--encryption.key=env:WRONG");
    assertFinding("FAIL", "no key was given");
    assertFinding("WARN", "decrypts", "--encryption.key=env:RIGHT", "--encryption.enabled=false");
  }
}
