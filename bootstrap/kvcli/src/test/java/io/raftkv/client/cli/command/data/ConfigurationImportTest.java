package io.raftkv.client.cli.command.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the import of configuration files and directories. */
final class ConfigurationImportTest {
  @TempDir private Path folder;

  private static Ended cli(CannedServer server, String... arguments) {
    return Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments);
  }

  private String file(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    return Files.writeString(file, text).toString();
  }

  private static String batch(String... keysAndValues) {
    List<String> puts = new ArrayList<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      puts.add(
          "{\"op\":\"put\",\"key\":\"%s\",\"value\":\"%s\"}"
              .formatted(keysAndValues[i], keysAndValues[i + 1]));
    }
    return "POST /batch {\"operations\":[" + String.join(",", puts) + "]}";
  }

  @Test
  void writesAFileBelowThePrefix() throws IOException {
    String file = file("app.yml", "db:\n  port: 010\n  tls: no\n");
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      assertEquals(
          new Ended(0, "Imported 2 keys from '" + file + "'\n", ""),
          cli(server, "import", "--prefix", "app/", file));
      assertEquals(List.of(batch("app/db/port", "010", "app/db/tls", "no")), server.writes());
    }
  }

  @Test
  void aDryRunShowsWhatWouldChange() throws IOException {
    String file = file("settings", "same=1\nother=new\nfresh=x\nttl=1\n");
    String stored =
        """
        {"entries":[{"key":"other","value":"old"},{"key":"same","value":"1"},
                    {"key":"ttl","value":"1","ttl_seconds":9}]}""";
    try (CannedServer server = CannedServer.http("127.0.0.1", stored)) {
      assertEquals(
          new Ended(
              0,
              "change   other\n  -old\n  +new\nchange   ttl: it will no longer expire\ncreate   fresh\n  +x\n'%s' is sound: 1 to create, 2 to change, 1 unchanged\n"
                  .formatted(file),
              ""),
          cli(server, "import", "--dry-run", "--values", "--format", "properties", file));
      assertEquals(List.of(), server.writes());
    }
  }

  @Test
  void writesOnlyWhatDiffersAndNamesTheRestOfAShortenedList() throws IOException {
    String file = file("shop.yml", "admins: [ann]\nport: 2\n");
    String stored =
        """
        {"entries":[{"key":"shop/admins/0","value":"ann"},{"key":"shop/admins/1","value":"bob"},
                    {"key":"shop/other","value":"x"},{"key":"shop/port","value":"1"}]}""";
    try (CannedServer server = CannedServer.http("127.0.0.1", stored)) {
      assertTrue(
          cli(server, "import", "--prefix", "shop", file)
              .err()
              .endsWith("removes them: shop/admins/1\n"));
      assertEquals(List.of(batch("shop/port", "2")), server.writes());
      assertEquals(
          CliException.DIFFERENT,
          cli(server, "import", "--prefix", "shop", "--dry-run", "--exit-code", file).code());
    }
  }

  @Test
  void warnsIfSpringReadsAValueOtherwise() throws IOException {
    String file = file("application.yml", "mode: 010\n");
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      assertTrue(cli(server, "import", file).err().contains("Spring reads mode otherwise"));
      assertEquals("", cli(server, "import", "--format", "spring", file).err());
      assertEquals(List.of(batch("mode", "010"), batch("mode", "8")), server.writes());
    }
  }

  @Test
  void eachFileOfADirectoryIsAKey() throws IOException {
    file("b/c.txt", "2");
    file("a", "1");
    file(".git/config", "no");
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      Ended ended = cli(server, "import", "--prefix", "p/", folder.toString());
      assertEquals("Warning: names that begin with a dot are left out\n", ended.err());
      assertEquals(List.of(batch("p/a", "1", "p/b/c.txt", "2")), server.writes());

      Files.createSymbolicLink(folder.resolve("b/up"), folder);
      assertTrue(cli(server, "import", folder.toString()).err().contains("a directory above it"));
    }
  }

  @Test
  void aBadFileIsRefusedBeforeAnyRequest() throws IOException {
    String bad = file(".env", "A=1\nno name\n");
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      assertEquals(
          new Ended(
              CliException.USAGE,
              "",
              "Error: line 2 of " + bad + ": it is not NAME=value; nothing was written\n"),
          cli(server, "import", bad));
      assertTrue(cli(server, "import", file("a.ini", "a=1")).err().contains("give --format"));
      String export = file("a.json", "{\"key\":\"a\",\"value\":\"1\"}");
      assertTrue(
          cli(server, "import", "--prefix", "p", export).err().contains("not with an export"));
      assertTrue(cli(server, "import", "--format", "ini", bad).err().contains("ini is unknown"));
      assertEquals(List.of(), server.requests());
    }
  }

  private static final String WITH_LOCK =
      """
      {"atomic_changes":1000,"entries":[{"key":"d/.hidden","value":"1"},{"key":"d/a","value":"1"},
       {"key":"d/job/a1","value":"","lease":"00000000000000a1"},{"key":"d/old","value":"1"}]}""";

  @Test
  void deleteSparesLocksAndTheKeysOfHiddenFiles() throws IOException {
    var _ = file("d/a", "1");
    try (CannedServer server = CannedServer.http("127.0.0.1", WITH_LOCK)) {
      Ended ended = cli(server, "import", "--delete", "--dry-run", "--prefix=d", folder + "/d");
      assertTrue(ended.out().startsWith("delete   d/old\n'"), ended::toString);
      assertTrue(ended.err().contains("d/.hidden, d/job/a1"), ended::toString);
    }
  }

  @Test
  void aDryRunShowsKeysAlwaysAndValuesOnRequest() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", WITH_LOCK)) {
      String file = file("a.yml", "a: SECRET");
      String text = cli(server, "import", "--dry-run", "--prefix=d", file).out();
      assertTrue(text.startsWith("change   d/a\n'"), text);
      text = cli(server, "import", "--dry-run", "--values", "--prefix=d", file).out();
      assertTrue(text.startsWith("change   d/a\n  -1\n  +SECRET\n"), text);
      String json = cli(server, "import", "--dry-run", "--json", "--prefix=d", file).out();
      assertTrue(
          json.contains("[{\"action\":\"change\",\"key\":\"d/a\",\"new\":{},\"old\":{}}]"), json);
      json = cli(server, "import", "--dry-run", "--json", "--values", "--prefix=d", file).out();
      assertTrue(json.contains("\"new\":{\"value_base64\":\"U0VDUkVU\"}"), json);
    }
  }

  @Test
  void theStateOfAPreviewFitsOnlyItsFile() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", WITH_LOCK)) {
      String state =
          cli(server, "import", "--delete", "--dry-run", "--prefix=d", file("a.yml", "a: 2"))
              .out()
              .replaceAll("(?s).*--if-state (\\w+).*", "--if-state=$1");
      Ended ended = cli(server, "import", "--delete", "--prefix=d", state, file("a.yml", "a: 3"));
      assertTrue(ended.err().contains("the file differs"), ended::toString);
      assertEquals(List.of(), server.writes());
    }
  }
}
