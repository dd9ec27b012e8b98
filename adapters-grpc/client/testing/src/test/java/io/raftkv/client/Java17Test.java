package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.grpc.inprocess.InProcessServerBuilder;
import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.client.testing.FakeRaftKv;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of programs on Java 17, with only the libraries that Maven gives to a user. */
final class Java17Test {
  private static final String RESULTS =
      "Java 17: true Optional.empty Optional[two] Optional[two] [a/1, a/2] 3\n";
  private static final long SECONDS_MAX = 60;

  /** The libraries of gRPC, and those that gRPC needs. */
  private static final Set<String> LIBRARIES =
      Set.of(
          "animal-sniffer-annotations",
          "annotations",
          "error_prone_annotations",
          "failureaccess",
          "grpc-api",
          "grpc-context",
          "grpc-core",
          "grpc-netty-shaded",
          "grpc-protobuf",
          "grpc-protobuf-lite",
          "grpc-stub",
          "grpc-util",
          "gson",
          "guava",
          "j2objc-annotations",
          "jsr305",
          "listenablefuture",
          "perfmark-api",
          "proto-google-common-protos",
          "protobuf-java");

  @TempDir Path folder;
  private String libraries = "";

  @BeforeEach
  void readLibraries() throws IOException {
    // The build of the client writes this file.
    libraries =
        Path.of("../target/classes") + ":" + Files.readString(Path.of("../target/libraries"));
  }

  @Test
  void programsRunWithAServerAndWithTheFake() throws Exception {
    Path jdk = jdk17();
    compile(jdk);
    assertEquals(RESULTS, run(jdk, withFake(), "ProgramWithFake"));
    try (RealServer server = new RealServer()) {
      GrpcEndpoint endpoint = server.open();
      try {
        assertEquals(RESULTS, run(jdk, libraries, "Program", RealServer.name(endpoint)));
      } finally {
        RealServer.stop(endpoint);
      }
    }
  }

  /**
   * Each library goes to every program that uses the client, and may meet another version there.
   */
  @Test
  void theClientBringsOnlyGrpcAndProtobuf() {
    Set<String> names = new TreeSet<>();
    for (String library : libraries.split(File.pathSeparator, -1)) {
      String name = Path.of(library).getFileName().toString();
      if (name.endsWith(".jar") && !name.startsWith("raftkv-")) {
        names.add(name.replaceAll("-\\d.*", ""));
      }
    }
    assertEquals(new TreeSet<>(LIBRARIES), names);
  }

  private String withFake() throws URISyntaxException {
    return String.join(":", libraries, home(FakeRaftKv.class), home(InProcessServerBuilder.class));
  }

  private static String home(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  private void compile(Path jdk) throws Exception {
    List<String> command = new ArrayList<>(List.of(jdk.resolve("bin/javac").toString()));
    command.addAll(List.of("-Xlint:all", "-Werror", "-cp", withFake(), "-d", folder.toString()));
    command.add("src/test/java/io/raftkv/client/examples/Examples.java");
    try (Stream<Path> sources = Files.list(Path.of("src/test/java17"))) {
      sources.forEach(source -> command.add(source.toString()));
    }
    assertEquals("", output(command));
  }

  private String run(Path jdk, String classPath, String... program) throws Exception {
    List<String> command = new ArrayList<>(List.of(jdk.resolve("bin/java").toString()));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", classPath + ":" + folder));
    command.addAll(List.of(program));
    return output(command);
  }

  private String output(List<String> command) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS), () -> "no end: " + command);
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  /** Returns the folder of a JDK 17 on the PATH, or beside the JDK of the test. */
  private static Path jdk17() throws IOException {
    List<Path> homes = new ArrayList<>();
    for (String programs : System.getenv("PATH").split(File.pathSeparator, -1)) {
      Path javac = Path.of(programs, "javac");
      if (Files.isExecutable(javac)) {
        homes.add(javac.toRealPath().resolve("../..").normalize());
      }
    }
    try (Stream<Path> siblings = Files.list(Path.of(System.getProperty("java.home"), ".."))) {
      siblings.forEach(homes::add);
    }
    for (Path home : homes) {
      Path release = home.resolve("release");
      if (Files.isExecutable(home.resolve("bin/javac"))
          && Files.isReadable(release)
          && Files.readString(release).contains("JAVA_VERSION=\"17")) {
        return home;
      }
    }
    return abort("there is no JDK 17 on the PATH or beside " + System.getProperty("java.home"));
  }
}
