package io.raftkv.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The processes of a {@link Service}, and a model of what they have been told. */
final class Instances implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final Path folder;
  private final Map<String, Running> running = new TreeMap<>();
  private final Map<String, List<long[]>> told = new ConcurrentHashMap<>();

  private record Running(Process process, Thread reader, BlockingQueue<String> answers) {}

  Instances(Path folder) {
    this.folder = folder;
  }

  Path directory(String name) {
    return folder.resolve(name);
  }

  Set<String> names() {
    return new TreeSet<>(running.keySet());
  }

  void start(String name, String directory, String list) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-Xmx200m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlog4j2.level=INFO",
                "-cp",
                System.getProperty("java.class.path"),
                Service.class.getName(),
                name,
                directory(directory).toString(),
                list)
            .redirectErrorStream(true)
            .start();
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    Thread reader =
        Thread.ofPlatform()
            .start(() -> process.inputReader().lines().forEach(line -> read(name, line, answers)));
    running.put(name, new Running(process, reader, answers));
  }

  private void read(String name, String line, BlockingQueue<String> answers) {
    if (line.startsWith("answer ")) {
      answers.add(line.substring("answer ".length()));
    } else if (line.matches("(elected|number|taken|fenced)( [0-9]+)+")) {
      String[] words = line.split(" ");
      told(words[0]).add(Stream.of(words).skip(1).mapToLong(Long::parseLong).toArray());
    } else {
      IO.println(name + ": " + line);
    }
  }

  private List<long[]> told(String kind) {
    return told.computeIfAbsent(kind, _ -> new CopyOnWriteArrayList<>());
  }

  private Running at(String name) {
    return Objects.requireNonNull(running.get(name));
  }

  String ask(String name, String command) {
    try {
      at(name).process().outputWriter().append(command).append('\n').flush();
      return Objects.requireNonNull(
          at(name).answers().poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
          name + " does not answer");
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(name + " cannot be asked", e);
    }
  }

  /** Waits until an instance gives such an answer. */
  void await(String name, String command, Predicate<String> isExpected) {
    long began = System.nanoTime();
    for (String answer = ask(name, command);
        !isExpected.test(answer);
        answer = ask(name, command)) {
      assertTrue(
          System.nanoTime() - began < TIMEOUT.toNanos(),
          name + " answers " + command + " with: " + answer);
      LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
    }
  }

  void signal(String name, String signal) throws IOException, InterruptedException {
    assertEquals(
        0,
        new ProcessBuilder("sh", "-c", "kill -" + signal + " " + at(name).process().pid())
            .start()
            .waitFor());
  }

  /** Ends an instance, if it runs: by a kill, or by closing its member. */
  void stop(String name, boolean kills) throws IOException, InterruptedException {
    Running one = running.remove(name);
    if (one != null) {
      if (kills) {
        one.process().toHandle().destroyForcibly(); // leaves its output to be read
      }
      one.process().getOutputStream().close();
      assertTrue(
          one.process().waitFor(TIMEOUT) && one.reader().join(TIMEOUT), name + " does not end");
    }
  }

  /** Waits until all serve, and each recipe has the state of the model. */
  void awaitCalm() {
    names().forEach(name -> await(name, "health", "ready"::equals));
    Set<String> taken =
        told("taken").stream().map(one -> Long.toString(one[0])).collect(Collectors.toSet());
    Predicate<String> hasAll = keys -> Set.of(keys.split(" ")).containsAll(taken);
    int fenced = told("fenced").size();
    for (String name : names()) {

      await(
          name,
          "taken",
          keys -> {
            assertTrue(
                keys.startsWith("failed") || hasAll.test(keys),
                name + " lacks an acknowledged write");
            return !keys.startsWith("failed");
          });
      await(name, "copy", hasAll);
      await(name, "instances", String.join("", names())::equals);
    }
    Members.await("a leader writes", () -> told("fenced").size() > fenced);
    Members.await(
        "one leads",
        () -> names().stream().filter(name -> ask(name, "leads").equals("true")).count() == 1);
    checkHistory();
  }

  /**
   * Two clusters that both serve would give the same numbers and tokens. All processes share a
   * clock.
   */
  private void checkHistory() {
    List<long[]> numbers = sorted("number");
    long latestBeginning = Long.MIN_VALUE;
    for (int i = 0; i < numbers.size(); i++) {
      long[] call = numbers.get(i);
      assertTrue(
          i == 0 || call[0] > numbers.get(i - 1)[0], "the number " + call[0] + " was given twice");
      assertTrue(
          call[2] >= latestBeginning,
          "the number " + call[0] + " came before a lower one was asked for");
      latestBeginning = Math.max(latestBeginning, call[1]);
    }
    List<Long> tokens = sorted("elected").stream().map(one -> one[0]).toList();
    assertEquals(tokens.stream().distinct().toList(), tokens);
    List<Long> writers = sorted("fenced").stream().map(one -> one[1]).toList();
    assertEquals(writers.stream().sorted().toList(), writers, "a deposed leader has written");
  }

  private List<long[]> sorted(String kind) {
    return told(kind).stream().sorted(Comparator.comparingLong(one -> one[0])).toList();
  }

  @Override
  public void close() {
    running.values().forEach(one -> one.process().toHandle().destroyForcibly());
    running.values().forEach(one -> one.process().onExit().join());
  }
}
