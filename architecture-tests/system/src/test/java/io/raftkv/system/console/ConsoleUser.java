package io.raftkv.system.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.ServerClient;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An admin who uses the web console of a server that requires credentials. Another client, with its
 * own session, makes changes through the API at the same time.
 */
final class ConsoleUser {
  static final String PASSWORD = "harbour-lantern";

  /** The flags of a server that has this admin. */
  static final String[] FLAGS = {
    "--auth",
    "--auth-jwt-secret=0123456789abcdef0123456789abcdef",
    "--auth.admin-password=" + PASSWORD
  };

  private static final Pattern TOKEN = Pattern.compile("\"token\":\"([^\"]+)\"");
  private static final Pattern STORED = Pattern.compile("Bearer ([^\"]+)\"");

  private final Browser browser;
  private final URI server;
  private final ServerClient otherClient;
  private final String[] asAdmin;

  ConsoleUser(Browser browser, URI server, ServerClient otherClient) throws IOException {
    this.browser = browser;
    this.server = server;
    this.otherClient = otherClient;
    String body = "{\"username\":\"admin\",\"password\":\"" + PASSWORD + "\"}";
    asAdmin = bearer(find(TOKEN, otherClient.call("POST", "/auth/login", body).text()));
  }

  private static String find(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    assertTrue(matcher.find(), text);
    return matcher.group(1);
  }

  private static String[] bearer(String token) {
    return new String[] {"Authorization", "Bearer " + token};
  }

  /** Signs in without the stored data of earlier visits. */
  void signIn(String name, String password) {
    browser.openInNewSession(server + "/ui");
    browser.fill("Username", name);
    browser.fill("Password", password);
    browser.press("Sign in");
    browser.awaitText("Sign out");
  }

  /** Returns the page's credential, as a header for the API. */
  String[] session() {
    return bearer(find(STORED, browser.stored("raftkv.session")));
  }

  /** Returns a time that lies before all later writes, which count whole milliseconds. */
  static Instant moment() {
    Instant now = Instant.now();
    while (System.currentTimeMillis() == now.toEpochMilli()) {
      Thread.onSpinWait();
    }
    return now;
  }

  void openPage(String hash) {
    browser.open(server + "/ui#/" + hash);
  }

  void openKey(String key) {
    openPage("key?key=" + URLEncoder.encode(key, StandardCharsets.UTF_8));
  }

  /** Creates a key through the API. */
  void put(String key, String value) throws IOException {
    String path = URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    assertEquals(201, call("PUT", "/keys/" + path, value).status());
  }

  /** Returns a key's value through the API. The key is encoded as in a URL. */
  String value(String path) throws IOException {
    return call("GET", "/keys/" + path, "").text();
  }

  ServerClient.Reply call(String method, String target, String body) throws IOException {
    return otherClient.call(method, target, body, asAdmin);
  }
}
