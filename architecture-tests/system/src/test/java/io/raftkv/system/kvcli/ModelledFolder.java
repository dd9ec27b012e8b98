package io.raftkv.system.kvcli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A folder with what each command has done to it. The model learns that from the keys before and
 * after the command, and never from the history. One author at a time uses it.
 *
 * <p>The state of a key is its value, followed by {@link #LEASE} or {@link #TTL} if it has one.
 */
final class ModelledFolder {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int LARGE_KEYS = 1_001;

  private static final String LEASE = " with a lease";
  private static final String TTL = " for an hour";

  private final String name;
  private final ModelledLock lock;
  private final Path directory;
  private final ServerClient server;
  private final Random random;
  private final Map<String, LongAdder> reached;
  private final List<Done> done = new ArrayList<>();
  private Map<String, String> keys = Map.of();
  private Author author = new Author("", "");
  private int commands;

  record Author(String name, String token) {}

  /** A key's value before and after a command; empty if the key was absent. */
  private record Effect(String before, String after) {}

  /** A change, with the keys before it and a time at which they were so. */
  private record Done(
      String id,
      Map<String, Effect> effects,
      boolean isUndo,
      Map<String, String> before,
      String time) {}

  private record Ran(int code, String output, boolean wasKilled) {
    boolean hasNoRoom() {
      return output.contains("there is no room");
    }

    /** Returns the keys of the lines that begin with one of these words. */
    List<String> keys(String words) {
      return output
          .lines()
          .filter(line -> line.matches("(" + words + ") .*"))
          .map(line -> line.split("[ :]+", -1)[1])
          .sorted()
          .toList();
    }
  }

  ModelledFolder(
      String name, Path directory, ServerClient server, long seed, Map<String, LongAdder> reached)
      throws IOException {
    this.name = name;
    this.lock = new ModelledLock(name + "x/lock", this::call);
    this.directory = Files.createDirectories(directory);
    this.server = server;
    this.random = new Random(seed);
    this.reached = reached;
  }

  /** Runs a random command, and checks its effect and its row in the list of changes. */
  void step(Author next) throws IOException, InterruptedException {
    author = next;
    String message = name + "command " + ++commands + " ü";

    int kind = keys.isEmpty() ? 0 : random.nextInt(16);
    switch (kind) {
      case 0, 1 -> importFile(message, kind == 1);
      case 2 -> rename(message);
      case 3 ->
          assertEquals(
              0,
              run(
                      false,
                      "delete",
                      "--prefix",
                      name + (random.nextBoolean() ? "x/" : ""),
                      "-m",
                      message)
                  .code);
      case 4 -> transact(message);
      case 5, 6 -> lock.turn();
      case 7, 8 -> putShortLived(kind == 7);
      case 9, 10 -> revert(message);
      default -> undo(message);
    }
    note(kind >= 5 && kind <= 8 ? "" : message, kind > 10);
    lock.overwrite();
    lock.check();
  }

  private void putShortLived(boolean hasLease) throws IOException {
    String life =
        hasLease
            ? "lease=" + call("POST", "/leases", "{'ttl':'1h'}").path("id").asText()
            : "ttl=1h";
    // Imports have the first of these keys, but not the second.
    var _ =
        call(
            "PUT",
            "/keys/" + name + (random.nextInt(3) == 0 ? "x/a6?" : "x/worker?") + life,
            "w" + commands);
  }

  private static boolean hasLease(@Nullable String state) {
    return state != null && state.endsWith(LEASE);
  }

  /**
   * Runs a command as a dry run, and then in earnest. Unless that is killed, it must do what the
   * dry run has shown.
   */
  private Ran previewAndRun(String... arguments) throws IOException, InterruptedException {
    Ran preview =
        run(
            false,
            Stream.concat(Stream.of(arguments), Stream.of("--dry-run")).toArray(String[]::new));
    assertEquals(keys, read(), "a dry run writes nothing");
    Ran ran = run(true, arguments);
    if (ran.wasKilled && !arguments[0].equals("import")) {
      Ran rest =
          arguments[0].equals("undo")
              ? run(false, "undo", name, "--continue", "--yes")
              : run(false, arguments);
      assertEquals(0, rest.code, rest.output);
    } else if (ran.wasKilled) {
      return ran;
    }
    assertEquals(
        preview.code == 0 ? preview.keys("create|change|delete|restore|reset|remove") : List.of(),
        List.copyOf(effectsUpTo(read()).keySet()),
        ran.output);
    assertEquals(preview.keys("skip"), ran.keys("skip"));
    assertEquals(preview.hasNoRoom(), ran.hasNoRoom(), ran.output);
    assertEquals(
        preview.code == 0 && ran.keys("skip").isEmpty(),
        ran.code == 0 || (ran.wasKilled && ran.keys("skip").isEmpty()),
        ran.output);
    count("plan without room", ran.hasNoRoom());
    return ran;
  }

  private void importFile(String message, boolean deletes)
      throws IOException, InterruptedException {
    Map<String, String> wanted = new TreeMap<>();
    int count = random.nextBoolean() ? LARGE_KEYS + commands % 3 * 200 : 2 + random.nextInt(6);
    for (int i = 0; i < count; i++) {
      wanted.put(
          name + "x/" + (i % 2 == 0 ? "a" : "z") + i,
          random.nextInt(8) == 0 ? "same" : "v" + commands);
    }
    Path file =
        Files.write(
            directory.resolve("keys.properties"),
            wanted.entrySet().stream()
                .map(each -> each.toString().substring(name.length()))
                .toList());
    Ran ran =
        previewAndRun(
            "import", "--prefix", name, "--delete=" + deletes, "-m", message, file.toString());
    if (wanted.keySet().stream().anyMatch(key -> hasLease(keys.get(key)))) {
      assertTrue(ran.output.contains("it belongs to a lease"), ran.output);
      count("import that a lease refuses", true);
    } else if (!ran.wasKilled && !ran.hasNoRoom()) {
      assertEquals(0, ran.code, ran.output);
      keys.forEach(
          (key, state) -> {
            if (!deletes || hasLease(state)) {
              wanted.putIfAbsent(key, state);
            }
          });
      assertEquals(wanted, read(), message);
    }
  }

  private void revert(String message) throws IOException, InterruptedException {
    Done first = done.get(Math.max(0, done.size() - 1 - random.nextInt(4)));
    Map<String, String> expected = new TreeMap<>(keys);
    effectsUpTo(first.before)
        .forEach(
            (key, effect) -> {
              if (hasLease(effect.before) || hasLease(effect.after)) {
                count(key.contains("/lock/") ? "revert past a lock" : "revert past a lease", true);
              } else {
                expected.put(key, effect.after);
              }
            });
    expected.values().removeIf(String::isEmpty);
    Ran ran = previewAndRun("revert", name, "--to", first.time, "--yes", "-m", message);
    assertEquals(ran.hasNoRoom() ? keys : expected, read(), message);
  }

  private void rename(String message) throws IOException, InterruptedException {
    boolean isBack = keys.keySet().stream().anyMatch(key -> key.startsWith(name + "y/"));
    Ran ran =
        run(
            true,
            "rename",
            "--with-leases=" + random.nextBoolean(),
            "--prefix",
            name + (isBack ? "y" : "x"),
            name + (isBack ? "x" : "y"),
            "-m",
            message);
    Function<Map<String, String>, Set<String>> content =
        all ->
            all.entrySet().stream()
                .map(each -> each.toString().substring(name.length() + 2))
                .collect(Collectors.toSet());
    assertEquals(content.apply(keys), content.apply(read()), "a rename loses nothing: " + ran);
  }

  private void transact(String message) throws IOException, InterruptedException {
    String text =
        """
        {"then":[{"op":"put","key":"%1$sx/a0","value":"t%2$s"},{"op":"put","key":"%1$sx/z1","value":"t%2$s"}]}"""
            .formatted(name, commands);
    Path file = Files.writeString(directory.resolve("txn.json"), text);
    Ran ran = run(false, "txn", "--file", file.toString(), "-m", message);
    assertEquals(0, ran.code, ran.output);
  }

  private void undo(String message) throws IOException, InterruptedException {
    int last = Math.max(0, done.size() - 1 - Math.max(0, random.nextInt(4) - 1));
    List<Done> chosen = done.subList(Math.max(0, last - random.nextInt(5) / 2), last + 1);
    Map<String, Effect> net = new TreeMap<>();
    for (Done each : chosen) {
      each.effects.forEach(
          (key, effect) ->
              net.merge(key, effect, (first, then) -> new Effect(first.before, then.after)));
    }
    Map<String, String> expected = new TreeMap<>(keys);
    List<String> left = new ArrayList<>();
    net.forEach(
        (key, effect) -> {
          String now = keys.getOrDefault(key, "");
          if (now.equals(effect.after) && !hasLease(now) && !hasLease(effect.before)) {
            expected.put(key, effect.before);
          } else if (!now.equals(effect.before)) {
            left.add(key);
          }
        });
    expected.values().removeIf(String::isEmpty);

    String ids = chosen.stream().map(Done::id).collect(Collectors.joining(","));
    Ran ran = previewAndRun("undo", name, "--change", ids, "--yes", "-m", message);
    if (ran.hasNoRoom()) {
      return;
    }
    // A created key stays if it may be the new name of a key that stays away.
    for (String line : ran.output.lines().filter(each -> each.contains("the new name")).toList()) {
      String key = line.split("[ :]+", -1)[1];
      Effect lost = new Effect(keys.getOrDefault(key, ""), "");
      assertTrue(left.stream().map(net::get).anyMatch(lost::equals), ran.output);
      expected.put(key, keys.get(key));
      left.add(key);
    }
    assertEquals(expected, read(), message + " undoes " + ids);
    assertEquals(left.stream().sorted().toList(), ran.keys("skip"), ran.output);
    count(left.isEmpty() ? "exact undo" : "undo that names conflicts", !expected.equals(keys));
    count("undo of several", chosen.size() > 1);
    count("undo of an undo", chosen.getLast().isUndo);
  }

  private Map<String, Effect> effectsUpTo(Map<String, String> later) {
    Map<String, Effect> effects = new TreeMap<>();
    Stream.concat(keys.keySet().stream(), later.keySet().stream())
        .forEach(
            key ->
                effects.put(
                    key, new Effect(keys.getOrDefault(key, ""), later.getOrDefault(key, ""))));
    effects.values().removeIf(effect -> effect.before.equals(effect.after));
    return effects;
  }

  /** Notes what the command has done. The list must have exactly one row for that. */
  private void note(String message, boolean isUndo) throws IOException {
    Map<String, String> before = keys;
    Map<String, String> now = read();
    Map<String, Effect> effects = effectsUpTo(now);
    keys = now;
    JsonNode rows = get("/changes?by=change&limit=0&prefix=" + name).path("changes");
    assertEquals(done.size() + (effects.isEmpty() ? 0 : 1), rows.size(), message + ": " + rows);
    if (!effects.isEmpty()) {
      JsonNode row = rows.get(0);
      assertTrue(row.path("message").asText().endsWith(message), message + ": " + row);
      assertEquals(author.name, row.path("author").asText(), message);
      assertEquals(
          effects.size(), row.path("written").asInt() + row.path("deleted").asInt(), message);
      done.add(
          new Done(row.path("id").asText(), effects, isUndo, before, row.path("before").asText()));
      count("change in steps", row.path("steps").asInt() > 1);
    }
  }

  private void count(String event, boolean hasHappened) {
    if (hasHappened) {
      reached.computeIfAbsent(event, _ -> new LongAdder()).increment();
    }
  }

  private Ran run(boolean mayFail, String... arguments) throws IOException, InterruptedException {
    int fault = mayFail ? random.nextInt(3) : 0;
    try (KillingProxy proxy =
        new KillingProxy(server, fault == 1 ? 1 : Integer.MAX_VALUE, fault == 2)) {
      List<String> command = Distribution.kvcli();
      command.addAll(
          List.of("--server", proxy.address(), "--token", author.token, "--timeout", "60s"));
      command.addAll(List.of(arguments));
      Path output = directory.resolve("output");
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
      builder.environment().put("XDG_STATE_HOME", directory.toString());
      Process process = builder.start();
      proxy.watch(process);
      int code = process.waitFor();
      count("killed " + arguments[0], proxy.hasKilled());
      count("lost response", proxy.hasLostResponse());
      return new Ran(code, Files.readString(output), proxy.hasKilled());
    }
  }

  private Map<String, String> read() throws IOException {
    Map<String, String> all = new TreeMap<>();
    String cursor = "";
    do {
      JsonNode page =
          get("/keys?limit=0&values=true&value_encoding=text&prefix=" + name + "&cursor=" + cursor);
      page.path("entries")
          .forEach(
              entry ->
                  all.put(
                      entry.path("key").asText(),
                      entry.path("value").asText()
                          + (entry.hasNonNull("lease")
                              ? LEASE
                              : entry.hasNonNull("ttl_seconds") ? TTL : "")));
      cursor = page.path("next_cursor").asText();
    } while (!cursor.isEmpty());
    return all;
  }

  private JsonNode call(String method, String target, String body) throws IOException {
    return JSON.readTree(
        server
            .call(
                method, target, body.replace('\'', '"'), "Authorization", "Bearer " + author.token)
            .text());
  }

  private JsonNode get(String target) throws IOException {
    ServerClient.Reply reply =
        server.call("GET", target, "", "Authorization", "Bearer " + author.token);
    assertEquals(200, reply.status(), reply.text());
    return JSON.readTree(reply.text());
  }
}
