package io.raftkv.system.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.network.NetworkNamespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Uses the web console's pages for locks, leases and named roles, and its export and import. */
@ResourceLock(NetworkNamespaces.LOCK)
final class ConsolePagesIT {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String MARKUP_IN_PATH = "%3Cimg%20src=x%20onerror=alert(1)%3E";
  private static final int VALUE_BYTES_MAX = 1 << 20;

  @TempDir static Path folder;
  private static Browser browser;
  private static InProcessServer server;
  private static ServerClient client;
  private static ConsoleUser user;

  @BeforeAll
  static void start() throws IOException {
    browser = Browser.start();
    browser.resize(390);
    server = InProcessServer.start(folder.resolve("server"), ConsoleUser.FLAGS);
    client = new ServerClient(server.awaitReady());
    user = new ConsoleUser(browser, server.awaitReady(), client);
  }

  @AfterAll
  static void stop() throws IOException {
    if (browser != null) {
      browser.close();
    }
    if (client != null) {
      client.close();
    }
    if (server != null) {
      server.close();
    }
  }

  @AfterEach
  void checkForErrorsInThePage() {
    browser.assertNoErrors();
  }

  @Test
  void locksShowTheirQueuesAndLeasesTheirKeys() throws IOException {
    for (int id = 1; id <= 21; id++) {
      call("POST", "/leases", "{'ttl':'1h','id':'%x'}".formatted(id));
    }
    String lock = "/locks/jobs%2F" + MARKUP_IN_PATH;
    call("POST", lock, "{'lease':'1','value':'<b>first</b>'}");
    String waiter = "{'lease':'2','value':'second','wait':'1ms','keep_place':true}";
    assertEquals("lock_taken", user.call("POST", lock, json(waiter)).code());
    call("POST", "/locks/other", "{'lease':'3'}");
    for (String key : List.of("a", "b", "c")) {
      call("PUT", "/keys/workers%2F" + key + "?lease=1", "up");
    }
    signIn("admin");
    user.openPage("locks");
    browser.awaitText("2 locks");
    assertShownInOrder(MARKUP, "<b>first</b>", "0000000000000001", "second", "other", "nobody");
    assertReadable();

    user.openPage("leases");
    browser.awaitText("20 leases on this page");
    assertShownInOrder("59m", MARKUP, "workers/a", "workers/b", "More keys…", "0000000000000002");
    assertReadable();
    browser.press("Revoke 0000000000000001");
    browser.press("Revoke");
    browser.awaitText("Revoked. 4 keys deleted.");
    browser.awaitText("0000000000000015");
    call("POST", "/leases", "{'ttl':'1h','id':'16'}");
    user.openPage("leases?cursor=");
    browser.press("Next page");
    browser.awaitText("1 lease on this page");

    addUser("reader", "'role':'read','scopes':['jobs/']");
    signIn("reader");
    user.openPage("locks");
    browser.awaitText("1 lock");
    assertShownInOrder(MARKUP, "second", "nobody");
    browser.press("0000000000000002");
    browser.awaitText("1 key");
    assertFalse(browser.hasButton("Revoke…"));
    browser.press("All leases");
    browser.awaitText("none that you may see");
    assertFalse(browser.hasButton("Revoke…"));
  }

  @Test
  void sizesLeadFromFolderToFolder() throws IOException {
    user.put("du/large/" + MARKUP, "v".repeat(4_000));
    user.put("du/gone/k", "v".repeat(991));
    call("DELETE", "/keys/du/gone/k", "");
    signIn("admin");
    user.openPage("keys?prefix=du/");
    browser.press("Sizes…");
    browser.awaitText("1 key with 3.94 KiB, and 1 old version with 1,000 bytes.");
    assertShownInOrder("large/", "gone/", "Folders and keys", "gone/", "Largest keys", MARKUP);
    assertReadable();
    browser.press("large/");
    browser.awaitText("0 old versions");
    assertShownInOrder("Sizes in du/large/", MARKUP, "Folders and keys");
  }

  @Test
  void theLoadPageNamesTheCostliestKeyAsText() throws IOException {
    signIn("admin");
    call("PUT", "/keys/hot%2F" + MARKUP_IN_PATH, "v".repeat(VALUE_BYTES_MAX));
    user.openPage("top");
    browser.awaitText("hot/" + MARKUP);
    browser.tick("Pause");
    assertShownInOrder("Clients", "admin@", "Prefixes", "hot/", MARKUP, "Slow requests");
    assertReadable();
    browser.press("Watch events");
    browser.awaitAddressEndsWith("sort=events");
    call("DELETE", "/keys/hot%2F" + MARKUP_IN_PATH, "");
  }

  @Test
  void aNamedRoleIsCreatedGivenEditedAndDeleted() throws IOException {
    String ann = "/auth/users/" + addUser("ann", "'role':'none'");
    signIn("admin");
    user.openPage("access");
    browser.press("Add a role");
    browser.fill("Name", "reports");
    browser.fill("Key or prefix", MARKUP);
    browser.press("Add a permission");
    browser.choose("Access", "write");
    browser.choose("Which keys", "the keys from");
    browser.fill("Key or prefix", "m");
    browser.fill("To before the key", "a");
    browser.press("Add");
    browser.awaitText("The first key comes before the end.");
    assertReadable();
    browser.fill("To before the key", "t");
    browser.press("Add");
    browser.awaitText("keys that begin with " + MARKUP);
    call("POST", "/auth/roles/reports/grant", "{'access':'read','key':'a\\nb'}");

    browser.press("Change ann");
    browser.tick("reports");
    browser.press("Save");
    browser.awaitText("those of its named roles");
    assertTrue(call("GET", ann, "").contains(json("'named_roles':['reports']")));

    browser.press("Edit reports");
    browser.press("Remove"); // the first permission, which has the markup
    browser.choose("Access", "read and write");
    browser.press("Save");
    browser.awaitNoText("What the role reports allows");
    assertEquals(
        json(
            "{'name':'reports','permissions':[{'access':'read','key':'a\\nb'},"
                + "{'access':'readwrite','from':'m','to':'t'}]}"),
        call("GET", "/auth/roles/reports", "").strip());
    assertReadable();
    browser.resize(1200); // the tables have columns, but little room
    browser.assertFits();
    browser.resize(390);

    browser.press("Delete reports");
    browser.awaitText("It is taken from 1 user at once.");
    browser.press("Delete");
    browser.awaitNoText("reports");
    assertTrue(call("GET", ann, "").contains(json("'named_roles':[]")));
  }

  @Test
  void aUserIsChangedWholeAndOnlyAsItWasShown() throws IOException {
    String bob = "/auth/users/" + addUser("bob", "'role':'read','scopes':['a/']");
    call("POST", "/auth/roles", "{'name':'extra'}");
    signIn("admin");
    user.openPage("access");
    browser.awaitText("extra");
    call("PUT", bob + "/role", "{'role':'write'}");
    String before = call("GET", bob, "");

    browser.press("Change bob");
    browser.tick("extra");
    browser.choose("Role", "admin");
    browser.press("Save");
    browser.awaitText("An admin reaches all keys");
    browser.choose("Role", "read");
    browser.fill("Only keys that begin with", "a/\nb/ ");
    browser.press("Save");
    browser.awaitText("begins or ends with a space");
    assertReadable();
    assertEquals(before, call("GET", bob, ""));

    call("PUT", bob + "/scopes", "{'scopes':['c/ ']}");
    browser.fill("Only keys that begin with", "a/\nb/");
    browser.press("Save");
    browser.awaitText("Somebody has changed bob meanwhile");
    browser.press("Cancel");
    browser.awaitText("c/20");

    browser.press("Change bob");
    browser.fill("Only keys that begin with", "");
    browser.fill("Or a store of its own below", "bob/");
    browser.choose("Access", "disabled");
    browser.press("Save");
    browser.awaitText("The rights of bob are saved.");
    String after = call("GET", bob, "");
    for (String field :
        List.of("'role':'write'", "'root':'bob/'", "'disabled':true", "'named_roles':[]")) {
      assertTrue(after.contains(json(field)), after);
    }
    call("DELETE", "/auth/roles/extra", "");
    call("DELETE", bob, "");
  }

  @Test
  void aChangeThatEndsOnesOwnRightsIsReportedAsDone() throws IOException {
    String eve = "/auth/users/" + addUser("eve", "'role':'admin'");
    signIn("eve");
    user.openPage("access");
    browser.press("Change eve");
    browser.choose("Role", "write");
    browser.press("Save");
    browser.awaitText("The rights of eve are saved.");
    browser.awaitNoText("Add a user");

    browser.press("Make an API key");
    browser.fill("Name", "own");
    browser.press("Make");
    browser.awaitText("rftkv_");
    String key = browser.text().replaceFirst("(?s).*(rftkv_[\\w-]+).*", "$1");
    browser.press("Done");
    browser.press("Sign out");
    browser.press("Use an API key instead");
    browser.fill("API key", key);
    browser.press("Sign in");
    String id = call("GET", "/auth/api-keys", "").replaceFirst("(?s).*\"id\":\"(\\w{8}).*", "$1");
    browser.awaitText(id);
    browser.press("Revoke…");
    browser.press("Revoke");
    browser.awaitText("Your session has ended");
    browser.awaitText("The API key " + id + " is revoked.");
    assertFalse(browser.text().contains("not done"), browser.text());
    call("DELETE", eve, "");
  }

  @Test
  void theConsoleAndKvcliReadEachOthersFiles() throws IOException, InterruptedException {
    byte[] binary = new byte[VALUE_BYTES_MAX];
    Arrays.fill(binary, (byte) 0xff);
    List<String> lines =
        List.of(
            line("app/" + MARKUP, "gr\u00fc\u00df\\n"),
            json("{'key':'app/binary','value_base64':'%s'}")
                .formatted(Base64.getEncoder().encodeToString(binary)),
            line("app/empty", ""),
            json("{'key':'app/expires','value':'x','ttl':7190000}"),
            line("app/zeros", "\\u0000".repeat(VALUE_BYTES_MAX)),
            json("{'key_base64':'YXBwL/8=','value':'the key is not UTF-8'}"));
    user.put("app/empty", "not yet");
    user.put("apple", "in no folder");
    signIn("admin");
    choose("app/", "\ufeff" + String.join("\r\n\r\n", lines) + "\r\n \r\n");
    browser.awaitText("Nothing is written yet.");
    assertShownInOrder(
        "app/empty", "will be overwritten", "not yet", MARKUP, "will be created", "app/zeros");
    assertReadable();
    assertEquals("not yet", user.value("app%2Fempty"));
    browser.press("Import 6 keys");
    browser.awaitText("Imported 6 keys: 5 created, 1 overwritten, 0 deleted.");

    browser.press("Show the keys");
    Path ofConsole = browser.download("Export", folder.resolve("app.jsonl"));
    browser.awaitText("Exported 6 keys as of revision");
    assertHasLines(lines, ofConsole);
    call("DELETE", "/keys?prefix=app/", "");
    kvcli("import", ofConsole.toString());
    Path ofKvcli = folder.resolve("kvcli.jsonl");
    kvcli("export", "--prefix", "app/", ofKvcli.toString());
    assertHasLines(lines, ofKvcli);
    browser.press("Import…");
    browser.upload("File", ofKvcli);
    browser.press("Import 1 key"); // its time to live starts again
    browser.awaitText("Imported 1 key: 0 created, 1 overwritten");
  }

  /** Compares the lines, and allows the time to live to have run for up to three minutes. */
  private static void assertHasLines(List<String> lines, Path file) throws IOException {
    List<String> found =
        Files.readAllLines(file).stream()
            .map(line -> line.replaceFirst(",\"mark\":\"\\w+\"", ""))
            .map(line -> line.replaceFirst("\"ttl\":7[01]\\d{5}}$", "\"ttl\":7190000}"))
            .toList();
    assertTrue(lines.equals(found), () -> file + " has other lines");
  }

  @Test
  void aTenantsFileIsCheckedAsAWholeBeforeTheFirstWrite() throws IOException {
    addUser("acme", "'role':'write','root':'tenants/acme/'");
    signIn("acme");
    Map<String, String> faults =
        Map.of(
            json("{'key':'in/b','val"),
            "line 3. The line is not valid JSON.",
            json("{'key':'in/b'}"),
            "line 3, key in/b. The line must have either value or value_base64.",
            json("{'key':'in/b','value_base64':'a b='}"),
            "The field value_base64 is not Base64.",
            json("{'key':'in/b','value':'','ttl':0}"),
            "The field ttl must be a positive",
            line("in/b", "\\ud800"),
            "The field value must be a string of Unicode text.",
            line("in/a", "again"),
            "key in/a. Line 1 has the same key.",
            json("{'key':'in/b','value':'','mark':'last'}"),
            "lacks the beginning of its export",
            line("in/" + "k".repeat(5_000), "x".repeat(VALUE_BYTES_MAX * 7 / 4)),
            "it has 5003 bytes",
            line("in/b", "x".repeat(2 * VALUE_BYTES_MAX)),
            "its value has 2097152 bytes");
    for (var fault : faults.entrySet()) {
      choose("in/", line("in/a", "sound") + "\n\n" + fault.getKey());
      browser.awaitText(fault.getValue());
    }
    assertEquals(404, user.call("GET", "/keys/tenants%2Facme%2Fin%2Fa", "").status());
    choose("in/", line("in/a", "sound"));
    browser.press("Import 1 key");
    browser.awaitText("Imported 1 key: 1 created");
    assertEquals("sound", user.value("tenants%2Facme%2Fin%2Fa"));
    user.openPage("keys?search=sound");
    browser.awaitText("in its name. The search looks at names only, not at values.");
    Path all = browser.download("Export", folder.resolve("all-keys.jsonl"));
    assertEquals(List.of(line("in/a", "sound")), Files.readAllLines(all));
  }

  @Test
  void aConfigurationFileGoesIntoTheFolderAfterAPreview() throws IOException {
    call("PUT", "/keys/shop%2Fdb%2Fport", "8080");
    call("PUT", "/keys/shop%2Fdb%2Ftls", "no");
    signIn("admin");
    user.openPage("import?prefix=shop/");
    browser.upload("File", Files.writeString(folder.resolve("bad.env"), "A=1\nno name\n"));
    browser.awaitText("The fault is in line 2. It is not NAME=value.");

    String yaml = "db:\n  port: 010\n  tls: no\nstädte: [Köln]\n";
    browser.upload("File", Files.writeString(folder.resolve("shop.yml"), yaml));
    browser.awaitText("will be overwritten");
    assertShownInOrder(
        "Unchanged", "shop/db/port", "8080", "010", "shop/städte/0", "will be created", "Köln");
    assertReadable();
    browser.press("Import 2 keys");
    browser.awaitText("Imported 2 keys: 1 created, 1 overwritten");
    assertEquals("010", user.value("shop%2Fdb%2Fport"));
  }

  @Test
  void anAdminDownloadsADebugArchive() throws IOException {
    signIn("admin");
    user.openPage("overview");
    Path file = browser.download("Download a debug archive", folder.resolve("raftkv-debug.zip"));
    assertReadable();
    try (ZipFile zip = new ZipFile(file.toFile())) {
      assertEquals(6, zip.size()); // the report, and five files of the node
    }
  }

  @Test
  void anImportThatStopsNamesTheKeyAndCanContinue() throws IOException {
    String scopes =
        "/auth/users/%s/scopes".formatted(addUser("bo", "'role':'write','scopes':['s/']"));
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      lines.add(line("s/a/" + i, ""));
    }
    signIn("bo");
    choose("", String.join("\n", lines) + "\n" + line("t/last", ""));
    browser.awaitText("you may not write it");
    assertShownInOrder("1 key cannot be written", "t/last");
    choose("", String.join("\n", lines) + "\n" + line("s/last", ""));
    browser.press("Show more keys");
    browser.awaitText("901 more");
    browser.holdPosts("/revert");
    browser.press("Import 1,001 keys");
    browser.awaitText("POST is held");
    call("PUT", scopes, "{'scopes':['s/a/']}");
    browser.releasePosts();
    browser.awaitText("The server has confirmed: 1,000 created, 0 overwritten");
    assertFalse(browser.text().contains("may have been written"));
    call("PUT", scopes, "{'scopes':['s/']}");
    browser.press("Continue from there");
    browser.awaitText("Imported 1,001 keys: 1,001 created, 0 overwritten");
  }

  @Test
  void aFolderIsExportedAndAnotherMadeEqualToIt() throws IOException {
    user.put("live/db/host", "db1.example.com");
    user.put("live/db/port", "5432");
    user.put("live/admins/0", "ann");
    call("POST", "/locks/live/migration", "{'ttl':'1h'}");
    user.put("staging/db/host", "localhost");
    user.put("staging/debug", "true");
    signIn("admin");
    user.openPage("keys?prefix=live/");
    Path yaml = browser.download("Export as YAML", folder.resolve("live.yaml"));
    browser.awaitText("leaves out 1 key with a lease");
    assertReadable();
    Path lines = browser.download("Export", folder.resolve("live.jsonl"));
    signIn("admin");
    user.openPage("import?prefix=staging/");
    browser.upload("File", lines);
    browser.awaitText("Import 3 keys");
    browser.choose("Other keys of this folder", "Delete them");
    browser.awaitText("will be deleted");
    assertShownInOrder(
        "staging/debug",
        "true",
        "staging/db/host",
        "localhost",
        "db1.example.com",
        "staging/admins/0",
        "ann");
    assertReadable();
    browser.screenshot("import-narrow");
    browser.resize(1280);
    browser.screenshot("import");
    browser.resize(390);

    user.put("staging/hotfix", "1");
    browser.press("Import 3 keys, delete 1");
    browser.awaitText("Somebody has written to these keys since the preview. Nothing was written.");
    assertEquals("localhost", user.value("staging/db/host"));
    browser.press("Check again");
    browser.press("Import 3 keys, delete 2");
    browser.awaitText("2 created, 1 overwritten, 2 deleted.");

    user.put("staging/admins/1", "bob");
    user.openPage("keys?prefix=staging/");
    browser.press("Import…");
    browser.upload("File", yaml);
    browser.press("Import 0 keys, delete 1");
    browser.awaitText("0 created, 0 overwritten, 1 deleted.");
    assertEquals(404, user.call("GET", "/keys/staging/admins/1", "").status());
    call("DELETE", "/keys?prefix=live/", "");
  }

  /** Chooses a file with this text for an import into the folder. */
  private static void choose(String prefix, String text) throws IOException {
    user.openPage("import?prefix=" + prefix);
    browser.upload("File", Files.writeString(Files.createTempFile(folder, "", ".jsonl"), text));
  }

  private static String line(String key, String value) {
    return json("{'key':'%s','value':'%s'}").formatted(key, value);
  }

  private static String json(String withApostrophes) {
    return withApostrophes.replace('\'', '"');
  }

  /** Sends an admin's request that must succeed, and returns the response. */
  private static String call(String method, String target, String body) throws IOException {
    ServerClient.Reply reply = user.call(method, target, json(body));
    assertEquals(2, reply.status() / 100, reply.text());
    return reply.text();
  }

  /** Adds a user with the admin's password, and returns its id. */
  private static String addUser(String name, String rights) throws IOException {
    String body =
        "{'username':'%s','password':'%s',%s}".formatted(name, ConsoleUser.PASSWORD, rights);
    return call("POST", "/auth/users", body).replaceFirst("(?s).*\"id\":\"([^\"]+)\".*", "$1");
  }

  private static void signIn(String name) {
    user.signIn(name, ConsoleUser.PASSWORD);
  }

  private static void kvcli(String... arguments) throws IOException, InterruptedException {
    Map<String, String> environment =
        Map.of(
            "RAFTKV_SERVER", server.awaitReady().toString(),
            "RAFTKV_TOKEN", user.session()[1].substring("Bearer ".length()));
    KvCliProcess.Ended ended = KvCliProcess.run(folder, environment, "", arguments);
    assertEquals(0, ended.code(), ended.err());
  }

  private static void assertShownInOrder(String... parts) {
    String text = browser.text();
    int at = 0;
    for (String part : parts) {
      at = text.indexOf(part, at);
      assertTrue(at >= 0, () -> part + " is not at its place in: " + text);
    }
  }

  private static void assertReadable() throws IOException {
    browser.assertFits();
    browser.assertAccessible();
  }
}
