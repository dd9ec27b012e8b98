package io.raftkv.client.cli.command.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.EmptyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

  @Test
  void writesAFileBelowThePrefix() throws IOException {
    String file = file("app.yml", "db:\n  port: 010\n  tls: no\n");
    try (CannedServer server = EmptyStore.serve()) {
      assertEquals(
          new Ended(0, "Imported 2 keys from '" + file + "'\n", ""),
          cli(server, "import", "--prefix", "app/", file));
      assertEquals(List.of("app/db/port=010 app/db/tls=no"), EmptyStore.steps(server));
    }
  }

  @Test
  void warnsIfSpringReadsAValueOtherwise() throws IOException {
    String file = file("application.yml", "mode: 010\n");
    try (CannedServer server = EmptyStore.serve()) {
      assertTrue(cli(server, "import", file).err().contains("Spring reads mode otherwise"));
      assertEquals("", cli(server, "import", "--format", "spring", file).err());
      assertEquals(List.of("mode=010", "mode=8"), EmptyStore.steps(server));
    }
  }

  @Test
  void eachFileOfADirectoryIsAKey() throws IOException {
    file("b/c.txt", "2");
    file("a", "1");
    file(".git/config", "no");
    try (CannedServer server = EmptyStore.serve()) {
      Ended ended = cli(server, "import", "--prefix", "p/", folder.toString());
      assertEquals("Warning: names that begin with a dot are left out\n", ended.err());
      assertEquals(List.of("p/a=1 p/b/c.txt=2"), EmptyStore.steps(server));

      Files.createSymbolicLink(folder.resolve("b/up"), folder);
      assertTrue(cli(server, "import", folder.toString()).err().contains("a directory above it"));
    }
  }

  @Test
  void aBadFileIsRefusedBeforeAnyRequest() throws IOException {
    String bad = file(".env", "A=1\nno name\n");
    try (CannedServer server = EmptyStore.serve()) {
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

  @Test
  void aSpringFolderIsOneImport() throws IOException {
    file("application.yml", "port: 1\nadmins: [ann]\n");
    file("application-prod.yml", "port: 2\n");
    file("notes.txt", "no");
    file("config/application.yml", "port: 3\n");
    try (CannedServer server = EmptyStore.serve()) {
      assertEquals(
          0, cli(server, "import", "--format=spring", "--prefix=p", folder.toString()).code());
      assertEquals(
          List.of("p/#1/port=3 p/@prod/port=2 p/admins/0=ann p/port=1"), EmptyStore.steps(server));
      assertTrue(
          server.requests().stream().anyMatch(request -> request.contains("\"list\":\"/\"")));
      file("application.xml", "");
      assertTrue(
          cli(server, "import", "--format=spring", folder.toString())
              .err()
              .contains("takes no XML"));
    }
  }

  @Test
  void aDryRunShowsKeysAlwaysAndValuesOnRequest() throws IOException {
    String plan =
        """
        {"changes":[{"key":"a","kind":"changed","step":1,"old":{"value_base64":"U0VDUkVU"},"new":{"value_base64":"MQ=="}},
          {"key":"job/a1","action":"left_out","reason":"it belongs to a lock"},
          {"key":"t","kind":"changed","step":1,"old":{},"new":{"deadline_millis":9}}],
         "totals":{"change":2,"unchanged":3}}""";
    String file = file("a.yml", "a: SECRET");
    try (CannedServer server = CannedServer.http("127.0.0.1", plan)) {
      assertEquals(
          new Ended(
              0,
              "change   a\nchange   t: it will no longer expire\n'%s' is sound: 0 to create, 2 to change, 3 unchanged\n"
                  .formatted(file),
              "Note: a key is left out if it belongs to a lock: job/a1\n"),
          cli(server, "import", "--dry-run", file));
      String text = cli(server, "import", "--dry-run", "--values", file).out();
      assertTrue(text.startsWith("change   a\n  -1\n  +SECRET\n"), text);
      String json = cli(server, "import", "--dry-run", "--json", file).out();
      assertTrue(
          json.contains("[{\"action\":\"change\",\"key\":\"a\",") && !json.contains("value_base64"),
          json);
      json = cli(server, "import", "--dry-run", "--json", "--values", file).out();
      assertTrue(json.contains("\"new\":{\"value_base64\":\"U0VDUkVU\"}"), json);
      assertEquals(
          CliException.DIFFERENT, cli(server, "import", "--dry-run", "--exit-code", file).code());
      assertEquals(List.of(), server.writes());
    }
  }
}
