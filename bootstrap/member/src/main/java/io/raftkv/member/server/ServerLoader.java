package io.raftkv.member.server;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The class loader of the server and its libraries, which are packed into this module's jar. It
 * hides the program's libraries, so the server works whichever versions the program has chosen.
 */
final class ServerLoader extends ClassLoader {
  static final ClassLoader PROGRAM = ServerLoader.class.getClassLoader();

  static {
    registerAsParallelCapable();
  }

  private final List<PackedClasses> parts;
  private final List<String> shared;
  private final boolean hasOwnLog;

  /**
   * Creates a loader.
   *
   * @param shared the beginnings of the names of those classes that the program provides
   * @param hasOwnLog whether the program's file for Log4j configures the server's Log4j
   */
  ServerLoader(List<PackedClasses> parts, List<String> shared, boolean hasOwnLog) {
    super("raftkv-server", getPlatformClassLoader());
    this.parts = List.copyOf(parts);
    this.shared = List.copyOf(shared);
    this.hasOwnLog = hasOwnLog;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (name.startsWith("java.")) {
      return getParent().loadClass(name);
    }
    if (shared.stream().anyMatch(name::startsWith)) {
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

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    try {
      for (PackedClasses part : parts) {
        byte[] bytes = part.read(name);
        if (bytes != null) {
          return defineClass(name, bytes, 0, bytes.length);
        }
      }
    } catch (IOException e) {
      throw new LinkageError("the jar of raftkv-member cannot be read: " + e, e);
    }
    throw new ClassNotFoundException(name);
  }

  @Override
  public @Nullable URL getResource(String name) {
    return name.startsWith("log4j2") && hasOwnLog
        ? PROGRAM.getResource(name)
        : findAll(name).stream().findFirst().orElse(null);
  }

  @Override
  public Enumeration<URL> getResources(String name) {
    return Collections.enumeration(findAll(name));
  }

  private List<URL> findAll(String name) {
    return parts.stream().flatMap(part -> part.resources(name).stream()).toList();
  }
}
