package io.raftkv.operator.rig;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The stand-in for an image registry. An image is a built distribution with the settings of its
 * Dockerfile in deploy/docker. All tags of an image have the same contents, and so report the same
 * version, except the server's {@link Rig#LAST_VERSION}.
 */
final class Images {
  static final Path SERVER = Path.of(System.getProperty("raftkv.server.dist"));
  static final Path OPERATOR = Path.of(System.getProperty("raftkv.operator.dist"));
  static final Path JAVA = Path.of(System.getProperty("java.home"));

  /** The flags that let a dozen JVMs share two processors. */
  static final String SMALL_JVM = "-XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmx256m";

  /** The user and the group of both images. */
  static final long USER = 10001;

  private static final Set<String> TAGS = Set.of(Rig.VERSION, Rig.NEXT_VERSION);
  private static final String PATH = "/usr/sbin:/usr/bin:/sbin:/bin";

  /** An image, which has the folder {@code distribution} at the path {@code home}. */
  record Image(
      Path distribution,
      String home,
      String workingDir,
      List<String> entrypoint,
      Map<String, String> environment) {}

  private static volatile @Nullable Path lastRelease;

  private Images() {}

  /** Returns the image with a name such as raftkv:1.0.0, or null if there is none. */
  static @Nullable Image pull(String name) {
    if (name.equals("raftkv:" + Rig.LAST_VERSION)) {
      return lastRelease == null ? null : server(lastRelease);
    }
    String[] parts = name.split(":", 2);
    if (parts.length < 2 || !TAGS.contains(parts[1])) {
      return null;
    }
    return switch (parts[0]) {
      case "raftkv" -> server(SERVER);
      case "raftkv-operator" -> operator();
      default -> null;
    };
  }

  /** Makes the server of {@link Rig#LAST_VERSION} available, and builds it if no cache has it. */
  static void pushLastRelease() throws IOException {
    String script = Rig.ROOT.resolve("architecture-tests/earlier-build.sh").toString();
    ProcessBuilder build = new ProcessBuilder(script, Rig.LAST_COMMIT).redirectErrorStream(true);
    lastRelease = Path.of(Programs.run(build, "").lines().toList().getLast());
  }

  private static Image server(Path distribution) {
    return new Image(
        distribution,
        "/opt/raftkv",
        "/data",
        List.of("/opt/raftkv/bin/kvstore"),
        Map.of(
            "JAVA_HOME",
            JAVA.toString(),
            "MALLOC_ARENA_MAX",
            "2",
            "PATH",
            "/opt/raftkv/bin:" + PATH,
            "KVSTORE_OPTS",
            "-Dsun.net.inetaddr.ttl=5 " + SMALL_JVM,
            "KVTOOL_OPTS",
            SMALL_JVM,
            "RAFTKV_STORAGE__DATA_DIR",
            "/data",
            "RAFTKV_OBSERVABILITY__LOG_FORMAT",
            "json"));
  }

  private static Image operator() {
    return new Image(
        OPERATOR,
        "/opt/raftkv-operator",
        "/",
        List.of("/opt/raftkv-operator/bin/raftkv-operator"),
        Map.of(
            "JAVA_HOME",
            JAVA.toString(),
            "MALLOC_ARENA_MAX",
            "2",
            "PATH",
            "/opt/raftkv-operator/bin:" + PATH,
            "RAFTKV_OPERATOR_OPTS",
            SMALL_JVM));
  }
}
