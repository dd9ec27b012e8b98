package io.raftkv.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The class loader of the server and its libraries, which are packed into this module's jar. It
 * hides the program's libraries, so the server works whichever versions the program has chosen.
 */
final class ServerLoader extends URLClassLoader {
  static final ClassLoader PROGRAM = ServerLoader.class.getClassLoader();

  /** The ports, and all that they use. The program's adapters must implement the same classes. */
  static final List<String> SHARED =
      List.of(
          "io.raftkv.domain.",
          "io.raftkv.application.api.",
          "io.raftkv.application.port.",
          "io.raftkv.application.syntax.",
          "io.raftkv.application.trace.");

  static {
    registerAsParallelCapable();
  }

  /** Ratis needs only what all versions of SLF4J have. The server's own copy leads to its Log4j. */
  private final boolean sharesSlf4j =
      !programHasLog4j() && PROGRAM.getResource("org/slf4j/Logger.class") != null;

  /** Unpacks the jars into a temporary directory, which is deleted when the JVM ends. */
  ServerLoader(InputStream archive) throws IOException {
    super("raftkv-server", new URL[0], getPlatformClassLoader());
    Path directory = Files.createTempDirectory("raftkv-server-");
    directory.toFile().deleteOnExit();
    ZipInputStream jars = new ZipInputStream(archive);
    for (ZipEntry entry; (entry = jars.getNextEntry()) != null; ) {
      Path jar = directory.resolve(entry.getName());
      jar.toFile().deleteOnExit();
      Files.copy(jars, jar);
      addURL(jar.toUri().toURL());
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (SHARED.stream().anyMatch(name::startsWith)
        || (sharesSlf4j && name.startsWith("org.slf4j."))) {
      return PROGRAM.loadClass(name);
    }
    // Not the inherited method: the platform's loader also finds the classes of the module path.
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      try {
        return findClass(name);
      } catch (ClassNotFoundException notOurs) {
        Class<?> other = getParent().loadClass(name);
        if (PROGRAM.equals(other.getClassLoader())) {
          throw notOurs;
        }
        return other;
      }
    }
  }

  /** Returns whether the program has the Log4j API, and something behind it. */
  static boolean programHasLog4j() {
    return PROGRAM.getResource("org/apache/logging/log4j/LogManager.class") != null
        && PROGRAM.getResource("META-INF/services/org.apache.logging.log4j.spi.Provider") != null;
  }

  /** A program without Log4j may still have a file that configures the server's. */
  @Override
  public @Nullable URL getResource(String name) {
    return name.startsWith("log4j2") && !programHasLog4j()
        ? PROGRAM.getResource(name)
        : findResource(name);
  }
}
