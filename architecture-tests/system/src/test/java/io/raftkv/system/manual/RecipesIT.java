package io.raftkv.system.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Programs;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.manual.RecipeShell.Running;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recipes of the manual from its text against one server. Needs bash and curl. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RecipesIT {
  private static final String KEY = "the-key-of-the-first-admin";
  private static final String KEYS = "localhost:8080/keys/";

  /** The pages that run here. */
  static final Set<String> RUN =
      Set.of(
          "http-api.md",
          "kvcli.md",
          "locks.md",
          "security.md",
          "service-registration.md",
          "transactions-and-watches.md");

  private final String etcdAddress = RecipeSite.freeAddress();
  private ServerProcess server;
  private String address;
  @TempDir private Path folder;

  @BeforeAll
  void startServer(@TempDir Path data) throws IOException {
    server =
        ServerProcess.start(
            data,
            "--etcd.addr=" + etcdAddress,
            "--auth.enabled",
            "--auth.jwt-secret=the secret of tokens in this test",
            "--auth.admin-key=" + KEY);
    address = server.awaitReady().getAuthority();
  }

  @AfterAll
  void stopServer() throws IOException {
    server.close();
  }

  /** Opens a page, with a store that has no keys. */
  private RecipeShell open(String page) throws IOException, InterruptedException {
    assertTrue(RUN.contains(page), page);
    RecipeShell shell = new RecipeShell(page, folder, address, KEY);
    shell.prepare("curl -f -X DELETE 'localhost:8080/keys?prefix=&all=true'");
    return shell;
  }

  private static String put(String key, String value) {
    return "curl -f -X PUT -d '%s' %s%s\n".formatted(value, KEYS, key.replace("/", "%2F"));
  }

  @Test
  @Order(1) // the page begins at revision 1
  void httpApi() throws Exception {
    try (RecipeShell page = open("http-api.md")) {
      String login =
          "TOKEN=$(curl -f localhost:8080/auth/login -d '{\"username\":\"admin\",\"password\":\"%s\"}'"
              + " | cut -d'\"' -f4)";
      page.replace("\"ann\"", "\"bob\""); // the page on security adds ann
      page.runUntil("/auth/login");
      page.prepare("unset RAFTKV_API_KEY; " + login.formatted("admin"));
      page.runUntil("/auth/users");
      page.prepare(login.formatted("a long one of your own"));
      page.runUntil("/auth/roles");
      page.prepare("ID=70d53b7f-bd3d-4646-9b2d-4ad43c142e64");
      page.runUntil("/cluster/nodes");
      page.prepare("RAFTKV_API_KEY=" + KEY);
      // The server measures its disk in the background, some time after its start.
      page.await("curl localhost:8080/cluster/nodes | grep disk_free_bytes");
      page.runNext(true);
      page.runNext(true);
      page.runRest();
    }
  }

  @Test
  void transactionsAndWatches() throws Exception {
    try (RecipeShell page = open("transactions-and-watches.md").without("grpcurl")) {
      page.runUntil("--data one");
      page.replace("Last-Event-ID: 2", "Last-Event-ID: " + revision(page));
      page.runUntil("cat take.json");
      long job = revision(page);
      page.runUntil("@done.json");
      page.prepare("sed -i 's/:5}/:" + job + "}/' done.json");
      page.start("send_initial_value").awaitShown();
      page.start("Last-Event-ID").awaitShown();
      page.runRest();
    }
  }

  private static long revision(RecipeShell page) throws IOException, InterruptedException {
    String list = page.prepare("curl -f localhost:8080/keys");
    return Long.parseLong(list.replaceAll("(?s).*\"revision\":(\\d+).*", "$1"));
  }

  @Test
  void kvcli() throws Exception {
    try (RecipeShell page = open("kvcli.md")) {
      foreignServer(page);
      page.prepare(put("app/a", "one") + put("app/b", "one"));
      page.runUntil("watch --prefix w/");
      // The recipe's output does not tell when its watch has begun.
      page.replace("--count 2", "--count 2 --start-revision " + (revision(page) + 1));
      page.prepare(put("w/1", "one") + put("w/2", "two"));
      page.runNext(false);
      Running jobs = page.start("watch --prefix jobs/");
      try (ServerClient client = new ServerClient(server.awaitReady())) {
        Await.until(
            RecipeShell.TIMEOUT,
            "the command gets a change",
            () ->
                client.put("jobs/1", "work", "X-API-Key", KEY).status() < 300
                    && jobs.process().out().contains("put jobs/1\nwork"));
      }
      jobs.kill();
      fileFollowsKey(page);
      page.runUntil("kvcli export");
      page.prepare(
          "curl -f -X DELETE 'localhost:8080/keys?prefix=&all=true'; echo {bad >bad.jsonl");
      page.prepare(put("app/a", "one") + put("app/b", "two"));
      page.runUntil("cat shop.yml");
      page.prepare(put("shop/db/port", "8080"));
      page.runUntil("kvcli import all.jsonl");
      page.prepare("printf '{\"key\":\"logo\",\"value\":\"%02000000d\"}' 0 >all.jsonl");
      page.runUntil("kvcli health");
      page.replace("127.0.0.1:18080", address);
      page.runUntil("cluster nodes");
      page.runNext(true);
      page.replace("--ops 2000", "--ops 100");
      page.runUntil("kvcli bench");
      page.runNext(true);
      page.runRest();
    }
  }

  private static void foreignServer(RecipeShell page) throws IOException, InterruptedException {
    try (ServerSocket web = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.ofPlatform().daemon().start(() -> respondAsNginx(web));
      page.replace("localhost:8000", "127.0.0.1:" + web.getLocalPort());
      page.runUntil("put app/b");
    }
  }

  private static void respondAsNginx(ServerSocket web) {
    String response = "HTTP/1.1 404 Not Found\r\nServer: nginx/1.27.3\r\nConnection: close\r\n\r\n";
    while (!web.isClosed()) {
      try (Socket client = web.accept()) {
        client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
        client.shutdownOutput();
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException closed) {
        // kvcli or the test has ended
      }
    }
  }

  private void fileFollowsKey(RecipeShell page) throws IOException, InterruptedException {
    page.replace("/etc/app.conf", "app.conf");
    page.prepare("printf '#!/bin/sh\\ncat app.conf >reloaded' >systemctl; chmod +x systemctl");
    page.prepare(put("config/app", "port: 8000"));
    Running watch = page.start("--to-file");
    watch.awaitShown();
    page.prepare("curl -f -X DELETE " + KEYS + "config%2Fapp");
    watch.await("does not exist");
    assertEquals("port: 8000", Files.readString(folder.resolve("reloaded")));
    assertEquals("port: 8000", Files.readString(folder.resolve("app.conf")));
    watch.kill();
  }

  @Test
  void locks() throws Exception {
    try (RecipeShell page = open("locks.md")) {
      page.runUntil("kvcli locks");
      page.runNext(true);
      Running leader = page.start("elect web --value");
      leader.awaitShown();
      Running observer = page.start("--observe");
      observer.await("n1:80");
      page.prepare(
          """
          curl -f localhost:8080/leases -d '{"ttl":"1m","id":"b2"}'
          curl localhost:8080/locks/web -d '{"lease":"b2","value":"n2:80","keep_place":true}'
          curl -f -X DELETE localhost:8080/leases/$(curl localhost:8080/locks/web | cut -d'"' -f10)
          """);
      observer.awaitShown();
      observer.kill();
      leader.await("with a new lease");
      leader.kill();
      page.runRest();
    }
  }

  @Test
  void serviceRegistration() throws Exception {
    try (RecipeShell page = open("service-registration.md")) {
      page.replace("15s", "3s");
      page.replace("sleep 5", "sleep 0.5");
      Running instance = page.start("while sleep 1");
      try (ServerClient client = new ServerClient(server.awaitReady())) {
        String target = "/keys/services%2Fmail%2Fmail-1";
        Await.until(
            RecipeShell.TIMEOUT,
            "the instance registers",
            () -> client.call("GET", target, "", "X-API-Key", KEY).status() == 200);
      }
      Running watch = page.start("/watch");
      watch.await("10.0.0.7");
      instance.kill();
      watch.awaitShown();
      page.runRest();
    }
  }

  @Test
  void security() throws Exception {
    Programs.require("etcdctl", "etcd-client");
    try (RecipeShell page = open("security.md").without(LongRecipesIT.CERTIFICATES)) {
      page.prepare(
          """
          curl -f localhost:8080/auth/users -d '{"username":"boss","password":"a long password","role":"admin"}'
          unset RAFTKV_API_KEY
          """);
      String typed = " --password-stdin <<<'a long password'";
      page.replace("login admin", "login boss" + typed);
      page.replace("Logged in as admin", "Logged in as boss");
      page.replace("add ann", "add ann" + typed);
      page.replace("add acme", "add acme" + typed);
      page.replace("acme:PASSWORD", "'acme:a long password' --endpoints " + etcdAddress);
      page.replace("apikey list", "apikey list | tee keys");
      page.replace("revoke ID", "revoke $(grep ' ci$' keys | head -1 | cut -d' ' -f1)");
      page.runRest();
      assertEquals(
          "hello", page.prepare("RAFTKV_API_KEY=%s curl %stenants/acme/motd".formatted(KEY, KEYS)));
    }
  }
}
