package io.raftkv.system.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.network.NetworkNamespaces;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.Keys;

/** Uses the web console in a browser, on a follower of a cluster that requires credentials. */
@ResourceLock(NetworkNamespaces.LOCK)
final class ConsoleIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");
  private static final List<InProcessServer> NODES = new ArrayList<>();

  @TempDir static Path folder;
  private static URI served;
  private static ServerClient follower;
  private static Browser browser;
  private static ConsoleUser user;

  @BeforeAll
  static void start() throws IOException {
    browser = Browser.start();
    served = startCluster();
    follower = new ServerClient(served);
    user = new ConsoleUser(browser, served, follower);
  }

  /** Starts all nodes, and returns the address of a follower. */
  private static URI startCluster() {
    List<String> members =
        NAMES.stream().map(name -> name + "=127.0.0.1:" + LoopbackPort.next()).toList();
    for (String member : members) {
      String[] nameAndAddress = member.split("=", 2);
      List<String> flags = new ArrayList<>(List.of(ConsoleUser.FLAGS));
      flags.add("--raft.enabled");
      flags.add("--raft.node-id=" + nameAndAddress[0]);
      flags.add("--raft.raft-addr=" + nameAndAddress[1]);
      flags.add("--raft.initial-cluster=" + String.join(",", members));
      NODES.add(
          InProcessServer.start(folder.resolve(nameAndAddress[0]), flags.toArray(String[]::new)));
    }
    NODES.forEach(InProcessServer::awaitReady);
    return NODES.stream().filter(node -> !node.leads()).findFirst().orElseThrow().awaitReady();
  }

  @AfterAll
  static void stop() throws IOException {
    if (browser != null) {
      browser.close();
    }
    if (follower != null) {
      follower.close();
    }
    NODES.forEach(InProcessServer::close);
  }

  @BeforeEach
  void beAdmin() {
    user.signIn("admin", ConsoleUser.PASSWORD);
  }

  @AfterEach
  void checkForErrorsInThePage() {
    browser.assertNoErrors();
  }

  @Test
  void aFollowerShowsTheWholeCluster() throws IOException {
    browser.awaitText("leads, and all 3 nodes serve.");
    browser.awaitText("this node");
    String commit = Pattern.quote("commit " + NodeVersion.commit());
    Await.until(
        Duration.ofMinutes(1),
        "each node has its commit",
        () -> browser.text().split(commit, -1).length == NAMES.size() + 1);
    browser.awaitText("Heap in use");
    browser.assertAccessible();
    browser.press("Take a snapshot");
    browser.awaitText("lies on this server's disk.");

    assertFalse(browser.text().contains("First group"));
    browser.stubResponses(FakeClusterResponses.withStoppedShard());

    browser.awaitText("1 shard has no leader. 1 replica is missing.");
    List.of("prefix <b>a/", "m1 (east)", "1 KiB of 2 KiB", "joining", "silent")
        .forEach(browser::awaitText);
    browser.assertAccessible();
  }

  @Test
  void aLossOfAllWritesIsRedAndAMissingNodeIsNot() {
    browser.awaitText("leads, and all 3 nodes serve.");
    browser.stubResponses(
        FakeClusterResponses.withProblem(
            "degraded",
            "writes go on, but not if one more node fails",
            "",
            "follower",
            "leader",
            "unreachable"));
    browser.awaitText("Writes go on, but not if one more node fails.");
    assertEquals("rgb(133, 80, 0)", browser.colour("Writes go on"));
    assertTrue(browser.hasButton("Make leader"));
    assertTrue(browser.hasButton("Remove…"));
    browser.stubResponses(
        FakeClusterResponses.withProblem(
            "failing", "start <b>m2</b>", "", "follower", "unreachable", "unreachable"));
    browser.awaitText("Start <b>m2</b>.");
    assertEquals("rgb(179, 38, 30)", browser.colour("Start "));
    assertFalse(browser.hasButton("Make leader"));
    assertFalse(browser.hasButton("Remove…"));

    String stopping = ",\"obstacle\":\"shutting_down\"";
    browser.stubResponses(
        FakeClusterResponses.withProblem(
            "degraded", "all are stopping", stopping, "follower", "leader", "follower"));
    browser.awaitText("All are stopping.");
    assertFalse(browser.hasButton("Make leader"));
  }

  @Test
  void theOverviewShowsVersionsUptimesAndTheQuota() {
    String more =
        """
        ,"commit":"0123abcd","uptime_seconds":90061,"size_bytes":1048576,"quota_bytes":9999999999,
        "limit_bytes":1073741824\
        """;
    browser.stubResponses(FakeClusterResponses.of("", more, "follower", "leader", "follower"));

    browser.awaitText("version 9.8.7, commit 0123abcd, up 1d 1h");
    browser.awaitText("1 MiB of 1 GiB");
    browser.stubResponses(
        FakeClusterResponses.of("", ",\"quota_bytes\":0", "follower", "leader", "follower"));
    browser.awaitNoText("Size of the store");
  }

  @Test
  void everyPageFitsIntoNarrowAndWideWindows() throws IOException {
    String name = "anna-maria.von-und-zu-hohenlohe-langenburg@accounts.example.com";
    String key = "services/billing/europe-west-1/" + "settings-of-the-payment-gateway-".repeat(4);
    String rights = "\"role\":\"admin\",\"scopes\":[]}";
    String account = "{\"username\":\"" + name + "\",\"password\":\"a long one of hers\",";
    assertEquals(201, user.call("POST", "/auth/users", account + rights).status());
    assertEquals(
        201, user.call("POST", "/auth/api-keys", "{\"name\":\"" + key + "\"," + rights).status());
    user.put(key, "x".repeat(3000));
    user.signIn(name, "a long one of hers");
    String domain = ".raftkv-headless.production.svc.cluster.local";
    browser.stubResponses(FakeClusterResponses.of(domain, "", "follower", "leader", "unreachable"));
    for (int width : List.of(390, 1280)) {
      browser.resize(width);
      assertFits("overview", "m3" + domain);
      assertFits("keys?flat=true", key);
      assertFits("key?key=" + key, "It was made as revision");
      assertFits("new-key?prefix=" + key, "Time to live");
      assertFits("leases", "A lease ends if nobody renews it");
      assertFits("access", name);
      browser.press("Add a user");
      browser.assertFits();
      browser.type(Keys.ESCAPE);
      assertFits("account", "Change your password");
      assertFits("watch?prefix=services/", "live");
      user.put(key + width, "x".repeat(3000));
      browser.awaitText(key + width);
      browser.assertFits();
    }
  }

  private static void assertFits(String page, String text) {
    user.openPage(page);
    browser.awaitText(text);
    browser.assertFits();
  }

  @Test
  void signingOutRevokesTheTokenAndAWrongPasswordIsReported() throws IOException {
    String[] session = user.session();
    assertEquals(200, follower.call("GET", "/auth/me", "", session).status());
    browser.press("Sign out");
    browser.awaitText("Sign in to RaftKV");
    assertEquals(401, follower.call("GET", "/auth/me", "", session).status());
    browser.assertAccessible();
    browser.fill("Username", "admin");
    browser.fill("Password", "guess");
    browser.press("Sign in");
    browser.awaitText("Username and password do not belong together.");
    browser.fill("Password", ConsoleUser.PASSWORD);
    browser.press("Sign in");
    browser.awaitText("Sign out");
  }

  /** Creates, edits and deletes a key with the keyboard alone. */
  @Test
  void aKeyCanBeManagedByKeyboard() throws IOException {
    user.openPage("keys");
    browser.awaitText("As one list");
    browser.tabTo("New key");
    browser.type(Keys.ENTER);
    browser.awaitText("What stands before a slash is shown as a folder.");
    browser.type("typed/greeting", Keys.TAB);
    browser.tabTo("Value");
    browser.type("hello", Keys.chord(Keys.CONTROL, Keys.ENTER));
    browser.awaitText("Last written");
    assertEquals("hello", user.value("typed%2Fgreeting"));
    browser.tabTo("Edit");
    browser.type(Keys.ENTER);
    browser.type(Keys.END, " world", Keys.chord(Keys.CONTROL, Keys.ENTER));
    browser.awaitText("Saved, as revision");
    assertEquals("hello world", user.value("typed%2Fgreeting"));
    browser.tabTo("Delete…");
    browser.type(Keys.ENTER);
    browser.awaitText("Delete this key?");
    browser.type(Keys.ESCAPE);
    browser.awaitNoText("Delete this key?");
    browser.type(Keys.ENTER); // the focus is on the same button again
    browser.awaitText("Delete this key?");
    browser.tabTo("Delete");
    browser.type(Keys.ENTER);
    browser.awaitText("There are no keys here that you may see.");
  }

  @Test
  void storedMarkupIsShownAsText() throws IOException {
    List<String> hostile =
        List.of(
            "<img src=x onerror=alert(1)>",
            "<script>alert(2)</script>",
            "\"'><svg onload=alert(3)>",
            "javascript:alert(4)",
            "a\0b\u202Egnp.exe",
            "\u0645\u0641\u062A\u0627\u062D & \uD83D\uDEF6?#%2F+ ");
    for (String text : hostile) {
      user.put("hostile/" + text, text);
    }
    user.openPage("keys?flat=true&prefix=hostile/");
    browser.awaitText("6 entries");
    browser.awaitText("<img src=x onerror=alert(1)>");
    browser.awaitText("a00b202Egnp.exe"); // invisible characters are shown by their codes
    browser.assertAccessible();
    for (String text : hostile) {
      user.openKey("hostile/" + text);
      browser.awaitText("It was made as revision");
      if (!text.contains("\0")) {
        browser.awaitText(text.strip());
      }
      browser.assertNoErrors();
    }
    browser.press("Delete…");
    browser.press("Delete");
    browser.awaitText("5 entries");
  }

  @Test
  void aSearchFindsTextInsideKeys() throws IOException {
    user.put("search/apple", "1");
    user.put("search/pineapple", "2");
    user.put("search/deep/Apple pie", "3");
    user.put("search/pear", "4");
    user.openPage("keys?prefix=search/");
    browser.awaitText("1 key");
    browser.type("/"); // moves the focus to the search field
    browser.type("apple");
    browser.awaitText("3 entries");
    browser.awaitText("search/deep/Apple pie");
    assertFalse(browser.text().contains("pear"));
  }

  /** The console reads only a large folder's first keys, and still shows their true number. */
  @Test
  void aLargeFolderIsOneRow() throws IOException {
    for (String half : List.of("a", "b")) {
      String operations =
          IntStream.range(0, 1000)
              .mapToObj(i -> "{\"op\":\"put\",\"key\":\"many/in/" + half + i + "\",\"value\":\"\"}")
              .collect(Collectors.joining(","));
      String body = "{\"operations\":[" + operations + "]}";
      assertEquals(200, user.call("POST", "/batch", body).status());
    }
    user.put("many/before/a", "x");
    user.put("many/last", "x");
    user.openPage("keys?prefix=many/");
    browser.awaitText("2,000 keys");
    browser.awaitText("last");
    browser.awaitText("3 entries");
    browser.press("As one list");
    browser.awaitText("in/a0");
    browser.press("in/a0");
    browser.awaitText("The value is empty.");
  }

  @Test
  void aFolderIsDeletedWithItsKeysAndNoOthers() throws IOException {
    user.put("unused/in/a", "1");
    user.put("unused/in/b", "2");
    user.put("unused/inside", "3");
    user.openPage("keys?prefix=unused/in/");
    browser.press("Delete folder…");
    browser.awaitText("Delete this folder with 2 keys?");
    browser.assertAccessible();
    browser.press("Delete");
    browser.awaitText("Deleted 2 keys.");
    browser.awaitText("1 entry");
    browser.awaitText("inside");
  }

  @Test
  void aWatchShowsChanges() throws IOException {
    user.openPage("watch?prefix=followed/");
    browser.awaitText("live");
    user.put("elsewhere", "x");
    user.put("followed/a", "first <b>value</b>");
    browser.awaitText("first <b>value</b>");
    assertFalse(browser.text().contains("elsewhere"));
    browser.press("Pause");
    user.put("followed/a", "second");
    browser.press("Go on (1 change)");
    browser.awaitText("second");
    browser.assertAccessible();
  }

  @Test
  void aWatchMissesNothingWithoutANote() throws IOException {
    user.openPage("watch?prefix=busy/");
    browser.awaitText("live");
    browser.setTabVisible(false);
    user.put("busy/first", "while cut off");
    browser.tick("expired");
    browser.setTabVisible(true);
    browser.awaitText("while cut off");
    browser.press("Pause");
    String puts =
        IntStream.range(0, 700)
            .mapToObj(i -> "{\"op\":\"put\",\"key\":\"busy/" + i + "\",\"value\":\"\"}")
            .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
    assertEquals(200, user.call("POST", "/batch", puts).status());
    browser.press("Go on (700 changes)");
    browser.awaitText("Earlier changes are not shown.");
    assertEquals(200, user.call("DELETE", "/keys?prefix=busy/", "").status());
  }

  @Test
  void anImportAndItsUndoOutlastChangesOfTheLeader() throws IOException {
    Path file =
        Files.write(
            folder.resolve("many.properties"),
            IntStream.range(0, 2_500).mapToObj(i -> i + "=v").toList());
    user.openPage("import?prefix=moving/");
    browser.upload("File", file);
    browser.holdPosts("/revert");
    browser.press("Import 2,500 keys");
    browser.awaitText("POST is held");
    browser.loseNextResponse("POST");
    browser.releasePosts();
    changeTheLeader();
    browser.awaitText("Imported 2,500 keys: 2,500 created, 0 overwritten");
    browser.press("Undo");
    browser.press("Undo…");
    browser.press("Write the old values");
    changeTheLeader();
    browser.awaitText("Reverted 2,500 keys, skipped 0");
    assertTrue(user.call("GET", "/keys?prefix=moving/", "").text().contains("\"keys\":[]"));
  }

  /** Hands the leadership to the node that neither leads nor serves the browser. */
  private static void changeTheLeader() throws IOException {
    InProcessServer next =
        NODES.stream()
            .filter(node -> !node.leads() && !node.awaitReady().equals(served))
            .findFirst()
            .orElseThrow();
    ServerClient.Reply reply =
        user.call(
            "POST",
            "/cluster/leadership/transfer",
            "{\"target_node_id\":\"" + NAMES.get(NODES.indexOf(next)) + "\"}");
    assertEquals(200, reply.status(), reply.text());
  }

  @Test
  void eachUserSeesOnlyWhatTheirRoleAllows() throws IOException {
    user.put("team-a/plan", "theirs");
    user.put("team-b/plan", "not theirs");
    user.openPage("access");
    browser.press("Add a user");
    browser.fill("Username", "ann");
    browser.fill("Password", "short");
    browser.press("Add");
    browser.awaitText("A password has at least 8 characters.");
    browser.fill("Password", "a long one of hers");
    browser.choose("Role", "read");
    browser.fill("Only keys that begin with", "team-a/");
    browser.press("Add");
    browser.awaitText("ann");
    browser.press("Make an API key");
    browser.fill("Name", "pipeline");
    browser.press("Make");
    browser.awaitText("This is the only time that it is shown.");
    browser.awaitText("rftkv_");
    browser.assertAccessible();
    browser.press("Done");
    browser.awaitText("pipeline");
    browser.press("Revoke…");
    browser.press("Revoke");
    browser.awaitNoText("pipeline");
    browser.assertAccessible();
    browser.press("Sign out");

    user.signIn("ann", "a long one of hers");
    browser.awaitText("all 3 nodes serve");
    assertFalse(browser.hasButton("Make leader"));
    assertFalse(browser.hasButton("Take a snapshot"));
    user.openPage("keys?flat=true");
    browser.awaitText("1 entry");
    assertFalse(browser.hasButton("New key"));
    user.openKey("team-a/plan");
    browser.awaitText("theirs");
    assertFalse(browser.hasButton("Edit"));
    user.openKey("team-b/plan");
    browser.awaitText("You may not see this key");
    user.openPage("access");
    browser.awaitText("API keys");
    assertFalse(browser.text().contains("Add a user"));
    user.openPage("account");
    browser.fill("Current password", "a long one of hers");
    browser.fill("New password", "another one of hers");
    browser.fill("New password, once more", "another one of hers");
    browser.press("Change password");
    browser.awaitText("Your password is changed.");
    browser.assertAccessible();
  }

  @Test
  void aServerWithoutCredentialsNeedsNoSignIn() throws IOException {
    String fewRevisions = "--storage.history-revisions=5";
    try (InProcessServer standalone =
        InProcessServer.start(folder.resolve("alone"), fewRevisions)) {
      browser.open(standalone.awaitReady() + "/");
      browser.awaitText("This server stands alone, and serves.");
      browser.awaitText("No sign-in needed");
      browser.awaitAddressEndsWith("/ui");
      browser.press("Access");
      browser.awaitText("This server asks nobody for credentials");
      browser.press("Keys");
      browser.awaitText("There are no keys here that you may see.");
      browser.assertAccessible();
      assertWatchReportsMissedChanges(standalone);
    }
  }

  private static void assertWatchReportsMissedChanges(InProcessServer standalone)
      throws IOException {
    browser.press("Watch");
    browser.awaitText("live");
    browser.setTabVisible(false);
    try (ServerClient client = new ServerClient(standalone.awaitReady())) {
      for (int i = 0; i < 20; i++) {
        assertEquals(201, client.put("k", "v" + i).status());
      }
    }
    browser.setTabVisible(true);
    browser.awaitText("v19");
    browser.awaitText("Some changes were missed");
    assertFalse(browser.text().contains("v14"));
  }
}
