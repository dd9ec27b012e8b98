package io.raftkv.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ConfigurationWriterTest {
  private static final List<String> PIECES =
      List.of(
          "a",
          "b",
          "0",
          "1",
          "2",
          "/",
          "/",
          "/",
          ".",
          " ",
          "#",
          ":",
          "- ",
          "=",
          "\n",
          "\r",
          "\t",
          "\\",
          "'",
          "\"",
          "<<",
          "~",
          "no",
          "true",
          "010",
          "1e3",
          "[",
          "]",
          "é",
          "\ud83d\ude00",
          "\0",
          "\u0085",
          "\u2028",
          "\ufeff",
          "---",
          "!",
          "&",
          "*",
          "%");

  private static String text(Random random, int least) {
    return random
        .ints(least + random.nextInt(5), 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @EnumSource(names = {"YAML", "JSON", "PROPERTIES"})
  void anyTextsAreReadAgainAsTheyWere(Format format) {
    for (int seed = 0; seed < 1_000; seed++) {
      Random random = new Random(seed);
      SortedMap<String, byte[]> keys = new TreeMap<>();
      for (int i = random.nextInt(8); i > 0; i--) {
        keys.put(text(random, 1), text(random, 0).getBytes(UTF_8));
      }
      ConfigurationWriter.Result result = ConfigurationWriter.write(format, keys);
      String file =
          assertInstanceOf(
                  ConfigurationWriter.Written.class, result, "seed " + seed + ": " + result)
              .text();
      var read =
          assertInstanceOf(
              ConfigurationFile.Read.class,
              ConfigurationFile.read(format, file.getBytes(UTF_8), 1 << 20));
      assertEquals(keys.size(), read.entries().size(), file);
      read.entries()
          .forEach(
              each ->
                  assertArrayEquals(keys.get(new String(each.key(), UTF_8)), each.value(), file));
    }
  }

  @Test
  void yamlIsNestedAndOnlyYamlHoldsBytes() {
    SortedMap<String, byte[]> keys = new TreeMap<>();
    Map.of("db/port", "5432", "db/tls", "no", "admins/0", "ann", "admins/1", "bob")
        .forEach((key, value) -> keys.put(key, value.getBytes(UTF_8)));
    assertEquals(
        new ConfigurationWriter.Written(
            "admins:\n  - ann\n  - bob\ndb:\n  port: 5432\n  tls: 'no'\n"),
        ConfigurationWriter.write(Format.YAML, keys));
    keys.put("logo", new byte[] {-1});
    assertInstanceOf(
        ConfigurationWriter.Written.class, ConfigurationWriter.write(Format.YAML, keys));
    assertEquals(
        new ConfigurationWriter.Refused("logo", "has a value that is no text"),
        ConfigurationWriter.write(Format.JSON, keys));
  }
}
