package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Compares the manual's tables of settings with the settings. */
final class SettingsDocumentTest {
  private static final Path DOCUMENT = Path.of("../../docs/configuration.md");
  private static final String BEGIN = "<!-- settings: generated -->\n";
  private static final String END = "<!-- end of settings -->\n";

  private static String tables() {
    StringBuilder tables = new StringBuilder(BEGIN);
    String group = "";
    for (Setting<?> setting : Settings.all()) {
      String prefix = setting.name().substring(0, setting.name().indexOf('.'));
      if (!prefix.equals(group)) {
        group = prefix;
        tables.append("\n## ").append(group);
        tables.append("\n\n| setting | type | default | members | |\n|---|---|---|---|---|\n");
      }
      String fallback = setting.defaultText();
      tables
          .append("| `")
          .append(setting.name())
          .append("` | ")
          .append(cell(setting.type().name()));
      tables.append(" | ").append(fallback.isEmpty() ? "" : "`" + fallback + "`");
      tables
          .append(" | ")
          .append(
              switch (setting.scope()) {
                case NODE -> "own";
                case CLUSTER -> "same";
                case ALL_OR_NONE -> "all or none";
              });
      tables.append(" | ").append(cell(setting.help())).append(" |\n");
    }
    return tables.append('\n').append(END).toString();
  }

  /** Returns text for a table's cell, which a plain | would end. */
  private static String cell(String text) {
    return text.replace("|", "\\|");
  }

  @Test
  void theTablesMatchTheSettings() throws IOException {
    String text = Files.readString(DOCUMENT);
    int begin = text.indexOf(BEGIN);
    int end = text.indexOf(END) + END.length();
    assertTrue(begin >= 0 && end > begin, "the marks of the tables are missing in " + DOCUMENT);
    if (Boolean.getBoolean("raftkv.rewrite")) {
      Files.writeString(DOCUMENT, text.substring(0, begin) + tables() + text.substring(end));
    } else {
      assertEquals(
          tables(),
          text.substring(begin, end),
          "update the tables with: mvn test -pl bootstrap -am -Draftkv.rewrite=true");
    }
  }
}
