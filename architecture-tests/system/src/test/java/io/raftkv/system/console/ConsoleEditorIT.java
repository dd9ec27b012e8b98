package io.raftkv.system.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.network.NetworkNamespaces;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.Keys;

/** Edits keys in the web console. Neither other clients' writes nor typed text may be lost. */
@ResourceLock(NetworkNamespaces.LOCK)
final class ConsoleEditorIT {
  @TempDir static Path folder;
  private static Browser browser;
  private static InProcessServer server;
  private static ServerClient client;
  private static ConsoleUser user;

  @BeforeAll
  static void start() throws IOException {
    browser = Browser.start();
    server =
        InProcessServer.start(
            folder,
            Stream.concat(Stream.of(ConsoleUser.FLAGS), Stream.of("--etcd.addr=127.0.0.1:0"))
                .toArray(String[]::new));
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

  @BeforeEach
  void beAdmin() {
    user.signIn("admin", ConsoleUser.PASSWORD);
  }

  @AfterEach
  void checkForErrorsInThePage() {
    browser.assertNoErrors();
  }

  @Test
  void anEditedKeyKeepsItsLeaseAndIsDeletedWithIt() throws IOException {
    String lease = "00000000000000ab";
    String body = "{\"ttl\":\"1h\",\"id\":\"" + lease + "\"}";
    assertEquals(201, user.call("POST", "/leases", body).status());
    assertEquals(201, user.call("PUT", "/keys/leased%2Fa?lease=ab", "first").status());
    user.openKey("leased/a");
    browser.awaitText("as long as its lease");
    browser.press("Edit");
    browser.fill("Value", "second");
    browser.press("Save");
    browser.awaitText("Saved, as revision");
    user.openPage("leases");
    browser.awaitText(lease);
    user.openKey("leased/a");
    browser.press(lease);
    browser.awaitText("1 key");
    browser.awaitText("leased/a");
    browser.assertAccessible();
    browser.press("Revoke…");
    browser.awaitText("all its keys are deleted, at once");
    browser.press("Revoke");
    browser.awaitText("Revoked. 1 key deleted.");
    assertEquals(404, user.call("GET", "/keys/leased%2Fa", "").status());
  }

  @Test
  void anEditDoesNotOverwriteAnotherClientsWriteUnasked() throws IOException {
    user.put("config", "{\"size\":1,\"big\":12345678901234567890}");
    user.openKey("config");
    browser.awaitText("\"big\": 12345678901234567890");
    browser.press("Edit");
    browser.fill("Value", "{\"size\":2}");
    user.put("config", "{\"size\":3}");
    browser.awaitText("Somebody has changed this key meanwhile.");
    browser.press("Save");
    browser.awaitText("Somebody has changed this key meanwhile, as revision");
    browser.screenshot("conflict");
    browser.press("Save"); // only the conflict's own button overwrites
    browser.press("Keep theirs");
    browser.awaitText("Drop your value?");
    browser.type(Keys.ESCAPE);
    browser.awaitNoText("Drop your value?");
    assertEquals("{\"size\":3}", user.value("config"));
    browser.assertAccessible();
    browser.press("Write mine over it");
    browser.awaitText("Last written");
    assertEquals("{\"size\":2}", user.value("config"));

    browser.awaitText("It was made as revision");
    browser.press("Version 1");
    browser.awaitText("What has changed since:");
    user.put("config", "{\"size\":4}");
    browser.awaitText("The key has changed since you opened this.");
    browser.press("Show its newest history");
    browser.press("Version 1");
    browser.awaitText("What has changed since:");
    browser.press("Bring this value back…");
    browser.press("Bring it back");
    browser.awaitText("Version 1 is back.");
    assertEquals("{\"size\":1,\"big\":12345678901234567890}", user.value("config"));

    browser.press("Time to live…");
    browser.fill("Time to live", "90m");
    browser.press("Set");
    browser.awaitText("1h 29m");
    browser.assertAccessible();
  }

  @Test
  void signingOutDeletesTheOldValuesOfAnUnfinishedRevert() throws IOException {
    user.put("left/a", "old");
    String time = ConsoleUser.moment().toString();
    user.put("left/a", "new");
    user.openPage("undo?prefix=left/");
    browser.press("Go back to an earlier time…");
    browser.fill("Since", time);
    browser.press("Compare");
    browser.awaitText("1 to reset");
    browser.holdPosts("/revert");
    browser.press("Revert…");
    browser.press("Write the old values");
    browser.awaitText("POST is held");
    browser.reload();
    browser.awaitText("is unfinished");

    browser.press("Sign out");
    browser.awaitText("Discard 1 unfinished revert?");
    browser.press("Discard and sign out");
    browser.awaitText("Sign in to RaftKV");
    user.signIn("admin", ConsoleUser.PASSWORD);
    browser.press("Sign out"); // which would ask again if the plan were still there
    browser.awaitText("Sign in to RaftKV");
    user.signIn("admin", ConsoleUser.PASSWORD);
  }

  @Test
  void aDeletedKeyHasAHistoryAndItsFolderIsReverted() throws IOException {
    user.put("undo/a", "old");
    user.put("undo/b", "old");
    String time = ConsoleUser.moment().toString();
    user.openKey("undo/a");
    browser.press("Delete…");
    browser.press("Delete");
    browser.awaitText("1 entry");
    user.put("undo/b", "new");
    user.put("undo/<b>", "new");
    user.openPage("key?key=undo/a");
    browser.awaitText("by admin");
    browser.assertAccessible();

    user.openPage("undo?prefix=undo/");
    browser.press("Go back to an earlier time…");
    browser.fill("Since", time);
    browser.choose("Keys that were created since", "Keep them");
    browser.press("Compare");
    browser.awaitText("1 to restore, 1 to reset, 0 to remove");
    browser.choose("Keys that were created since", "Revert them too");
    browser.press("Compare");
    browser.awaitText("1 to restore, 1 to reset, 1 to remove");
    browser.awaitText("undo/<b>");
    browser.assertAccessible();
    user.put("undo/b", "later");
    browser.holdPosts("/revert");
    browser.press("Revert…");
    browser.press("Write the old values");
    browser.awaitText("POST is held");
    browser.reload();
    browser.awaitText("is unfinished");
    browser.assertAccessible();
    browser.press("Continue…");
    browser.press("Write the old values");
    browser.awaitText("Reverted 2 keys, skipped 1");
    browser.awaitNoText("is unfinished");
    assertEquals("old", user.value("undo/a"));
    assertEquals("later", user.value("undo/b"));

    browser.advanceClock(Duration.ofDays(1)); // a duration goes by the store's time
    browser.press("Go back to an earlier time…");
    browser.fill("Since", "1ms");
    browser.press("Compare");
    browser.awaitText("0 to restore, 0 to reset, 0 to remove");
  }

  @Test
  void aDemotedClusterShowsItsKeysOnRequest(@TempDir Path own) throws IOException {
    try (InProcessServer demoted = InProcessServer.start(own, ConsoleUser.FLAGS);
        ServerClient other = new ServerClient(demoted.awaitReady())) {
      ConsoleUser admin = new ConsoleUser(browser, demoted.awaitReady(), other);
      admin.put("former-key", "v");
      assertEquals(200, admin.call("POST", "/admin/standby/demote", "").status());
      admin.signIn("admin", ConsoleUser.PASSWORD);
      admin.openPage("keys");
      browser.awaitText("Its keys may be old");
      browser.awaitNoText("former-key");
      browser.press("Show them anyway");
      browser.awaitText("former-key");
      admin.openKey("former-key");
      browser.awaitText("by admin");
      browser.awaitText("Its keys may be old");
      browser.assertAccessible();
    }
  }

  @Test
  void aDeletionOfAFolderIsFoundAndReverted() throws IOException {
    for (int batch = 0; batch < 6; batch++) {
      String puts =
          IntStream.range(100 * batch, 100 * batch + 100)
              .mapToObj(i -> "{\"op\":\"put\",\"key\":\"lost/<i>" + i + "\",\"value\":\"old\"}")
              .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
      assertEquals(200, user.call("POST", "/batch", puts).status());
    }
    assertEquals(200, user.call("DELETE", "/keys?prefix=lost/", "").status());
    user.put("lost/later", "new");
    user.openPage("overview");
    browser.awaitText("History since");

    user.openPage("undo?prefix=lost/");
    browser.awaitText("The history reaches back to");
    browser.awaitText("lost/later");
    browser.choose("Size of a change", "At least 100 keys");
    browser.awaitNoText("lost/later");
    browser.awaitText("600 deleted");
    browser.awaitText("lost/<i>0");
    browser.openRow("600 deleted");
    browser.awaitText("550 more");
    browser.assertAccessible();
    browser.press("Compare with before");
    browser.awaitText("600 to restore, 0 to reset, 1 to remove");
    browser.press("Revert…");
    browser.press("Write the old values");
    browser.awaitText("Reverted 601 keys, skipped 0");
    assertEquals("old", user.value("lost/%3Ci%3E0"));
    assertEquals(200, user.call("DELETE", "/keys?prefix=lost/", "").status()); // others list all
  }

  @Test
  void oneChangeIsUndoneAndLaterWritesStay() throws IOException {
    user.put("one/host", "db1");
    user.put("one/port", "80");
    String put = "{\"op\":\"put\",\"key\":\"one/%s\",\"value\":\"wrong\"}";
    String puts =
        Stream.concat(Stream.of("host", "port"), IntStream.range(0, 8).mapToObj(i -> "new" + i))
            .map(put::formatted)
            .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
    assertEquals(200, user.call("POST", "/batch", puts).status());
    user.put("one/port", "443");
    user.openPage("overview");
    browser.press("Changes");
    browser.fill("Folder", "one/");
    browser.type(Keys.TAB);
    browser.choose("Size of a change", "At least 10 keys");
    browser.awaitNoText("1 written");
    browser.press("Undo only this…");
    browser.awaitText("it has changed again since, so it stays");
    String text = browser.text();
    assertTrue(text.indexOf("will be deleted") < text.indexOf("so it stays"), text);
    assertTrue(text.contains("0 to restore, 1 to reset, 8 to remove, 1 to skip"), text);
    browser.screenshot("undo");
    browser.assertAccessible();
    browser.press("Undo…");
    browser.press("Write the old values");
    browser.awaitText("Reverted 9 keys, skipped 1");
    assertEquals(List.of("db1", "443"), List.of(user.value("one/host"), user.value("one/port")));
    assertEquals(200, user.call("DELETE", "/keys?prefix=one/", "").status()); // others list all
  }

  @Test
  void theMessageAfterAWriteOffersItsUndo() throws IOException {
    user.put("offer/host", "db1");
    user.openPage("keys?prefix=offer/");
    browser.awaitText("db1");
    browser.press("host");
    browser.awaitText("by admin");
    browser.press("Delete…");
    browser.press("Delete");
    browser.awaitText("Deleted.");
    browser.press("Undo");
    browser.awaitText("will be restored");
    browser.press("Undo…");
    browser.press("Write the old values");
    browser.awaitText("Reverted 1 key, skipped 0");
    assertEquals("db1", user.value("offer/host"));
    assertEquals(200, user.call("DELETE", "/keys?prefix=offer/", "").status());
  }

  @Test
  void aCancelledUndoStopsAndGoesOnAsTheSameChange() throws IOException {
    for (int batch = 0; batch < 3; batch++) {
      String puts =
          IntStream.range(400 * batch, 400 * batch + 400)
              .mapToObj(i -> "{\"op\":\"put\",\"key\":\"many/" + i + "\",\"value\":\"old\"}")
              .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
      assertEquals(200, user.call("POST", "/batch", puts).status());
    }
    user.openPage("keys?prefix=many/");
    browser.press("Delete folder…");
    browser.press("Delete");
    browser.awaitText("Deleted 1,200 keys.");
    browser.press("Undo");
    browser.press("Undo…");
    browser.holdPosts("/revert");
    browser.press("Write the old values");
    browser.awaitText("POST is held");
    browser.awaitText("0 of 1,200 keys");
    browser.press("Cancel");
    browser.awaitNoText("POST is held");
    browser.releasePosts();
    browser.awaitText("skipped 0, and stopped");
    assertFalse(
        user.call("GET", "/keys?prefix=many/&limit=1&count=true", "").text().contains("1200"));
    browser.press("Continue…");
    browser.press("Write the old values");
    browser.awaitNoText("is unfinished");
    browser.awaitText("1,200 written in");
    assertEquals(200, user.call("DELETE", "/keys?prefix=many/", "").status());
  }

  @Test
  void aRevertDoesWhatTheFormShows() throws IOException {
    user.put("kept/old", "1");
    String since =
        user.call("GET", "/keys?limit=1", "")
            .text()
            .replaceFirst("(?s).*\"revision\":(\\d+).*", "$1");
    user.put("kept/old", "2");
    user.put("kept/new", "3");
    user.openPage("undo?prefix=kept/");
    browser.press("Go back to an earlier time…");
    browser.fill("Since", since);
    browser.press("Compare");
    browser.awaitText("will be deleted");
    browser.choose("Keys that were created since", "Keep them");
    browser.awaitNoText("Revert…");
    browser.press("Compare");
    browser.press("Revert…");
    browser.press("Write the old values");
    browser.awaitText("Reverted 1 key, skipped 0");
    assertEquals(List.of("1", "3"), List.of(user.value("kept/old"), user.value("kept/new")));
    assertEquals(200, user.call("DELETE", "/keys?prefix=kept/", "").status());
  }

  @Test
  void aNewKeyOverwritesNoOtherAndGetsNothingOfIt() throws IOException {
    String puts =
        "{'operations':[{'op':'put','key':'pair/a','value':'1','ttl':'1h'},{'op':'put','key':'pair/b','value':'2'}]}";
    assertEquals(200, user.call("POST", "/batch", puts.replace('\'', '"')).status());
    user.openPage("new-key");
    browser.fill("Value", "mine");
    for (String taken : List.of("a", "b")) {
      browser.fill("Key", "pair/" + taken);
      browser.press("Save");
      browser.awaitText("There is such a key already");
    }
    browser.fill("Key", "pair/c");
    browser.press("Save");
    browser.awaitText("Last written");
    assertEquals(
        List.of("1", "2", "mine"),
        List.of(user.value("pair/a"), user.value("pair/b"), user.value("pair/c")));
    assertTrue(
        user.call("GET", "/keys?prefix=pair/c&values=true", "")
            .text()
            .contains("\"ttl_seconds\":null"));
    assertEquals(200, user.call("DELETE", "/keys?prefix=pair/", "").status());
  }

  @Test
  void aWriteWhoseResponseWasLostIsNoConflict() throws IOException {
    user.put("unsure", "1");
    user.openKey("unsure");
    browser.press("Edit");
    browser.fill("Value", "2");
    browser.loseNextResponse("PUT");
    browser.press("Save");
    browser.awaitText("The server does not answer.");
    browser.press("Save");
    browser.awaitText("Saved, as revision");
    assertTrue(user.call("GET", "/keys/unsure/version", "").text().contains("\"version\":2"));
  }

  @Test
  void theUndoOfARenameInItsNewFolderBringsTheOldNameBack() throws IOException {
    user.put("old/cert", "pem");
    assertEquals(
        2,
        user.call("POST", "/rename", "{\"key\":\"old/cert\",\"to\":\"new/cert\"}").status() / 100);
    user.openPage("undo?prefix=new/");
    browser.press("Undo only this…");
    browser.awaitText("So this undo takes all its keys.");
    browser.press("Undo…");
    browser.press("Write the old values");
    browser.awaitText("Reverted 2 keys, skipped 0");
    assertEquals("pem", user.value("old/cert"));
    assertEquals(200, user.call("DELETE", "/keys?prefix=old/", "").status());
  }

  @Test
  void aRevertTakesOnlyItsFolderAndLeavesItsLock() throws IOException {
    String since = ConsoleUser.moment().toString();
    user.put("r/in", "1");
    user.put("rx/out", "1");
    assertEquals(200, user.call("POST", "/locks/r/job", "{\"ttl\":\"1h\"}").status());
    user.openPage("undo?prefix=r");
    browser.press("Go back to an earlier time…");
    browser.fill("Since", "0 min");
    browser.press("Compare");
    browser.awaitText("to restore");
    browser.fill("Since", since);
    browser.press("Compare");
    browser.awaitText("it belongs to a lock");
    browser.awaitText("0 to restore, 0 to reset, 1 to remove, 0 to skip");
    assertEquals(200, user.call("DELETE", "/keys?prefix=r/", "").status());
    assertEquals(200, user.call("DELETE", "/keys?prefix=rx/", "").status());
  }

  @Test
  void aRepeatedHourNeedsItsOffset() {
    user.openPage("undo");
    browser.press("Go back to an earlier time…");
    browser.setTimeZone("Europe/Berlin");
    browser.fill("Since", "2025-10-26 2:30");
    browser.press("Compare");
    browser.awaitText("Give 2025-10-26T02:30+02:00 or 2025-10-26T02:30+01:00.");
    browser.setTimeZone("America/Havana");
    browser.fill("Since", "2025-11-02");
    browser.press("Compare");
    browser.awaitText("Give 2025-11-02T00:00-04:00 or 2025-11-02T00:00-05:00.");
    browser.setTimeZone("");
  }

  /** An edit preserves line ends, binary bytes, and the spelling of JSON names and numbers. */
  @Test
  void anEditPreservesTheBytesItDoesNotChange() throws IOException {
    user.put("lines", "one\r\ntwo\r\n");
    user.openKey("lines");
    browser.press("Edit");
    browser.fill("Value", "one\nthree\n");
    browser.press("Save");
    browser.awaitText("Last written");
    assertEquals("one\r\nthree\r\n", user.value("lines"));
    user.put("bytes", "a\0b");
    user.openKey("bytes");
    browser.awaitText("61 00 62");
    browser.press("Edit");
    browser.press("Text");
    browser.awaitText("These bytes are no plain text");
    browser.press("File"); // without choosing a file
    browser.press("Bytes");
    browser.fill("Value, two digits for each byte", "61 00 63");
    browser.press("Save");
    browser.awaitText("Last written");
    assertEquals("a\0c", user.value("bytes"));
    user.put("json", "{\"b\":[],\"2\":1e2,\"2\":3}");
    user.openKey("json");
    browser.awaitText("\"b\": []");
    browser.press("Edit");
    browser.press("Lay out JSON");
    browser.press("Save");
    browser.awaitText("Last written");
    assertEquals("{\n  \"b\": [],\n  \"2\": 1e2,\n  \"2\": 3\n}", user.value("json"));
  }

  /** An edit changes a key's time to live only if the user asks for it. */
  @Test
  void anEditPreservesTheTimeToLive() throws IOException {
    user.put("lease", "a");
    user.call("PUT", "/keys/lease/ttl?ttl=1h", "");
    user.openKey("lease");
    browser.awaitText("59m");
    browser.press("Edit");
    browser.fill("Value", "b");
    user.call("PUT", "/keys/lease/ttl?ttl=3h", "");
    browser.press("Save");
    browser.awaitText("Its time to live has changed, too: now it is 2h 59m.");
    browser.press("Write mine over it");
    browser.awaitText("Last written");
    assertEquals("b", user.value("lease"));
    assertTimeToLive("2h59m");

    browser.press("Edit");
    browser.fill("Value", "c");
    user.call("DELETE", "/keys/lease", "");
    browser.advanceClock(Duration.ofHours(4));
    browser.press("Save");
    browser.awaitText("The time that this key had to live is over.");
    browser.fill("For how long", "1h");
    browser.press("Save");
    browser.awaitText("This key is gone");
    browser.press("Make it again, with mine");
    browser.awaitText("Last written");
    assertEquals("c", user.value("lease"));
    assertTimeToLive("59m");
  }

  private static void assertTimeToLive(String time) throws IOException {
    String text = user.call("GET", "/keys/lease/ttl", "").text();
    assertTrue(text.contains("\"ttl\":\"" + time), text);
  }

  /** Typed text survives a visit to another page and the end of the session. */
  @Test
  void typedTextIsNotLost() throws IOException {
    user.put("draft", "first");
    user.openKey("draft");
    browser.press("Edit");
    browser.fill("Value", "second");
    browser.press("Watch");
    browser.awaitText("Leave without saving?");
    browser.assertAccessible();
    browser.press("Cancel");
    browser.awaitNoText("Leave without saving?");
    browser.awaitAddressEndsWith("key=draft");

    client.call("POST", "/auth/logout", "", user.session());
    browser.press("Save");
    browser.awaitText("Your session has ended");
    browser.assertAccessible();
    browser.type(Keys.ESCAPE); // does not close the sign-in dialog
    browser.fill("Username", "admin");
    browser.fill("Password", ConsoleUser.PASSWORD);
    browser.press("Sign in");
    browser.awaitText("Your session had ended, so this was not done.");
    browser.press("Save");
    browser.awaitText("Last written");
    assertEquals("second", user.value("draft"));

    browser.press("Edit");
    browser.fill("Value", "third");
    browser.press("Watch");
    browser.press("Leave");
    browser.awaitText("Nothing has changed since you came.");
    assertEquals("second", user.value("draft"));
  }

  /** Each character of a key here is one byte. The row of a list shows it as the second text. */
  @Test
  void everyKeyIsOpenedEditedAndDeleted() throws IOException {
    for (List<String> each :
        List.of(
            List.of("..", ".."),
            List.of("/odd//\377\n?#%+/ttl", "/odd//\\xFF0A?#%+/ttl"),
            List.of("\376".repeat(4_096), "\\xFE".repeat(4_096)))) {
      String path = encoded(each.getFirst());
      assertEquals(201, user.call("PUT", "/keys/" + path, "first").status());
      user.openPage("keys?flat=true");
      browser.press(each.getLast());
      browser.press("Edit");
      browser.fill("Value", "second");
      browser.press("Save");
      browser.awaitText("Last written");
      assertEquals("second", user.value(path));
      user.call("PUT", "/keys/" + path, "by the watch");
      browser.awaitText("by the watch");
      browser.press("Version 1");
      browser.awaitText("What has changed since:");
      browser.press("Delete…");
      browser.press("Delete");
      browser.awaitText("New key");
      assertEquals(404, user.call("GET", "/keys/" + path, "").status());
    }
  }

  @Test
  void fieldsKeepTheLineBreaksAndBytesOfAFolder() throws IOException {
    String time = ConsoleUser.moment().toString().replace('T', ' ').replace("Z", " UTC");
    user.openPage("new-key?prefix=raw%0A%FF/");
    browser.awaitText("Any text.");
    browser.type(Keys.END, "a");
    browser.fill("Value", "typed");
    browser.press("Save");
    browser.awaitText("Last written");
    assertEquals("typed", user.value(encoded("raw\n\377/a")));
    browser.press("raw0A\\xFF/");
    browser.press("Changes…");
    browser.press("Go back to an earlier time…");
    browser.fill("Since", time);
    browser.press("Compare");
    browser.press("Revert…");
    browser.press("Write the old values");
    browser.awaitText("Reverted 1 key, skipped 0");
    assertTrue(user.value(encoded("raw\n\377/a")).contains("key_not_found"));
  }

  @Test
  void aPermissionForBinaryKeysIsShownAndRevoked() throws IOException {
    String role = "{'name':'raw','permissions':[{'access':'read','from':'a','to_base64':'Yf8='}]}";
    assertEquals(201, user.call("POST", "/auth/roles", role.replace('\'', '"')).status());
    user.openPage("access");
    browser.awaitText("a\\xFF");
    browser.press("Edit raw");
    browser.press("Remove");
    browser.press("Save");
    browser.awaitNoText("a\\xFF");
    assertTrue(user.call("GET", "/auth/roles/raw", "").text().contains("\"permissions\":[]"));
  }

  private static String encoded(String key) {
    return Base64.getUrlEncoder().encodeToString(key.getBytes(StandardCharsets.ISO_8859_1))
        + "?key_encoding=base64url";
  }

  @Test
  void brokenJsonReplacesValidJsonOnlyAfterAWarning() throws IOException {
    user.put("settings", "{\"a\":1}");
    user.openKey("settings");
    browser.press("Edit");
    browser.fill("Value", "{\"a\":2,}");
    browser.press("Save");
    browser.awaitText("Replace valid JSON with broken JSON?");
    browser.assertAccessible();
    browser.type(Keys.ESCAPE);
    browser.awaitNoText("Replace valid JSON");
    assertEquals("{\"a\":1}", user.value("settings"));
    browser.press("Save");
    browser.press("Save anyway");
    browser.awaitText("Last written");
    assertEquals("{\"a\":2,}", user.value("settings"));

    browser.press("Edit");
    browser.fill("Value", "still no JSON");
    browser.press("Save");
    browser.awaitText("Last written");
    assertEquals("still no JSON", user.value("settings"));
  }

  @Test
  void aKeyIsCopiedAndRenamedUnlessThatLosesAWrite() throws IOException {
    user.put("original", "first");
    user.openKey("original");
    browser.press("Copy to…");
    browser.fill("New name", "twin");
    browser.assertAccessible();
    browser.press("Make the copy");
    browser.awaitNoText("original");
    browser.press("Rename…");
    browser.fill("New name", "original");
    browser.press("Rename");
    browser.awaitText("A key with the new name exists");
    assertEquals("first", user.value("twin"));
    String onDisk = "second".repeat(1_000);
    user.put("twin", onDisk);
    browser.fill("New name", "moved");
    browser.press("Rename");
    browser.awaitText("Somebody has changed it meanwhile.");
    browser.press("Cancel");
    browser.awaitText("secondsecond");
    browser.press("Rename…");
    browser.fill("New name", "moved");
    browser.press("Rename");
    browser.awaitAddressEndsWith("key=moved");
    assertEquals(onDisk, user.value("moved"));
    assertEquals("first", user.value("original"));
    assertEquals(404, user.call("GET", "/keys/twin", "").status());
  }

  @Test
  void aKeyThatFitsIntoNoUrlIsOpenedAndDeleted() throws IOException {
    String key = "long/" + "k".repeat(70_000);
    String put = "{\"op\":\"put\",\"key\":\"" + key + "\",\"value\":\"%s\"}";
    assertEquals(204, user.call("POST", "/import", put.formatted("first")).status());
    user.openKey(key);
    browser.awaitText("first");
    user.call("POST", "/import", put.formatted("by the watch"));
    browser.awaitText("by the watch");
    browser.press("Version 1");
    browser.awaitText("What has changed since:");
    browser.press("Delete…");
    browser.press("Delete");
    browser.awaitText("New key");
    assertTrue(user.call("GET", "/keys?prefix=long/", "").text().contains("\"keys\":[]"));
  }
}
