import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The program behind {@code mvn -Prun}: builds the server if a source has changed, and runs it with
 * the given flags. The profile "run" of the root POM sets the system properties.
 *
 * <p>A second Maven does the build. It runs on this JDK, and so compiles in its own process. It
 * builds only the server's modules, and leaves out tests, linters and licence texts.
 */
@SuppressWarnings("DefaultPackage") // Java runs this file from its source, wherever it lies
final class Start {
  private static final Path ROOT = Path.of("").toAbsolutePath();
  private static final Path LOG = ROOT.resolve("target/build.log");

  /** The sources of the last build. Every other build of the distribution deletes this file. */
  private static final Path BUILT_FROM = ROOT.resolve("bootstrap/target/built-from");

  /** Fails the outer Maven. An exit code would do that, too, but with a stack trace. */
  private static final Path FAILED = ROOT.resolve("target/run-failed");

  private static final int KILLED = 137;

  /** The exit codes after an orderly end, SIGINT, SIGKILL and SIGTERM. */
  private static final Set<Integer> ENDED = Set.of(0, 130, KILLED, 143);

  private static final Pattern STEP =
      Pattern.compile("\\[INFO] Building (.*?) \\S+ +\\[\\d+/(\\d+)]");
  private static final int DOWNLOADS_PER_LINE = 100;

  private final long began = System.nanoTime();

  private Start() {}

  public static void main(String[] flags) throws IOException, InterruptedException {
    Files.createDirectories(LOG.getParent());
    Files.deleteIfExists(FAILED);
    endWithMaven();
    Start start = new Start();
    if (!start.buildIfChanged() || !ENDED.contains(start.serve(flags))) {
      Files.createFile(FAILED);
    }
  }

  /** Ends this process, and so the build or the server, once Maven has been killed. */
  private static void endWithMaven() {
    Optional<ProcessHandle> maven = ProcessHandle.current().parent();
    Runnable check =
        () -> {
          if (!ProcessHandle.current().parent().equals(maven)) {
            System.exit(0);
          }
        };
    var _ =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory())
            .scheduleWithFixedDelay(check, 0, 200, TimeUnit.MILLISECONDS);
  }

  private boolean buildIfChanged() throws IOException, InterruptedException {
    String sources = commit() + sources();
    if (Files.exists(BUILT_FROM) && Files.readString(BUILT_FROM).equals(sources)) {
      return true;
    }
    say("building the server; the log is " + ROOT.relativize(LOG));
    Files.deleteIfExists(BUILT_FROM);
    Process maven = launch(new ProcessBuilder(maven()).redirectErrorStream(true));
    List<String> errors = follow(maven);
    int code = maven.waitFor();
    if (code == 0) {
      Files.writeString(BUILT_FROM, sources);
      say("built");
    } else if (code == KILLED) {
      System.err.println("The build was killed, perhaps for lack of memory.");
    } else if (ENDED.contains(code)) {
      System.exit(code);
    } else {
      errors.forEach(System.err::println);
    }
    return code == 0;
  }

  private static List<String> maven() {
    List<String> command = new ArrayList<>();
    command.add(System.getProperty("maven.home") + "/bin/mvn");
    command.addAll(List.of("-B", "package", "-pl", "bootstrap", "-am", "-Dmaven.test.skip"));
    command.add("-Draftkv.licenses.skip");
    command.add("-Dmaven.repo.local=" + System.getProperty("maven.repository"));
    String settings = System.getProperty("maven.settings");
    if (Files.exists(Path.of(settings))) {
      command.addAll(List.of("-s", settings));
    }
    if (Boolean.getBoolean("maven.offline")) {
      command.add("-o");
    }
    return command;
  }

  /** Logs Maven's output, prints a line for each module, and returns the errors. */
  private List<String> follow(Process maven) throws IOException {
    List<String> errors = new ArrayList<>();
    int steps = 0;
    int downloads = 0;
    try (BufferedReader output = maven.inputReader(UTF_8);
        Writer log = Files.newBufferedWriter(LOG)) {
      for (String line; (line = output.readLine()) != null; ) {
        log.append(line).append('\n').flush();
        Matcher step = STEP.matcher(line);
        if (step.matches()) {
          say("%s/%s %s".formatted(++steps, step.group(2), step.group(1)));
        } else if (line.startsWith("[INFO] Downloaded") && ++downloads % DOWNLOADS_PER_LINE == 0) {
          say(downloads + " files downloaded");
        } else if (line.startsWith("[ERROR]")) {
          errors.add(line);
        }
      }
    }
    return errors;
  }

  private int serve(String[] flags) throws IOException, InterruptedException {
    String version = System.getProperty("raftkv.version");
    List<String> command = new ArrayList<>();
    command.add(ROOT + "/bootstrap/target/dist/raftkv-" + version + "/bin/kvstore");
    command.addAll(List.of(flags));
    int code = launch(new ProcessBuilder(command).inheritIO()).waitFor();
    if (code == KILLED) {
      System.err.println("The server was killed.");
    }
    return code;
  }

  /** Starts a process on this JDK. It ends when this process does. */
  private static Process launch(ProcessBuilder builder) throws IOException {
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    Runnable end =
        () -> {
          process.toHandle().destroy(); // Process.destroy would close the output that is being read
          process.onExit().join();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(end));
    return process;
  }

  /** Returns the commit, which the build writes into the programs. */
  private static String commit() throws IOException {
    try (BufferedReader output =
        new ProcessBuilder("sh", ".mvn/commit").start().inputReader(UTF_8)) {
      return output.readAllAsString();
    }
  }

  /** Lists name, size and time of each file that the distribution may be made of. */
  private static String sources() throws IOException {
    Set<String> files = new TreeSet<>();
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return holdsSources(folder) ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (!ROOT.equals(file.getParent()) || file.endsWith("pom.xml")) {
              files.add(file + " " + attributes.size() + " " + attributes.lastModifiedTime());
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) {
            return FileVisitResult.CONTINUE; // if the build needs the file, it will say so
          }
        });
    return String.join("\n", files);
  }

  /** Leaves out results, tests, and what users keep in the clone, such as the server's data. */
  private static boolean holdsSources(Path folder) {
    if (ROOT.equals(folder.getParent())) {
      return Files.exists(folder.resolve("pom.xml"))
          || List.of(".mvn", "deploy", "docs").contains(folder.getFileName().toString());
    }
    return folder.equals(ROOT) || !(folder.endsWith("target") || folder.endsWith("src/test"));
  }

  private void say(String progress) {
    System.err.printf("[%3s s] %s%n", (System.nanoTime() - began) / 1_000_000_000, progress);
  }
}
