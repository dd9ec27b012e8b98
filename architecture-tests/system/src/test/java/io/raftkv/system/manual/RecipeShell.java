package io.raftkv.system.manual;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A shell that runs the recipes of one page of the manual in their order. Closing it fails if one
 * is left.
 */
final class RecipeShell implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Addresses and folders of the manual, which a test must replace with its own. */
  private static final Pattern FOREIGN =
      Pattern.compile(
          "localhost|\\.example|=:\\d|(127\\.0\\.0\\.1|db\\d):\\d{4}\\b|s3://(?!.*s3-endpoint)|\\b(sudo|ssh) |[ =:]/(etc|var|opt|usr)/");

  /** The outputs that come with an exit code other than 0. */
  private static final Pattern FAILURE =
      Pattern.compile("^(Error|ERROR|kvstore):|\n(damaged:|fail )");

  /** The start of each script. Variables last from one script to the next. */
  private static final String PROLOGUE =
      """
      exec 2>&1; cd "$FOLDER"; set -a; . ./variables
      curl() { command curl -q -sS --noproxy '*' $CURL_FLAGS ${RAFTKV_API_KEY:+-H "X-API-Key: $RAFTKV_API_KEY"} "$@"; }
      """;

  private final Deque<Recipe> left;
  private final Path folder;
  private final Map<String, String> replacements = new HashMap<>();
  private final List<ServerProcess> started = new ArrayList<>();

  RecipeShell(String page, Path folder, String server, String apiKey) throws IOException {
    this.left = new ArrayDeque<>(Recipe.toRun(page));
    this.folder = folder;
    Files.writeString(
        folder.resolve("variables"),
        "RAFTKV_SERVER=%s %s JAVA_HOME='%s' PATH='%s:%s':$PATH KVTOOL_OPTS='%s'"
            .formatted(
                server,
                apiKey.isEmpty() ? "" : "RAFTKV_API_KEY=" + apiKey, // kvcli refuses an empty one
                ServerProcess.javaHome(),
                folder,
                Distribution.FOLDER + "/bin",
                Distribution.toolFlags()));
    replace("localhost:8080", server);
  }

  /** Keeps the recipes in which this pattern occurs. Another test runs the others. */
  RecipeShell only(String pattern) {
    left.removeIf(recipe -> !Pattern.compile(pattern).matcher(recipe.command()).find());
    assertFalse(left.isEmpty(), "no recipe contains " + pattern);
    return this;
  }

  /** Drops the recipes in which this pattern occurs. Another test runs them. */
  RecipeShell without(String pattern) {
    left.removeIf(recipe -> Pattern.compile(pattern).matcher(recipe.command()).find());
    return this;
  }

  /** Replaces a text in all later recipes and their output. */
  void replace(String ofManual, String ofTest) {
    replacements.put(ofManual, ofTest);
  }

  private String replaced(String text) {
    String any =
        replacements.keySet().stream()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .map(Pattern::quote)
            .collect(joining("|"));
    return Pattern.compile("(?<!\\w)(" + any + ")(?!\\w)")
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(replacements.get(found.group())));
  }

  /** Starts commands of the test. Closing the shell ends them. */
  ServerProcess launch(String script) throws IOException {
    String own = replaced(script);
    assertFalse(FOREIGN.matcher(own).find(), "the test must replace an address or path in " + own);
    ServerProcess process =
        ServerProcess.run(List.of("bash", "-c", PROLOGUE + own), Map.of("FOLDER", folder + ""));
    started.add(process);
    return process;
  }

  private ServerProcess launchAndKeepVariables(String script) throws IOException {
    return launch("trap 'export -p >variables.new; mv variables.new variables' EXIT\n" + script);
  }

  /** Runs commands of the test, which must succeed, and returns their output. */
  String prepare(String script) throws IOException, InterruptedException {
    ServerProcess process = launchAndKeepVariables("set -e\n" + script);
    assertEquals(0, process.exitCode(), script + "\n" + process.out());
    return process.out();
  }

  /** Runs the recipes before the one that contains this text. */
  void runUntil(String text) throws IOException, InterruptedException {
    while (!left.isEmpty() && !left.getFirst().command().contains(text)) {
      runNext(false);
    }
    assertFalse(left.isEmpty(), "no further recipe contains " + text);
  }

  void runRest() throws IOException, InterruptedException {
    while (!left.isEmpty()) {
      runNext(false);
    }
  }

  /**
   * Runs the next recipe and checks its output and exit code. {@code cat FILE} writes a missing
   * file.
   */
  void runNext(boolean anyNumbers) throws IOException, InterruptedException {
    Recipe recipe = left.removeFirst();
    String shown = recipe.shown();
    if (shown == null) {
      var _ = prepare(recipe.command());
    } else if (recipe.command().matches("cat \\S+") && !Files.exists(fileOf(recipe))) {
      Files.writeString(fileOf(recipe), shown);
    } else {
      ServerProcess process = launchAndKeepVariables(recipe.command());
      int code = process.exitCode();
      String report = recipe.command() + "\nshows\n" + shown + "but printed\n" + process.out();
      Map<String, String> ids = Recipe.match(replaced(shown), process.out(), anyNumbers);
      assertNotNull(ids, report);
      replacements.putAll(ids);
      boolean fails = FAILURE.matcher(shown).find() && !recipe.command().endsWith("echo $?");
      assertEquals(fails, code != 0, "the exit code is " + code + ": " + report);
    }
  }

  /** Runs the recipes up to the block with this text, whose output must contain the pattern. */
  void run(String text, String pattern) throws IOException, InterruptedException {
    String output = prepare(take(text));
    assertTrue(Pattern.compile(pattern).matcher(output).find(), text + " printed\n" + output);
  }

  /** Runs the next recipe, of whose output the page shows an excerpt. Numbers may differ. */
  void runExcerpt(String linesNotCompared) throws IOException, InterruptedException {
    Recipe recipe = left.removeFirst();
    String lines =
        String.valueOf(recipe.shown())
            .lines()
            .filter(line -> !line.matches(linesNotCompared))
            .collect(joining(" ...\n", "...\n", " ..."));
    left.addFirst(new Recipe(recipe.command(), lines));
    runNext(true);
  }

  private Path fileOf(Recipe cat) {
    return folder.resolve(cat.command().substring("cat ".length()));
  }

  /** Runs the recipes before the one that contains this text, and returns that one's command. */
  String take(String text) throws IOException, InterruptedException {
    runUntil(text);
    return left.removeFirst().command();
  }

  /** Runs the recipes before the block that contains this text, and splits it into its commands. */
  void split(String text) throws IOException, InterruptedException {
    for (String command : List.of(take(text).split("(?<!\\\\)\n")).reversed()) {
      left.addFirst(new Recipe(command, null));
    }
  }

  /** Repeats commands of the test until they succeed. */
  void await(String script) throws IOException, InterruptedException {
    prepare(
        "until last=$({ %s; } 2>&1); do ((SECONDS < 60)) || { echo \"$last\"; exit 1; }; sleep 0.2; done"
            .formatted(script));
  }

  /** A recipe that runs until it is stopped. */
  record Running(ServerProcess process, String command, String shown) {
    /** Waits until the recipe has printed this text. */
    void await(String text) {
      Await.until(TIMEOUT, command + " prints " + text, () -> process.out().contains(text));
    }

    /** Waits until the output is that of the manual. */
    void awaitShown() {
      try {
        Await.value(TIMEOUT, shown, () -> Recipe.match(shown, process.out(), false));
      } catch (AssertionError late) {
        throw new AssertionError(command + " printed\n" + process.out(), late);
      }
    }

    /** Kills the recipe with all its processes. */
    void kill() {
      RecipeShell.kill(process);
    }
  }

  /** Runs the recipes before the one that contains this text, and starts that one. */
  Running start(String text) throws IOException, InterruptedException {
    runUntil(text);
    Recipe recipe = left.removeFirst();
    String shown = recipe.shown() == null ? "" : replaced(recipe.shown());
    return new Running(launch(recipe.command()), recipe.command(), shown);
  }

  private static void kill(ServerProcess process) {
    ProcessHandle.of(process.pid())
        .filter(shell -> shell.parent().equals(Optional.of(ProcessHandle.current())))
        .map(shell -> Stream.concat(Stream.of(shell), shell.descendants()).toList())
        .ifPresent(all -> all.forEach(ProcessHandle::destroyForcibly));
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess process : started) {
      kill(process);
      process.close();
    }
    assertNull(left.peekFirst(), "this recipe has no test");
  }
}
