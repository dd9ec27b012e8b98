package io.raftkv.bootstrap.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.net.URI;
import java.net.URL;
import java.util.Optional;

/** The version and the commit of RaftKV, which the build writes into the module. */
public final class NodeVersion {
  private static final String VERSION =
      Optional.ofNullable(NodeVersion.class.getModule().getDescriptor())
          .or(NodeVersion::descriptorOnClassPath)
          .flatMap(ModuleDescriptor::rawVersion)
          .or(() -> resource("version")) // the classes in raftkv-member have no descriptor
          .orElse("unknown");

  private static final String COMMIT = resource("commit").orElse("unknown");

  private NodeVersion() {}

  /** Returns the version, such as {@code 1.0.0}, or {@code unknown} if the build set none. */
  public static String current() {
    return VERSION;
  }

  /**
   * Returns the first digits of the commit, with {@code -dirty} if the sources differed from it, or
   * {@code unknown}.
   */
  public static String commit() {
    return COMMIT;
  }

  /** Returns the version with the commit as its build metadata, such as {@code 1.1.0+0b3e1391}. */
  public static String withCommit() {
    return VERSION + "+" + COMMIT;
  }

  private static Optional<String> resource(String name) {
    try (InputStream in = NodeVersion.class.getResourceAsStream("/META-INF/raftkv/" + name)) {
      return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the descriptor from the jar or folder of this class. Other jars have one, too. */
  private static Optional<ModuleDescriptor> descriptorOnClassPath() {
    String file = NodeVersion.class.getName().replace('.', '/') + ".class";
    URL self = NodeVersion.class.getResource("/" + file);
    String descriptor = String.valueOf(self).replace(file, "module-info.class");
    try (InputStream in = URI.create(descriptor).toURL().openStream()) {
      return Optional.of(ModuleDescriptor.read(in));
    } catch (IOException | IllegalArgumentException repackaged) {
      return Optional.empty();
    }
  }
}
