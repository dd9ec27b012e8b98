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

/**
 * A folder that spans shards, with what each command has done to it. The model learns that from the
 * keys before and after the command, and never from the history. One author at a time uses it.
 */
final class ModelledFolder {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int LARGE_KEYS = 1_300;

  private final String name;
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

  private record Done(String id, Map<String, Effect> effects, boolean isUndo) {}

  private record Ran(int code, String output, boolean wasKilled) {}

  ModelledFolder(
      String name, Path directory, ServerClient server, long seed, Map<String, LongAdder> reached)
      throws IOException {
    this.name = name;
    this.directory = Files.createDirectories(directory);
    this.server = server;
    this.random = new Random(seed);
    this.reached = reached;
  }

  /** Runs a random command, and checks its effect and its row in the list of changes. */
  void step(Author next) throws IOException, InterruptedException {
    author = next;
    String message = name + "command " + ++commands + " ü";
    int kind = keys.isEmpty() ? 0 : random.nextInt(10);
    switch (kind) {
      case 0, 1 -> importFile(message, kind == 1);
      case 2 -> rename(message);
      case 3 ->
          assertEquals(
              0,
              run(
                      -1,
                      "delete",
                      "--prefix",
                      name + (random.nextBoolean() ? "x/" : ""),
                      "-m",
                      message)
                  .code);
      case 4 -> transact(message);
      default -> undo(message);
    }
    note(message, kind > 4);
  }

  private void importFile(String message, boolean deletes)
      throws IOException, InterruptedException {
    Map<String, String> wanted = new TreeMap<>();
    int count = random.nextBoolean() ? LARGE_KEYS : 2 + random.nextInt(6);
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
        run(
            killPoint(),
            "import",
            "--prefix",
            name,
            "--delete=" + deletes,
            "-m",
            message,
            file.toString());
    if (!ran.wasKilled) {
      assertEquals(0, ran.code, ran.output);
      if (!deletes) {
        keys.forEach(wanted::putIfAbsent);
      }
      assertEquals(wanted, read(), message);
    }
  }

  private void rename(String message) throws IOException, InterruptedException {
    boolean isBack = keys.keySet().stream().anyMatch(key -> key.startsWith(name + "y/"));
    Ran ran =
        run(
            killPoint(),
            "rename",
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
    assertEquals(0, run(-1, "txn", "--file", file.toString(), "-m", message).code);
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
          if (now.equals(effect.after)) {
            expected.put(key, effect.before);
          } else if (!now.equals(effect.before)) {
            left.add(key);
          }
        });
    expected.values().removeIf(String::isEmpty);

    String ids = chosen.stream().map(Done::id).collect(Collectors.joining(","));
    Ran ran = run(killPoint(), "undo", name, "--change", ids, "--yes", "-m", message);
    if (ran.wasKilled) {
      assertEquals(0, run(-1, "undo", name, "--continue", "--yes").code);
    } else {
      assertEquals(left.isEmpty() && !expected.equals(keys) ? 0 : 1, ran.code, ran.output);
    }
    assertEquals(expected, read(), message + " undoes " + ids);
    assertEquals(
        left,
        ran.output
            .lines()
            .filter(line -> line.startsWith("skip"))
            .map(line -> line.split("[ :]+", -1)[1])
            .sorted()
            .toList());
    count(left.isEmpty() ? "exact undo" : "undo that names conflicts", !expected.equals(keys));
    count("undo of several", chosen.size() > 1);
    count("undo of an undo", chosen.getLast().isUndo);
  }

  /** Notes what the command has done. The list must have exactly one row for that. */
  private void note(String message, boolean isUndo) throws IOException {
    Map<String, String> now = read();
    Map<String, Effect> effects = new TreeMap<>();
    Stream.concat(keys.keySet().stream(), now.keySet().stream())
        .forEach(
            key ->
                effects.put(
                    key, new Effect(keys.getOrDefault(key, ""), now.getOrDefault(key, ""))));
    effects.values().removeIf(effect -> effect.before.equals(effect.after));
    keys = now;
    JsonNode rows = get("/changes?by=change&limit=0&prefix=" + name).path("changes");
    assertEquals(done.size() + (effects.isEmpty() ? 0 : 1), rows.size(), message + ": " + rows);
    if (!effects.isEmpty()) {
      JsonNode row = rows.get(0);
      assertTrue(row.path("message").asText().endsWith(message), message + ": " + row);
      assertEquals(author.name, row.path("author").asText(), message);
      assertEquals(
          effects.size(), row.path("written").asInt() + row.path("deleted").asInt(), message);
      done.add(new Done(row.path("id").asText(), effects, isUndo));
      count("change in steps", row.path("steps").asInt() > 1);
    }
  }

  private void count(String event, boolean hasHappened) {
    if (hasHappened) {
      reached.computeIfAbsent(event, _ -> new LongAdder()).increment();
    }
  }

  /** Returns the number of writes after which a command is killed; negative for never. */
  private int killPoint() {
    return random.nextBoolean() ? 1 : -1;
  }

  private Ran run(int writes, String... arguments) throws IOException, InterruptedException {
    try (KillingProxy proxy = new KillingProxy(server, writes < 0 ? Integer.MAX_VALUE : writes)) {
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
          .forEach(entry -> all.put(entry.path("key").asText(), entry.path("value").asText()));
      cursor = page.path("next_cursor").asText();
    } while (!cursor.isEmpty());
    return all;
  }

  private JsonNode get(String target) throws IOException {
    ServerClient.Reply reply =
        server.call("GET", target, "", "Authorization", "Bearer " + author.token);
    assertEquals(200, reply.status(), reply.text());
    return JSON.readTree(reply.text());
  }
}
