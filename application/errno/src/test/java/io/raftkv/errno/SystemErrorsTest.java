package io.raftkv.errno;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A slice of CI runs these tests in Turkish, too. */
final class SystemErrorsTest {
  private static final Map<String, String> ENGLISH =
      Map.of(
          "Zu viele offene Dateien", "Too many open files",
          "Zu viele offene Dateien im System", "Too many open files in system",
          "Ist ein Verzeichnis", "Is a directory");

  @ParameterizedTest
  @CsvSource({
    "/a: Zu viele offene Dateien, /a: Too many open files",
    "/a (Zu viele offene Dateien im System), /a (Too many open files in system)",
    "/Zu viele offene Dateien: Ist ein Verzeichnis, /Zu viele offene Dateien: Is a directory",
    "something else, something else"
  })
  void onlyTheLastTextIsTranslated(String message, String english) {
    assertEquals(english, SystemErrors.inEnglish(message, ENGLISH));
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', '', false",
    "'', en_US.UTF-8, en_US:en, false",
    "C.UTF-8, tr_TR.UTF-8, '', false",
    "'', tr_TR.UTF-8, '', true",
    "de_DE, C, '', true",
    "'', en_US.UTF-8, tr, true"
  })
  void theVariablesTellWhetherALanguageIsChosen(
      String all, String lang, String language, boolean isChosen) {
    assertEquals(
        isChosen,
        SystemErrors.mayBeTranslated(Map.of("LC_ALL", all, "LANG", lang, "LANGUAGE", language)));
  }

  @Test
  void aRealErrorIsInEnglishInAnyLocale(@TempDir Path folder) {
    IOException error = assertThrows(IOException.class, () -> Files.write(folder, new byte[1]));
    assertEquals(folder + ": Is a directory", SystemErrors.inEnglish(error.getMessage()));
  }
}
