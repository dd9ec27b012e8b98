package io.raftkv.formats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

final class FormatsTest {
  private static final long BYTES_MAX = 1 << 20;

  private static ConfigurationFile read(Format format, String text) {
    return ConfigurationFile.read(format, text.getBytes(UTF_8), BYTES_MAX);
  }

  private static List<String> shown(ConfigurationFile file) {
    assertTrue(file instanceof ConfigurationFile.Read, file::toString);
    return ((ConfigurationFile.Read) file)
        .entries().stream()
            .map(
                each ->
                    each.line()
                        + " "
                        + new String(each.key(), UTF_8)
                        + "="
                        + new String(each.value(), UTF_8))
            .toList();
  }

  private static void assertEntries(Format format, String text, String... expected) {
    assertEquals(List.of(expected), shown(read(format, text)));
    assertEquals(List.of(expected), shown(read(format, "\ufeff" + text.replace("\n", "\r\n"))));
    assertEquals(
        List.of(expected), shown(ConfigurationFile.read(format, text.getBytes(UTF_16), BYTES_MAX)));
  }

  @Test
  void readsProperties() {
    assertEntries(
        Format.PROPERTIES,
        "# no\\\ndb.port = 010\nlist: a,\\\n  b\n\ncity K\\u00f6ln\npath=C:\\\\\nempty",
        "2 db.port=010",
        "3 list=a,b",
        "6 city=Köln",
        "7 path=C:\\",
        "8 empty=");
    assertEquals(
        List.of("1 a=ö"),
        shown(ConfigurationFile.read(Format.PROPERTIES, "a=ö".getBytes(ISO_8859_1), BYTES_MAX)));
  }

  @Test
  void namesEachListWithItsSeparator() {
    Map<String, Character> nested = Map.of("a", '/', "a/0/b", '/', "none", '/');
    assertEquals(nested, listsOf(Format.YAML, "a: [{b: [1]}]\nnone: []\nc: {'0': x}"));
    assertEquals(nested, listsOf(Format.JSON, "{\"a\":[{\"b\":[1]}],\"none\":[],\"c\":{\"0\":1}}"));
    assertEquals(Map.of("a", '['), listsOf(Format.PROPERTIES, "a[0].b[1]=1\nmap[key]=2\nc.0=3"));
  }

  private static Map<String, Character> listsOf(Format format, String text) {
    return ((ConfigurationFile.Read) read(format, text)).lists();
  }

  @Test
  void theFilesOfAProfileFollowEachOtherInItsFolder() {
    Map<String, String> files =
        Map.of(
            "application.yml", "a: [1]\nmap: {}",
            "application-prod.properties", "a=3",
            "application-prod.yml", "a: 2",
            "bootstrap.yml", "a: 4");
    SpringFolder folder = new SpringFolder();
    for (String name : SpringFolder.filesAmong(files.keySet())) {
      folder.add(
          name,
          (ConfigurationFile.Read) read(SpringFolder.formatOf(name), files.getOrDefault(name, "")));
    }
    assertEquals(
        List.of("1 @prod/a=2", "1 a/0=1", "2 map/{}=", "1 @prod/#1/a=3"), shown(folder.finish()));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theScannerSeesTheSameAsWithSnakeYamlsOwnReader(long seed) {
    List<String> parts =
        List.of(
            "a",
            "b: ",
            "- ",
            "\n",
            "\n  ",
            " ",
            "'",
            "\"",
            "|\n  ",
            ">-\n  ",
            "[",
            "]",
            ",",
            "# ",
            "\ud83d\ude00",
            "\u0085",
            "---\n",
            "&x ",
            "*x",
            "\\n",
            "long".repeat(300));
    Random random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      String text =
          random
              .ints(random.nextInt(12), 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      assertEquals(
          events(new StreamReader(text)), events(new YamlText(YamlText.codePoints(text))), text);
    }
  }

  private static List<String> events(StreamReader text) {
    List<String> events = new ArrayList<>();
    try {
      for (ParserImpl parser = new ParserImpl(text, new LoaderOptions());
          parser.peekEvent() != null; ) {
        Event event = parser.getEvent();
        events.add(
            event + " " + event.getEndMark().getLine() + ":" + event.getEndMark().getColumn());
      }
    } catch (MarkedYAMLException e) {
      events.add(e.getProblem() + " " + e.getProblemMark().getLine());
    }
    return events;
  }

  @Test
  void readsEnv() {
    assertEntries(
        Format.ENV,
        """
        # a comment
        export PORT=010 # the port
        COLOR=#fff
        URL = ${HOST}/a=b
        PEM="one
        two\\n\\"3\\" \\d" # kept
        RAW='a\\n # b'
        EMPTY= # nothing
        SAYS='Let\\'s go'
        DIR='C:\\'
        LAST=ü\
        """,
        "2 PORT=010",
        "3 COLOR=#fff",
        "4 URL=${HOST}/a=b",
        "5 PEM=one\ntwo\n\"3\" \\d",
        "7 RAW=a\\n # b",
        "8 EMPTY=",
        "9 SAYS=Let's go",
        "10 DIR=C:\\",
        "11 LAST=ü");
  }

  @Test
  void readsYamlAsTyped() {
    assertEntries(
        Format.YAML,
        """
        ---
        base: &base
          mode: 010
          on: no
        prod:
          <<: *base
          on: 1.10
          hosts: [a, ~]
        text: |
          grüß
        bytes: !!binary aGk=
        empty:
        none: {}
        ---
        """,
        "3 base/mode=010",
        "4 base/on=no",
        "7 prod/on=1.10",
        "8 prod/hosts/0=a",
        "8 prod/hosts/1=~",
        "3 prod/mode=010",
        "9 text=grüß\n",
        "11 bytes=hi",
        "12 empty=");
  }

  @Test
  void readsJsonInItsUsualShapes() {
    assertEntries(
        Format.JSON,
        "{\"db\": {\"v\": 1.10, \"n\": null},\n\"l\": [1e3, {\"a\": \"ü\"}]}",
        "1 db/v=1.10",
        "1 db/n=null",
        "2 l/0=1e3",
        "2 l/1/a=ü");
    assertEntries(
        Format.JSON,
        "[{\"key\":\"a\",\"value\":\"aGk=\"},\n{\"Name\":\"b\",\"Value\":{\"x\": [1.0]}}]",
        "1 a=aGk=",
        "2 b={\"x\": [1.0]}");
  }

  @Test
  void readsWhatConsulAndEtcdctlPrintAndSaysWhatIsLost() {
    ConfigurationFile consul =
        read(
            Format.JSON,
            """
            [{"key": "app/", "flags": 0, "value": ""},
             {"key": "app/a", "flags": 42, "value": "aGk="},
             {"Value": null, "Key": "app/b", "Flags": 0, "Session": ""},
             {"Key": "app/lock", "Flags": 0, "Value": null, "Session": "1"}]
            """);
    assertEquals(List.of("2 app/a=hi", "3 app/b="), shown(consul));
    assertEquals(2, ((ConfigurationFile.Read) consul).losses().size());

    ConfigurationFile etcd =
        read(
            Format.JSON,
            """
            {"count":3,"header":{"cluster_id":1},"kvs":[{"key":"YQ==","version":1,"value":"aGk="},
            {"key":"Yg=="},{"key":"Yw==","lease":7}]}
            """);
    assertEquals(List.of("1 a=hi", "2 b="), shown(etcd));
    assertEquals(1, ((ConfigurationFile.Read) etcd).losses().size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          PROPERTIES | a=1;b=C:\\users           | 2 | four hexadecimal digits
          PROPERTIES | a=1;b=2;a=3               | 3 | line 1 has the same key
          PROPERTIES | a=1;=2                    | 2 | the key is empty
          PROPERTIES | a=\\ud800                 | 1 | surrogate
          ENV        | A=1;just text             | 2 | not NAME=value
          ENV        | A=1;B="open;C=2           | 2 | never closed
          ENV        | A="open;B="x"             | 1 | closing quote, in line 2
          YAML       | a: 1;b: [;c: 2            | 3 | not valid YAML
          YAML       | a: 1;b: *nowhere          | 2 | undefined alias
          YAML       | a: 1;---;b: 2             | 3 | a second document
          YAML       | a/b: 1;a:;  b: 2          | 3 | line 1 has the same key
          YAML       | a: 1;b: !Ref x            | 2 | the tag !Ref
          YAML       | a: 1;b: {{x}}             | 2 | a name is no text
          YAML       | a: &a;  b: *a             | 2 | levels deep
          YAML       | a: &a;  <<: *a            | 1 | levels deep
          YAML       | a=1                       | 1 | not a mapping
          JSON       | {"a": 1,;"b" 2}           | 2 | not valid JSON
          JSON       | {"a": 1};{"b": 2}         | 2 | more follows
          JSON       | [;{"key":"a"}]            | 2 | must have only
          JSON       | {"header":{"cluster_id":1},"kvs":[{"key":"YQ=="}]} | 1 | --keys-only
          JSON       | [;1]                      | 2 | not an object
          JSON       | [{"key":"a","flags":0,"value":"!"}] | 1 | Base64
          """)
  void refusesABadFileWithItsLine(Format format, String text, int line, String reason) {
    var refused =
        assertInstanceOf(ConfigurationFile.Refused.class, read(format, text.replace(';', '\n')));
    assertTrue(refused.line() == line && refused.reason().contains(reason), refused::toString);
  }

  private static String pairs(Format format, String text) {
    var read =
        assertInstanceOf(ConfigurationFile.Read.class, read(format, text.replace(';', '\n')));
    return read.entries().stream()
        .map(each -> new String(each.key(), UTF_8) + "=" + new String(each.value(), UTF_8))
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\0',
      textBlock =
          """
          ENV        | A=`it's "b"`;BARE;export TOO # c;C=`x | A=it's "b" C=`x
          PROPERTIES | a=1;#---;b=2 | a=1 b=2
          PROPERTIES | a=1;#---;a=2 | a=1 #1/a=2
          PROPERTIES | a=1;#---;spring.config.activate.on-profile=p;a=2 | a=1 #1/spring.config.activate.on-profile=p #1/a=2
          YAML       | a: on;---;spring.config:;  activate.on-profile: p | a=true #1/spring.config/activate.on-profile=p
          SPRING     | a: 0x1F;b: ~;c: [];d: 1.50;---;"[/x]": 'no' | a=31 b= c= d=1.5 #1/[/x]=no
          """)
  void readsDocumentsAndQuotes(Format format, String text, String expected) {
    assertEquals(expected, pairs(format, text));
  }

  @Test
  void refusesWhatIsNoText() {
    byte[] mixed = {'a', '=', (byte) 0xc3, (byte) 0xb6, '\n', 'b', '=', (byte) 0xf6};
    assertEquals(
        new ConfigurationFile.Refused(2, "it is not UTF-8 text"),
        ConfigurationFile.read(Format.PROPERTIES, mixed, BYTES_MAX));
    assertEquals(
        new ConfigurationFile.Refused(2, "it is not UTF-8 text"),
        ConfigurationFile.read(Format.ENV, "A=1\nB=ö".getBytes(ISO_8859_1), BYTES_MAX));
    assertEquals(
        new ConfigurationFile.Refused(2, "YAML does not allow the character U+001B"),
        read(Format.YAML, "a: 1\nb: \u001b"));
  }

  @ParameterizedTest
  @CsvSource({"'[%s, %<s, %<s]'", "'{<<: [%s, %<s, %<s]}'"})
  void aliasesCannotExceedTheBound(String level) {
    StringBuilder text = new StringBuilder("a0: &a0 {}\n");
    for (int i = 1; i < 40; i++) {
      text.append("a%d: &a%<d %s\n".formatted(i, level.formatted("*a" + (i - 1))));
    }
    assertTrue(read(Format.YAML, text.toString()).toString().contains("too much for one import"));
  }

  @Test
  void anyTextIsReadOrRefusedAndPropertiesAreThoseOfTheJdk() throws IOException {
    List<String> parts =
        List.of(
            "a",
            "b",
            "\n",
            "\n",
            " ",
            ": ",
            "=",
            "\\",
            "\"",
            "'",
            "#",
            "{",
            "}",
            "[",
            "]",
            ",",
            "- ",
            "&a ",
            "*a",
            "<<",
            "!!",
            "%",
            "|",
            "\"a\":",
            "\\x",
            "\\U9",
            "99999999",
            "ü",
            "?");
    Random random = new Random(1);
    for (int round = 0; round < 20_000; round++) {
      StringBuilder text = new StringBuilder();
      random.ints(1 + round % 12, 0, parts.size()).forEach(i -> text.append(parts.get(i)));
      for (Format format : List.of(Format.ENV, Format.YAML, Format.JSON)) {
        if (read(format, text.toString()) instanceof ConfigurationFile.Refused refused) {
          assertTrue(refused.line() > 0, text::toString);
        }
      }
      if (read(Format.PROPERTIES, text.toString()) instanceof ConfigurationFile.Read read) {
        Properties expected = new Properties();
        expected.load(new StringReader(text.toString()));
        Map<Object, Object> found = new HashMap<>();
        for (Entry each : read.entries()) {
          found.put(new String(each.key(), UTF_8), new String(each.value(), UTF_8));
        }
        assertEquals(Map.copyOf(expected), found, text::toString);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          keys.json      | {"key":"a","value":"b"} | export
          app.json       | {"key":"a","host":"b"}  | json
          keys.json      | {"key":"a very long     | export
          .env           | ' '                     | env
          keys.jsonl     | damaged                 | export
          App.PROPERTIES | a=b                     | properties
          .env           | A=b                     | env
          .env.local     | A=b                     | env
          a.yml          | {a: b}                  | yaml
          -              | [{"key":"a"}]           | json
          -              | {"a":"b"}               | json
          app.ini        | [section]               | unknown
          """)
  void detectsTheFormat(String name, String head, String format) {
    Optional<Format> detected = Format.detect(name, head.getBytes(UTF_8));
    assertEquals(Format.named(format), detected);
  }
}
