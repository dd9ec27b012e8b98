package io.raftkv.system.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The unpacked distribution of the build, and commands that start its programs as its scripts do.
 * The JVM's flags suit processes that run for seconds.
 *
 * <p>The build records AOT caches of loaded and linked classes (JEP 483, JEP 514) before these
 * tests run. With a cache, a server needs a third of the processor time until it serves. Programs
 * without a cache start as well. {@link ServerProcess#run(Path, List)} starts the jar alone.
 */
public final class Distribution {
  private static final String CACHE = "libexec/raftkv.aot";

  /** The distribution's folder. */
  public static final Path FOLDER = find();

  /** The JVM and its flags. An AOT cache needs the object headers of its recording. */
  private static final List<String> JAVA =
      List.of(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-XX:+UseSerialGC",
          "-XX:+UseCompactObjectHeaders",
          "-XX:TieredStopAtLevel=1", // the optimising compiler does not pay off within seconds
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-AOTReplayTraining", // would compile the methods of the training run at once
          "-Xlog:disable", // the JVM's own log goes to standard error, as in the scripts
          "-Xlog:all=error:stderr",
          "-Xlog:aot*=off:stderr");

  private Distribution() {}

  /**
   * Returns the command of a server without its arguments. The JVM gets these additional flags. The
   * command opens the folder lib, as the scripts do: AOT caches fit only the module path of the
   * recording, which is the name of an open file.
   */
  public static List<String> server(String... jvm) {
    return serverOf(FOLDER, jvm);
  }

  /** Returns the same command for the distribution in another folder. */
  public static List<String> serverOf(Path folder, String... jvm) {
    Path lib = folder.resolve("lib");
    List<String> command =
        new ArrayList<>(List.of("/bin/sh", "-c", "exec \"$@\" 7<\"$0\"", lib.toString()));
    command.addAll(JAVA);
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.add(
        "--enable-native-access=aircompressor.v3,io.grpc.netty.shaded,io.raftkv.bootstrap,io.raftkv.errno");
    command.addAll(List.of(jvm));
    if (Files.exists(folder.resolve(CACHE))) {
      command.add("-XX:AOTCache=" + folder.resolve(CACHE));
    }
    String modules =
        Files.isDirectory(Path.of("/proc/self/fd")) ? "/proc/self/fd/7" : lib.toString();
    command.addAll(List.of("-p", modules, "-m", "io.raftkv.bootstrap/io.raftkv.bootstrap.Main"));
    return command;
  }

  /** Returns the flags for {@code KVTOOL_OPTS} that let the tools use the server's AOT cache. */
  public static String toolFlags() {
    List<String> flags = new ArrayList<>(JAVA.subList(1, JAVA.size()));
    flags.add(
        "--enable-native-access=aircompressor.v3,io.grpc.netty.shaded,io.raftkv.bootstrap,io.raftkv.errno");
    if (Files.exists(FOLDER.resolve(CACHE))) {
      flags.add("-XX:AOTCache=" + FOLDER.resolve(CACHE));
    }
    return String.join(" ", flags);
  }

  /** Returns the command of kvcli without its arguments. */
  public static List<String> kvcli() {
    String home = "JAVA_HOME=" + System.getProperty("java.home");
    return new ArrayList<>(List.of("/usr/bin/env", home, FOLDER.resolve("bin/kvcli").toString()));
  }

  private static Path find() {
    Path parent = Path.of("../../bootstrap/target/dist").toAbsolutePath().normalize();
    try (Stream<Path> folders = Files.list(parent)) {
      return folders.filter(Files::isDirectory).findFirst().orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
