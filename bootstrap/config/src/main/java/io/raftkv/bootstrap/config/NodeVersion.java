package io.raftkv.bootstrap.config;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.net.URI;
import java.net.URL;
import java.util.Optional;

/** The version of RaftKV, which the build writes into the module. */
public final class NodeVersion {
  private static final String VERSION =
      Optional.ofNullable(NodeVersion.class.getModule().getDescriptor())
          .or(NodeVersion::descriptorOnClassPath)
          .flatMap(ModuleDescriptor::rawVersion)
          .orElse("unknown");

  private NodeVersion() {}

  /** Returns the version, such as {@code 1.0.0}, or {@code unknown} if the build set none. */
  public static String current() {
    return VERSION;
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
